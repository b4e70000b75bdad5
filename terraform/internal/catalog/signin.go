package catalog

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strings"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

const (
	ssoPath          = "/v1/orgs/{organization}/sso"
	signInPolicyPath = "/v1/orgs/{organization}/sign-in-policy"
)

// SSO is the OpenID Connect provider through which an organisation's members sign in.
var SSO = &engine.Kind{
	Name: "sso",
	Doc: "The OpenID Connect provider through which an organisation's members sign in. An organisation has at most one, and only an owner can set it. " +
		"Another issuer, or a destroy, ends the provider's sessions; both are refused while `penstock_sign_in_policy` has `require_sso`.",
	Collection: ssoPath, Item: ssoPath,
	Parent:       Organization,
	ParentAttr:   "organization",
	ByName:       true,
	Single:       true,
	Identity:     []string{"organization"},
	CreateSchema: "SsoPut", PatchSchema: "SsoPut", ObjectSchema: "Sso",
	Plan:   planSSO,
	Create: createSSO,
	Fetch:  fetchSSO,
	Amend:  addClientSecret,
	Change: changeSSO,
	Warn:   warnOfSuspension,
	Hidden: engine.Hidden{What: "The client or its secret", Field: "etag"},
	Attrs: []kind.Attr{
		id("that of the organisation"),
		owner(),
		{Name: "issuer", Type: kind.String, Mode: kind.Required, Normalize: bareIssuer, Doc: "The provider's issuer, or the address of its discovery document"},
		{Name: "client_id", Type: kind.String, Mode: kind.Required, Normalize: strings.TrimSpace, Doc: "Id of the client at the provider"},
		{Name: "client_secret_wo", Field: "client_secret", Type: kind.String, Mode: kind.Optional, WriteOnly: true, Sensitive: true,
			Doc: "Secret of the client, never kept in plan or state (Terraform 1.11). It is required, except after an import, and sent when `issuer`, `client_id` or its version changes"},
		{Name: "client_secret_wo_version", Type: kind.Int, Mode: kind.Optional, Local: true, Doc: "Raise it to write client_secret_wo again"},
		{Name: "required_domain", Type: kind.String, Mode: kind.Follow, Restricts: true, Normalize: bareDomain,
			Doc: "Admits only identities of this Google Workspace domain (the claim `hd`). Google's issuer needs it. A new one ends the provider's sessions"},
		computed("redirect_uri", kind.String, "Register it at the provider"),
		computed("sign_in_url", kind.String, "Where members start to sign in through the provider"),
		timeouts(),
	},
}

// SignInPolicy is what an organisation requires of its members' sessions.
var SignInPolicy = &engine.Kind{
	Name: "sign_in_policy",
	Doc: "What an organisation requires of its members' sessions. API tokens are not affected. Every organisation has exactly one, and only an owner " +
		"can change it: creating the resource writes the configured fields, and destroying it switches both requirements off.",
	Collection: signInPolicyPath, Item: signInPolicyPath,
	Parent:       Organization,
	ParentAttr:   "organization",
	ByName:       true,
	Single:       true,
	Identity:     []string{"organization"},
	CreateSchema: "SignInPolicyPut", PatchSchema: "SignInPolicyPut", ObjectSchema: "SignInPolicy",
	Create:  createSingle,
	Change:  changeSingle,
	Remove:  liftSignInPolicy,
	Related: []string{"require_sso"},
	Attrs: []kind.Attr{
		id("that of the organisation"),
		owner(),
		{Name: "require_sso", Type: kind.Bool, Mode: kind.Follow, Restricts: true,
			Doc: "Sessions must come through the provider; an owner may use a password with a second factor instead. Needs `penstock_sso`: name it in `depends_on`"},
		{Name: "require_second_factor", Type: kind.Bool, Mode: kind.Follow, Restricts: true, Doc: "Sessions must have given a code from an authenticator app"},
		timeouts(),
	},
}

// bareIssuer is the same for every spelling of an issuer. The server stores the one of the discovery document.
func bareIssuer(issuer string) string {
	address := strings.TrimSuffix(strings.TrimSpace(issuer), "/")
	return strings.TrimSuffix(strings.TrimSuffix(address, "/.well-known/openid-configuration"), "/")
}

func bareDomain(domain string) string {
	return strings.TrimPrefix(strings.ToLower(strings.TrimSpace(domain)), "@")
}

func planSSO(_ context.Context, _ *engine.Env, step *engine.PlanStep) error {
	needed := step.State == nil || changes(step, "issuer") || changes(step, "client_id") || changes(step, "client_secret_wo_version")
	if needed && step.Config["client_secret_wo"] == nil {
		return errors.New("set client_secret_wo: a new issuer, client or version needs the secret")
	}
	return nil
}

func warnOfSuspension(sso api.Object) []string {
	if reason := api.Text(sso, "suspended_reason"); reason != "" {
		return []string{"Nobody can sign in through this provider: " + reason + "."}
	}
	return nil
}

// fetchSSO reports a missing provider as gone; the API answers 200 for it.
func fetchSSO(ctx context.Context, env *engine.Env, state kind.Values) (api.Object, error) {
	path, err := engine.Expand(ssoPath, state)
	if err != nil {
		return nil, err
	}
	object, err := env.Client.Get(ctx, path, nil)
	if err == nil && object["configured"] != true {
		return nil, &api.Problem{Status: http.StatusNotFound, Code: "not_found", Detail: "The organisation has no provider.", Method: http.MethodGet, Path: path}
	}
	return object, err
}

// createSSO does not overwrite another issuer: that would end its sessions, and no plan has shown it.
func createSSO(ctx context.Context, env *engine.Env, k *engine.Kind, plan kind.Values, body api.Object) (*api.Answer, error) {
	present, err := fetchSSO(ctx, env, plan)
	if err != nil && !api.IsGone(err) {
		return nil, err
	}
	if issuer := api.Text(present, "issuer"); err == nil && bareIssuer(issuer) != bareIssuer(api.Text(body, "issuer")) {
		return nil, fmt.Errorf("the organisation has the provider %s already. If it is to be managed here, import it:\n  terraform import %s.<name> '%v'",
			issuer, k.TypeName(), plan["organization"])
	}
	return putWhole(ctx, env, k, plan, body, "")
}

// addClientSecret sends the secret with every change, since the API wants it for another issuer or client.
func addClientSecret(_ context.Context, _ *engine.Env, config, _ kind.Values, patch api.Object) error {
	if known(config, "client_secret_wo") {
		patch["client_secret"] = config["client_secret_wo"]
	}
	return nil
}

func changeSSO(ctx context.Context, env *engine.Env, k *engine.Kind, state, plan kind.Values, patch api.Object, etag string) (*api.Answer, error) {
	if len(patch) == 0 {
		return k.Load(ctx, env, state)
	}
	whole, err := kind.Body(k.Attrs, plan)
	if err != nil {
		return nil, err
	}
	maps.Copy(whole, patch)
	if domain, changed := patch["required_domain"]; changed && domain == nil {
		// The API keeps the domain for null.
		whole["required_domain"] = ""
	}
	return putWhole(ctx, env, k, plan, whole, etag)
}

func liftSignInPolicy(ctx context.Context, env *engine.Env, state kind.Values, etag string) error {
	path, err := engine.Expand(signInPolicyPath, state)
	if err != nil {
		return err
	}
	body := api.Object{"require_sso": false, "require_second_factor": false}
	_, err = env.Client.Do(ctx, api.Call{Method: http.MethodPut, Path: path, Body: body, IfMatch: etag})
	return err
}
