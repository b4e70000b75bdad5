package catalog

import (
	"context"
	"fmt"
	"strings"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/check"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

const calloutPath = "/v1/accounts/{account}/auth-callout"

// AuthCallout hands an account's logins to a service of the tenant.
var AuthCallout = &engine.Kind{
	Name: "auth_callout",
	Doc: "Lets your own service decide who logs in. Clients send the sentinel together with their own token or password. " +
		"The account must have no other users, devices, edge sites or connectors. **Destroying the callout voids the sentinel.**",
	Collection: calloutPath, Item: calloutPath,
	Parent:       Account,
	ParentAttr:   "account",
	ByName:       true,
	Single:       true,
	Identity:     []string{"account"},
	CreateSchema: "AuthCalloutPut", PatchSchema: "AuthCalloutPut", ObjectSchema: "AuthCallout",
	Create:  createCallout,
	Change:  changeSingle,
	Shape:   shapeCallout,
	Related: []string{"target_account_ids"},
	Hidden:  engine.Hidden{What: "The sentinel", Field: "sentinel_jwt"},
	Attrs: append(append([]kind.Attr{
		id("that of the account"),
		account(kind.Replaced, "callout"),
		// While the callout is on, its user cannot be deleted and no other can be created.
		{Name: "service_user", Field: "service_user_id", Type: kind.String, Mode: kind.Required, Change: kind.Replaced, Check: check.ID("usr"),
			Doc: "Id of the user that your service connects as. Another user means a new sentinel, so rotate its credential instead"},
		{Name: "xkey", Type: kind.String, Mode: kind.Optional, Check: check.CurveKey, Normalize: strings.TrimSpace, Doc: "Your service's key, for which requests are encrypted. Left out: they are not encrypted"},
		{Name: "target_accounts", Field: "target_account_ids", Type: kind.Set, Mode: kind.Optional, Check: check.ID("acct"),
			Doc: "Other accounts of the organisation in which your service may place users. Each needs a group with a `tenant_public_key`"},
		computed("sentinel_jwt", kind.String, "The JWT that clients send. It allows nothing and is no secret"),
		{Name: "sentinel_creds", Type: kind.String, Mode: kind.Computed, Sensitive: true, Doc: "The sentinel as a `.creds` file. It is hidden only because it looks like a secret in logs"},
		timeouts(),
	}, synced()...), stamps()...),
}

// shapeCallout reads an empty list of targets as unset.
func shapeCallout(object api.Object) api.Object {
	if !filled(object, "target_account_ids") {
		object = with(object, "target_account_ids", nil)
	}
	return flattenSync(object)
}

// createCallout does not overwrite other settings, which no plan has shown. An interrupted apply leaves the same settings.
func createCallout(ctx context.Context, env *engine.Env, k *engine.Kind, plan kind.Values, body api.Object) (*api.Answer, error) {
	present, err := k.Load(ctx, env, plan)
	if api.IsGone(err) {
		return putWhole(ctx, env, k, plan, body, "")
	}
	if err == nil && len(kind.Drifted(k.Attrs, plan, kind.Read(k.Attrs, present.Body, plan))) > 0 {
		return nil, fmt.Errorf("the account has another auth callout already. If it is to be managed here, import it:\n  terraform import %s.<name> '%v'",
			k.TypeName(), plan["account"])
	}
	return present, err
}
