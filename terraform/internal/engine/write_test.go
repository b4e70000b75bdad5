package engine_test

import (
	"net/http"
	"net/http/httptest"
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

func TestNothingIsGoneWhereEveryPathIsNotFound(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"status":404,"code":"not_found"}`, http.StatusNotFound)
	}))
	t.Cleanup(server.Close)
	client, err := api.New(api.Config{Endpoint: server.URL, Token: contract.Token})
	if err != nil {
		t.Fatal(err)
	}
	if engine.RequireIn(&engine.Env{Client: client}, t.Context(), "") == nil {
		t.Error("an object whose organisation is not known counts as gone")
	}
}
