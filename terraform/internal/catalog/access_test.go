package catalog

import (
	"encoding/base64"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

func TestARoleIsImportedByPrincipalRoleAndProject(t *testing.T) {
	const path = "/v1/orgs/o/role-assignments"
	list := `{"data":[{"id":"ra_1","role":"admin","principal":{"id":"sa_1","name":"ci"}},
		{"id":"ra_2","role":"viewer","project_id":"p","principal":{"id":"sa_1","name":"ci"}},
		{"id":"ra_3","role":"viewer","principal":{"id":"sa_1","name":"ci"}}]}`
	for part, want := range map[string]string{"ci:admin": "ra_1", "sa_1:viewer:p": "ra_2", "ci:viewer": "ra_3", "ci:admin:p": "", "other:admin": ""} {
		env := scripted(t, exchange{"GET " + path + "?page%5Bsize%5D=500", list})
		if got, err := RoleAssignment.Lookup(t.Context(), env, path, part); err != nil || got != want {
			t.Errorf("%s: %q, %v", part, got, err)
		}
	}
	wantJSON(t, RoleAssignment.Readable(kind.Values{"email": "Ann@Example.com", "role": "viewer", "project": "p"}), `"ann@example.com:viewer:p"`)
}

func TestATokenIsPatchedThenRotatedAndItsSecretKeptOnlyOnRequest(t *testing.T) {
	env := scripted(t, exchange{`PATCH /v1/tokens/t "v1" {"name":"new"}`, `{}`},
		exchange{`POST /v1/tokens/t/actions/rotate {"expires_in":"1m30s","overlap":"30s"}`, `{"secret":"s","token":{"updated_at":"now"}}`})
	plan := kind.Values{"rotated_at": kind.Unknown, "overlap": "30s", "expires_in": "1m30s"}
	answer, err := APIToken.Change(t.Context(), env, APIToken, kind.Values{"id": "t"}, plan, api.Object{"name": "new"}, `"v1"`)
	if err != nil {
		t.Fatal(err)
	}
	for stored, want := range map[bool]string{true: `["s","now"]`, false: `[null,"now"]`} {
		values := kind.Values{"store_in_state": stored, "secret": "old"}
		APIToken.Finish(values, answer.Body)
		wantJSON(t, []any{values["secret"], values["rotated_at"]}, want)
	}
}

func TestRevokedTokensAndCredentialsAreGone(t *testing.T) {
	env := scripted(t, exchange{"GET /v1/tokens/x", `{"state":"revoked"}`}, exchange{"GET /v1/issuances/x", `{"state":"revoked"}`})
	for _, k := range []*engine.Kind{APIToken, Credential} {
		if _, err := k.Fetch(t.Context(), env, kind.Values{"id": "x"}); !api.IsGone(err) {
			t.Errorf("%s: %v", k.Name, err)
		}
	}
}

func TestACredentialIsRevokedOnDestroyUnlessThatIsTurnedOff(t *testing.T) {
	env := scripted(t, exchange{`POST /v1/issuances/ended/actions/revoke {"reason":"destroyed by Terraform"}`, `{}`})
	for id, revoke := range map[string]bool{"ended": true, "kept": false} {
		if err := Credential.Remove(t.Context(), env, kind.Values{"id": id, "revoke_on_destroy": revoke}, ""); err != nil {
			t.Error(err)
		}
	}
}

func TestRefreshMarksACredentialWhoseSigningKeyWasReplaced(t *testing.T) {
	state := kind.Values{"id": "x", "jwt": "h." + base64.RawURLEncoding.EncodeToString([]byte(`{"iss":"A1"}`)) + ".s"}
	for key, superseded := range map[string]bool{"A1": false, "A2": true} {
		env := scripted(t, exchange{"GET /v1/issuances/x", `{"signing_key_group_id":"g"}`}, exchange{"GET /v1/signing-key-groups/g", `{"public_key":"` + key + `"}`})
		object, err := Credential.Fetch(t.Context(), env, state)
		if Credential.Finish(state, object); err != nil || state["superseded"] != superseded {
			t.Errorf("%s: %v, %v", key, object, err)
		}
	}
}

func TestAConfigurationThatLosesItsSecretOrGrantsNothingIsAFault(t *testing.T) {
	for _, each := range []struct {
		kind   *engine.Kind
		config kind.Values
		want   string
	}{
		{Credential, kind.Values{}, "public_key"},
		{Credential, kind.Values{"store_in_state": kind.Unknown}, ""},
		{Credential, kind.Values{"format": "password"}, "format"},
		{Credential, kind.Values{"format": "password", "store_in_state": true, "public_key": "U"}, "public_key"},
		{APIToken, kind.Values{"scopes": []any{}}, "scopes"},
		{APIToken, kind.Values{"rotate_after": "30d"}, "rotate_after"},
		{APIToken, kind.Values{"rotate_after": "30d", "store_in_state": true}, ""},
		{RoleAssignment, kind.Values{"role": "admin"}, "principal"},
		{SchemaBindings, kind.Values{"bindings": []any{}}, "bindings"},
	} {
		if got := faultyAttrs(each.kind.Validate(each.config)); got != each.want {
			t.Errorf("%s %v: %q", each.kind.Name, each.config, got)
		}
	}
}
