package actions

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

const snapshots = "/v1/accounts/a/snapshots"

// answering serves answers by method and path, which must be operations of the document, and keeps the last body posted.
func answering(t *testing.T, answers map[string]string) (*api.Client, *string) {
	t.Helper()
	doc, err := contract.Load()
	if err != nil {
		t.Fatal(err)
	}
	posted := new(string)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer, known := answers[r.Method+" "+r.URL.Path]
		if !known || !doc.Has(r.Method, r.URL.Path) {
			t.Errorf("unexpected %s %s", r.Method, r.URL.Path)
			w.WriteHeader(http.StatusNotFound)
			return
		}
		if body, _ := io.ReadAll(r.Body); r.Method == http.MethodPost {
			*posted = strings.TrimSpace(string(body))
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, answer)
	}))
	t.Cleanup(server.Close)
	client, err := api.New(api.Config{Endpoint: server.URL, Token: contract.Token})
	if err != nil {
		t.Fatal(err)
	}
	return client, posted
}

func TestAFailedSnapshotFailsTheActionWithItsReason(t *testing.T) {
	client, posted := answering(t, map[string]string{
		"POST " + snapshots:        `{"id": "s1", "state": "creating"}`,
		"GET " + snapshots + "/s1": `{"id": "s1", "state": "failed", "error": "No room."}`,
	})
	_, err := takeSnapshot(t.Context(), client, snapshots, kind.Values{"stream": "S", "include_consumers": false})
	if err == nil || err.Error() != "No room." || *posted != `{"include_consumers":false,"stream":"S"}` {
		t.Errorf("error %v after %s", err, *posted)
	}
}

func TestRestoreTakesTheNewestSnapshotThatIsReady(t *testing.T) {
	client, posted := answering(t, map[string]string{
		"GET " + snapshots:                          `{"data": [{"id": "s1", "state": "ready"}, {"id": "s2", "state": "ready"}, {"id": "s3", "state": "creating"}]}`,
		"POST " + snapshots + "/s2/actions/restore": `{}`,
		"GET " + snapshots + "/s2":                  `{"state": "ready", "restore": {"state": "done", "stream": "COPY"}}`,
	})
	report, err := restoreFromSnapshot(t.Context(), client, snapshots, kind.Values{"newest_of": "S", "name": "COPY"})
	if err != nil || report != "Restored s2 as COPY." || *posted != `{"name":"COPY"}` {
		t.Errorf("%q, %v after %s", report, err, *posted)
	}
}
