package catalog

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/contract"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
)

// exchange is a request, as its method, address, If-Match and body, and the answer to it. An answer that is no JSON is the code of a problem.
type exchange struct{ request, answer string }

// scripted serves exactly these exchanges in turn. Each must be an operation of the document.
func scripted(t *testing.T, script ...exchange) *engine.Env {
	t.Helper()
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	doc, err := contract.Load()
	if err != nil {
		t.Fatal(err)
	}
	left := make(chan exchange, len(script))
	for _, each := range script {
		left <- each
	}
	close(left)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		got := strings.Join(strings.Fields(fmt.Sprintf("%s %s %s %s", r.Method, r.URL, r.Header.Get("If-Match"), body)), " ")
		next := <-left
		if got != next.request || !doc.Has(r.Method, r.URL.Path) {
			t.Errorf("got  %s\nwant %s", got, next.request)
		}
		w.Header().Set("Content-Type", "application/json")
		if !strings.HasPrefix(next.answer, "{") {
			status := http.StatusForbidden
			if next.answer == "not_found" {
				status = http.StatusNotFound
			}
			w.WriteHeader(status)
			next.answer = fmt.Sprintf(`{"status":%d,"code":%q}`, status, next.answer)
		}
		_, _ = io.WriteString(w, next.answer)
	}))
	t.Cleanup(func() {
		server.Close()
		for missed := range left {
			t.Errorf("never got %s", missed.request)
		}
	})
	client, err := api.New(api.Config{Endpoint: server.URL, Token: contract.Token})
	if err != nil {
		t.Fatal(err)
	}
	return &engine.Env{Client: client}
}

// wantJSON compares by the JSON form, in which keys are sorted.
func wantJSON(t *testing.T, got any, want string) {
	t.Helper()
	if text, err := json.Marshal(got); err != nil || string(text) != want {
		t.Errorf("got  %s (%v)\nwant %s", text, err, want)
	}
}

func faultyAttrs(faults []engine.Fault) string {
	var names []string
	for _, fault := range faults {
		names = append(names, fault.Attr)
	}
	return strings.Join(names, " ")
}
