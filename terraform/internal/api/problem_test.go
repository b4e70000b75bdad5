package api_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/api"
)

func TestOnlyTheAPISaysThatSomethingIsGone(t *testing.T) {
	for _, answer := range []struct {
		status        int
		body          string
		gone, inTrash bool
	}{
		{404, `{"status":404,"code":"not_found"}`, true, false},
		{410, `{"status":410,"code":"deleted_recoverable"}`, true, true},
		{404, "404 page not found", false, false},
		{404, `{"code":"not_found"}`, false, false},
		{404, `{"status":404,"code":"no_route"}`, false, false},
		{410, "", false, false},
		{200, "", false, false},
		{200, "<h1>Back soon</h1>", false, false},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(answer.status)
			_, _ = io.WriteString(w, answer.body)
		}))
		t.Cleanup(server.Close)
		client, err := api.New(api.Config{Endpoint: server.URL, Token: "token"})
		if err != nil {
			t.Fatal(err)
		}
		_, err = client.Do(t.Context(), api.Call{Method: http.MethodDelete, Path: "/v1/tokens/t", DiscardAnswer: true})
		if err == nil || api.IsGone(err) != answer.gone || api.IsInTrash(err) != answer.inTrash {
			t.Errorf("%+v: gone %t, in the trash %t: %v", answer, api.IsGone(err), api.IsInTrash(err), err)
		}
	}
}
