package catalog

import (
	"encoding/base64"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

func TestPlanWarnsOfADevicePasswordThatEndedOutsideTerraform(t *testing.T) {
	password := "e30." + base64.RawURLEncoding.EncodeToString([]byte(`{"jti":"OURS"}`)) + ".signature"
	for issuance, want := range map[string]string{
		`"jti":"OURS","state":"active"`:                                    "",
		`"jti":"OURS","state":"active","revoke_at":"2030-01-01T00:00:00Z"`: "stops working at 2030-01-01",
		`"jti":"OURS","state":"revoked"`:                                   "no longer works",
		`"jti":"OURS","state":"expired"`:                                   "has expired",
		`"jti":"OLDER","state":"active"`:                                   "not among",
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprintf(w, `{"data":[{"jti":"NEWER","state":"active"},{%s}],"page":{"next":null}}`, issuance)
		}))
		t.Cleanup(server.Close)
		client, err := api.New(api.Config{Endpoint: server.URL})
		if err != nil {
			t.Fatal(err)
		}
		state := kind.Values{"id": "usr_1", "name": "press-7", "store_in_state": true, "password": password}
		step := &engine.PlanStep{State: state, Plan: maps.Clone(state)}
		if err := planDevice(t.Context(), &engine.Env{Client: client}, step); err != nil {
			t.Fatal(err)
		}
		got := step.Drift
		if strings.Contains(got, "press-7") != (want != "") || !strings.Contains(got, want) || step.Plan["password"] != password {
			t.Errorf("%s: warnings %q, want %q and no rotation", issuance, got, want)
		}
	}
}
