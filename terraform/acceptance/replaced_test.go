package acceptance

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
)

const withSecrets = `
resource "penstock_stream" "s" {
  account = penstock_account.a.id
  name    = "S"
}
resource "penstock_connector" "c" {
  account            = penstock_account.a.id
  name               = "My hook"
  type               = "webhook_out"
  stream             = penstock_stream.s.name
  paused             = true
  url_wo             = "http://%[1]s/a"
  secrets_wo_version = %[2]d
}
resource "penstock_kv_bucket" "b" {
  account       = penstock_account.a.id
  name          = "b"
  force_destroy = true
}
resource "penstock_kv_entry" "e" {
  account          = penstock_account.a.id
  bucket           = penstock_kv_bucket.b.name
  key              = "k"
  value_wo         = "a"
  value_wo_version = %[2]d
}
resource "penstock_notification_channel" "n" {
  name           = "hook-SUFFIX"
  type           = "webhook"
  url            = "http://%[1]s/a"
  store_in_state = true
}
resource "penstock_schema" "s" {
  account       = penstock_account.a.id
  name          = "s"
  type          = "JSON"
  compatibility = "NONE"
  schema        = jsonencode({ type = %[3]q })
}
`

func TestAccWarningsLastUntilTheDifferenceEnds(t *testing.T) {
	t.Parallel()
	host := ownAddress(t)
	f, client, account, with := begin(t, fmt.Sprintf(withSecrets, host, 1, "number"))
	run := func(command string, version int, schema string, want ...string) string {
		t.Helper()
		f.write(with(fmt.Sprintf(withSecrets, host, version, schema)))
		out := strings.Join(strings.Fields(f.mustRun(strings.Fields(command+" -no-color")...)), " ")
		for _, each := range want {
			if !strings.Contains(out, each) {
				t.Errorf("%s does not say %q: %s", command, each, out)
			}
		}
		return out
	}
	base, state := "/v1/accounts/"+account, f.resources()
	must(t, changeOutside(client, base+"/streams/S", api.Object{"max_msgs": 2}))
	must(t, changeOutside(client, fmt.Sprint(base, "/connectors/", state["penstock_connector.c"]["id"]), api.Object{"webhook": api.Object{"url": "http://" + ownAddress(t)}}))
	channel, err := engine.Expand(kindOf(t, "notification_channel").Item, state["penstock_notification_channel.n"])
	must(t, err)
	for _, call := range []api.Call{
		{Method: http.MethodPut, Path: base + "/kv/b/entries/k", Body: api.Object{"value": "b"}},
		{Method: http.MethodPost, Path: channel + "/actions/rotate", Key: engine.RandomKey()},
	} {
		_, err := client.Do(t.Context(), call)
		must(t, err)
	}

	const apply, url, value, reverted = "apply -auto-approve", "raise `secrets_wo_version`", "raise `value_wo_version`", "enforce version 2"
	run(apply, 1, "string", "`max_msgs` is now 2", "penstock_notification_channel.n will be updated", url, value)
	run(apply, 1, "number", reverted)
	run("plan", 1, "number", "No changes", url, value, reverted)
	run(apply, 2, "string", "3 to change")
	if out := run("plan", 2, "string", "No changes"); strings.Contains(out, "changed since") || strings.Contains(out, "Note on") {
		t.Errorf("a warning is left: %s", out)
	}
}
