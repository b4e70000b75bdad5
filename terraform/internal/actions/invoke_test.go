package actions

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/action"
	"github.com/hashicorp/terraform-plugin-framework/tfsdk"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/contract"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// invoke validates and runs an action as Terraform does, and gives its progress and diagnostics in order.
func invoke(t *testing.T, a action.Action, client *api.Client, values kind.Values) string {
	t.Helper()
	var declared action.SchemaResponse
	a.Schema(t.Context(), action.SchemaRequest{}, &declared)
	raw, err := kind.ToTerraform(declared.Schema.Type().TerraformType(t.Context()), values)
	if err != nil {
		t.Fatal(err)
	}
	config := tfsdk.Config{Schema: declared.Schema, Raw: raw}
	var validated action.ValidateConfigResponse
	a.(action.ActionWithValidateConfig).ValidateConfig(t.Context(), action.ValidateConfigRequest{Config: config}, &validated)
	var said []string
	resp := action.InvokeResponse{Diagnostics: validated.Diagnostics, SendProgress: func(event action.InvokeProgressEvent) { said = append(said, event.Message) }}
	if !resp.Diagnostics.HasError() {
		a.(action.ActionWithConfigure).Configure(t.Context(), action.ConfigureRequest{ProviderData: &engine.Env{Client: client}}, nil)
		a.Invoke(t.Context(), action.InvokeRequest{Config: config}, &resp)
	}
	for _, each := range resp.Diagnostics {
		said = append(said, each.Severity().String()+": "+each.Detail())
	}
	return strings.Join(said, "\n")
}

func TestActionsSayWhatTheyDidOrWhyNot(t *testing.T) {
	const stream = "POST /v1/accounts/a/streams/S/actions/"
	client, _ := answering(t, map[string]string{
		stream + "purge":           `{"purged": "7"}`,
		stream + "promote":         `{"stream": {"name": "S"}, "origin": {"mirror_last_seq": "9"}}`,
		stream + "fail-back":       `{"live_stream": "L", "side_stream": "SIDE", "uncopied_messages": "4", "uncopied_redrives": 1}`,
		"POST " + snapshots:        `{"id": "s1"}`,
		"GET " + snapshots + "/s1": `{"state": "ready", "messages": "3"}`,
		"GET " + snapshots:         `{"data": [{"id": "s1", "state": "failed"}]}`,
	})
	for _, each := range []struct {
		action action.Action
		config kind.Values
		want   string
	}{
		{&invocation{call: purgeStream()}, kind.Values{}, "Purged 7 messages."},
		{&invocation{call: purgeStream()}, kind.Values{"seq": int64(1), "keep": int64(1)}, "Error: Set seq or keep, not both."},
		{&invocation{call: promoteMirror()}, kind.Values{}, "Promoted S; it had copied up to sequence 9."},
		{&invocation{call: failBack()}, kind.Values{}, "Failed back; L is the standby now.\n" +
			"Warning: Stream SIDE keeps what the failover may have left behind (messages: 4, redriven jobs: 1). The action penstock_republish_uncopied publishes them again."},
		{snapshotStream(), kind.Values{}, "Snapshot s1 has 3 messages."},
		{restoreSnapshot(), kind.Values{"newest_of": "S"}, "Error: stream S has no snapshot that is ready"},
		{restoreSnapshot(), kind.Values{}, "Error: Set exactly one of snapshot and newest_of."},
		{restoreSnapshot(), kind.Values{"newest_of": "S", "snapshot": "s1"}, "Error: Set exactly one of snapshot and newest_of."},
	} {
		each.config["account"], each.config["stream"] = "a", "S"
		if got := invoke(t, each.action, client, each.config); got != each.want {
			t.Errorf("got %q, want %q", got, each.want)
		}
	}
}

func TestFailingBackCountsWhatRepublishingSends(t *testing.T) {
	const stream = "POST /v1/accounts/a/streams/S/actions/"
	client, _ := answering(t, map[string]string{
		stream + "fail-back":          `{"live_stream": "L", "side_stream": "SIDE", "uncopied_messages": "4", "uncopied_redrives": 2}`,
		stream + "republish-uncopied": `{"messages": "6"}`,
	})
	for each, want := range map[*call]string{
		failBack(): "Failed back; L is the standby now.\nWarning: Stream SIDE keeps what the failover may have left behind (messages: 4, redriven jobs: 2). " +
			"The action penstock_republish_uncopied publishes them again.",
		republishUncopied(): "Published 6 messages again.",
	} {
		if got := invoke(t, &invocation{call: each}, client, kind.Values{"account": "a", "stream": "S"}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAnAcceptedActionFailsWithItsOperation(t *testing.T) {
	const failed = `{"id": "op_1", "state": "failed", "error": "No room."}`
	for _, answer := range []string{failed, `{"operation": ` + failed + `}`} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(http.StatusAccepted)
			_, _ = io.WriteString(w, answer)
		}))
		t.Cleanup(server.Close)
		client, err := api.New(api.Config{Endpoint: server.URL, Token: contract.Token})
		if err != nil {
			t.Fatal(err)
		}
		if got := invoke(t, &invocation{call: restore()}, client, kind.Values{"account": "a"}); got != "Error: operation op_1 failed: No room." {
			t.Errorf("%s: %q", answer, got)
		}
	}
}
