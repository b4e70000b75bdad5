package engine_test

import (
	"net/http"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/contract"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

func TestWhatWasMadeAnewIsFoundAfterASecondKill(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	_, env, _ := losing(t)
	machines := &engine.Kind{
		Name:       "service_account",
		Attrs:      []kind.Attr{{Name: "id", Type: kind.String}},
		Collection: "/v1/orgs/" + contract.OrganizationID + "/service-accounts",
		Item:       "/v1/service-accounts/{id}",
	}
	// Each is a process of its own, which ends before a state holds the object.
	killedApply := func() string {
		answer, err := machines.Post(t.Context(), &engine.Env{Client: env.Client}, kind.Values{}, api.Object{"name": "ci"})
		if err != nil {
			t.Fatal(err)
		}
		return api.Text(answer.Body, "id")
	}
	first := killedApply()
	if _, err := env.Client.Do(t.Context(), api.Call{Method: http.MethodDelete, Path: "/v1/service-accounts/" + first}); err != nil {
		t.Fatal(err)
	}
	second := killedApply()
	if third := killedApply(); second == first || third != second {
		t.Errorf("deleted %s, made %s, found %s", first, second, third)
	}
}

func TestAMissingOperationDoesNotMeanThatItsObjectIsGone(t *testing.T) {
	_, env, _ := losing(t)
	if err := engine.AwaitOperation(t.Context(), env, api.Object{"id": "op_1", "state": "running"}); err == nil || api.IsGone(err) {
		t.Errorf("got %v", err)
	}
}
