package acceptance

import (
	"strings"
	"testing"
)

const declared = `
resource "penstock_stream" "s" {
  account = penstock_account.a.id
  name    = "S"
  max_age = "1h"
}
resource "penstock_consumer" "c" {
  account  = penstock_account.a.id
  stream   = penstock_stream.s.name
  name     = "c"
  ack_wait = "45s"
  hold     = "15m"
  # more
}
`

func TestAccADeclarationChangesOnlyReleasedFields(t *testing.T) {
	f, client, account, with := begin(t, declared)
	c := cliOf(t, client, account)
	declare := func(wantWait string) {
		t.Helper()
		out := c.run("request", "$JS.API.CONSUMER.CREATE.S.c", `{"stream_name":"S","config":{"durable_name":"c","ack_policy":"explicit"}}`)
		if !strings.Contains(out, `"ack_wait":`+wantWait+"000000000") {
			t.Fatalf("ack_wait is not %s s: %s", wantWait, out)
		}
	}
	declare("45")
	c.run("request", "$JS.API.STREAM.UPDATE.S", `{"name":"S"}`)
	f.mustHaveNoChanges()
	// The second update changes ack_wait, and must not manage it again.
	for _, wait := range []string{"45s", "50s"} {
		f.write(with(strings.NewReplacer("45s", wait, "# more", `managed_fields = ["hold"]`).Replace(declared)))
		f.mustRun("apply", "-auto-approve", "-no-color")
	}
	declare("30")
}
