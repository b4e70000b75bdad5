package catalog

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

const assignmentPath = "/v1/role-assignments/{id}"

// secretsChoice is what the destroy of a role does with the secrets that its person was shown; "" if nothing says so.
func secretsChoice(state kind.Values) string {
	if state["force_destroy"] == true {
		return "keep"
	}
	return textOf(state, "secrets_on_destroy")
}

// secretsMade orders the roles by the secrets that they can make: none, credentials, or tokens too.
var secretsMade = map[string]int{"developer": 1, "admin": 2, "owner": 2}

// losesNoSecrets tells whether a replacement gives the same principal, in the same place, a role that can make the same secrets.
// That must not revoke anything.
func losesNoSecrets(state, plan kind.Values) bool {
	email := foldedAddress(textOf(plan, "email"))
	same := plan["principal"] == state["principal"] || (email != "" && email == foldedAddress(textOf(state, "email")))
	return same && plan["project"] == state["project"] && secretsMade[textOf(plan, "role")] >= secretsMade[textOf(state, "role")]
}

func guardAssignment(ctx context.Context, env *engine.Env, state kind.Values) error {
	if secretsChoice(state) != "" || strings.HasPrefix(textOf(state, "principal"), "sa_") {
		return nil
	}
	path, err := engine.Expand(assignmentPath+"/secrets", state)
	if err != nil {
		return err
	}
	count := 0
	for _, err := range env.Client.Pages(ctx, path, nil) {
		if api.IsGone(err) {
			return nil
		}
		if err != nil {
			return err
		}
		count++
	}
	if count == 0 {
		return nil
	}
	return undecidedSecrets(state, count)
}

func removeAssignment(ctx context.Context, env *engine.Env, state kind.Values, etag string) error {
	path, err := engine.Expand(assignmentPath, state)
	if err != nil {
		return err
	}
	call := api.Call{Method: http.MethodDelete, Path: path, IfMatch: etag}
	if choice := secretsChoice(state); choice != "" {
		call.Query = url.Values{"secrets": {choice}}
	}
	_, err = env.Client.Do(ctx, call)
	// The guard cannot know that the same apply destroys the person's other roles.
	var problem *api.Problem
	if errors.As(err, &problem) && problem.Code == "secrets_undecided" {
		return undecidedSecrets(state, problem.Number("secrets"))
	}
	return err
}

func undecidedSecrets(state kind.Values, count int) error {
	secrets := fmt.Sprintf("%d secrets that still work", count)
	if count == 1 {
		secrets = "1 secret that still works"
	}
	return fmt.Errorf(`%v loses the role %v, and was shown %s: GET /v1/role-assignments/%v/secrets has the list. `+
		`Keep the resource, set secrets_on_destroy = "revoke" or "keep" on it and apply; only then destroy it. `+
		`"revoke" also stops applications that use them, and "keep" lets the person go on using them`,
		state["email"], state["role"], secrets, state["id"])
}
