package provider_test

import (
	"context"
	"maps"
	"net/http"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/catalog"
	"github.com/penstock/terraform-provider-penstock/internal/contract"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// warnings plans an update and gives its warnings as one text.
func warnings(t *testing.T, f fixture, k *engine.Kind, state, config kind.Values, private []byte) string {
	t.Helper()
	server := configured(t, f)
	schemas, err := providerSchemas()
	if err != nil {
		t.Fatal(err)
	}
	of := schemas.ResourceSchemas[k.TypeName()].ValueType()
	proposed := maps.Clone(state)
	maps.Copy(proposed, config)
	answer, err := server.PlanResourceChange(context.Background(), &tfprotov6.PlanResourceChangeRequest{
		TypeName: k.TypeName(), PriorState: wire(t, of, state), Config: wire(t, of, config), ProposedNewState: wire(t, of, proposed), PriorPrivate: private,
	})
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	for _, each := range answer.Diagnostics {
		if each.Severity == tfprotov6.DiagnosticSeverityError {
			t.Fatal(each.Summary, each.Detail)
		}
		out.WriteString(each.Summary + ": " + each.Detail + "\n")
	}
	return out.String()
}

// streamOnServer makes a stream "S" and gives the id of its account.
func streamOnServer(t *testing.T, f fixture) string {
	t.Helper()
	client, err := api.New(api.Config{Endpoint: f.URL, Token: contract.Token})
	if err != nil {
		t.Fatal(err)
	}
	create := func(path, name string) string {
		made, err := client.Do(t.Context(), api.Call{Method: http.MethodPost, Path: path, Body: api.Object{"name": name}, Key: engine.RandomKey()})
		if err != nil {
			t.Fatal(err)
		}
		return api.Text(made.Body, "id")
	}
	account := create("/v1/projects/"+create("/v1/orgs/"+contract.OrganizationID+"/projects", "p")+"/accounts", "a")
	create("/v1/accounts/"+account+"/streams", "S")
	return account
}

func TestPlanSaysHowMuchAnEditRemoves(t *testing.T) {
	f := serve(t)
	account := streamOnServer(t, f)
	state := kind.Values{"id": account + "/S", "account": account, "name": "S", "max_msgs": int64(-1)}
	// The version is stale, as it is in a plan without a refresh.
	private := []byte(`{"etag":"IlwidjBcIiI="}`)
	for _, each := range []struct {
		limit    any
		messages string
		exact    bool
		want     string
	}{
		{int64(2), "48", true, `This change removes data from penstock_stream "S": Applying it now removes 48 messages (12000000 bytes). They cannot be restored.` + "\n"},
		{int64(2), "48", false, `This change removes data from penstock_stream "S": Applying it now removes an estimated 48 messages (12000000 bytes). They cannot be restored.` + "\n"},
		{int64(2), "0", true, ""},
		{kind.Unknown, "48", true, "This change of penstock_stream may remove data: `max_msgs` of S is not known until the apply, so the plan cannot say whether stored messages are removed.\n"},
	} {
		f.OnDryRun(map[string]any{"impact": map[string]any{"removes": map[string]any{"messages": each.messages, "bytes": 12_000_000, "exact": each.exact}}})
		if got := warnings(t, f, catalog.Stream, state, kind.Values{"account": account, "name": "S", "max_msgs": each.limit}, private); got != each.want {
			t.Errorf("got %q, want %q", got, each.want)
		}
	}
}

func TestPlanWarnsOfSettingsThatAreNotInTheConfiguration(t *testing.T) {
	f := serve(t)
	for _, each := range []struct {
		kind       *engine.Kind
		attr       string
		value      any
		configured bool
		want       string
	}{
		{catalog.SigningKeyGroup, "scope", kind.Values{"responses": kind.Values{"max": int64(1), "ttl": "1m"}}, false, "`scope.responses` grants a right"},
		{catalog.SigningKeyGroup, "scope", kind.Values{"publish": kind.Values{"allow": []any{"a"}}, "subscriptions": int64(-1)}, true, "`scope.publish.allow` is no longer in the configuration, so this restriction is lifted"},
		{catalog.Stream, "storage", "memory", true, "`storage` is no longer in the configuration, but stays"},
		{catalog.Stream, "deny_purge", true, true, "`deny_purge` is no longer in the configuration, but stays"},
	} {
		config := kind.Values{"account": contract.NewID("acct"), "name": "x"}
		state := kind.Values{"id": "id", "account": config["account"], "name": "x", each.attr: each.value}
		var private []byte
		if each.configured {
			a, _ := kind.Find(each.kind.Attrs, each.attr)
			private = configuredBefore(t, a, each.value)
		}
		if got := warnings(t, f, each.kind, state, config, private); !strings.Contains(got, each.want) {
			t.Errorf("got %q, want %q", got, each.want)
		}
	}
}

func TestWarningsOfOneRunHaveDifferentTitles(t *testing.T) {
	f := serve(t)
	server := configured(t, f)
	schemas, err := providerSchemas()
	if err != nil {
		t.Fatal(err)
	}
	of := schemas.ResourceSchemas[catalog.MqttDevice.TypeName()].ValueType()
	var titles []string
	for range 2 {
		config := kind.Values{"account": contract.NewID("acct"), "name": "press", "publish": []any{"a"}, "rotate_after": "30d"}
		state := maps.Clone(config)
		state["id"], state["issued_at"] = contract.NewID("usr"), "2020-01-01T00:00:00Z"
		answer, err := server.PlanResourceChange(t.Context(), &tfprotov6.PlanResourceChangeRequest{
			TypeName: catalog.MqttDevice.TypeName(), PriorState: wire(t, of, state), Config: wire(t, of, config), ProposedNewState: wire(t, of, state),
		})
		if err != nil {
			t.Fatal(err)
		}
		for _, each := range answer.Diagnostics {
			titles = append(titles, each.Summary)
		}
	}
	const title = `Rotating penstock_mqtt_device "press" ends the old secret after 72h`
	if got := strings.Join(titles, "\n"); got != title+"\n"+title+" (2)" {
		t.Error(got)
	}
}
