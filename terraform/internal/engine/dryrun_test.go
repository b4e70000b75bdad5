package engine

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/contract"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

func TestADryRunIsRepeatedWithoutOverlappingSubjects(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Get("dry_run") != "true" {
			t.Errorf("%s is not a dry run", r.URL)
		}
		body, _ := io.ReadAll(r.Body)
		if strings.Contains(string(body), "subjects") {
			http.Error(w, `{"status":409,"code":"subject_overlap"}`, http.StatusConflict)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(body)
	}))
	t.Cleanup(server.Close)
	client, err := api.New(api.Config{Endpoint: server.URL, Token: contract.Token})
	if err != nil {
		t.Fatal(err)
	}
	resource := &Resource{env: &Env{Client: client}, kind: &Kind{Item: "/v1/streams/{name}", Exclusive: Exclusive{Attrs: []string{"subjects"}}}}
	state, patch := kind.Values{"name": "S"}, api.Object{"subjects": []any{"a"}, "max_age": "1h"}

	_, conflict := resource.dryRun(t.Context(), state, patch, "*")
	answer, err := resource.tryRest(t.Context(), state, patch, "*", conflict)
	if err != nil || api.Text(answer.Body, "max_age") != "1h" {
		t.Errorf("with a limit: %v, %v", answer, err)
	}
}
