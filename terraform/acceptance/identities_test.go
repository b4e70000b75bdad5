package acceptance

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/nats-io/nkeys"

	"github.com/penstock/terraform-provider-penstock/internal/cases"
)

const aroundCallout = `
resource "penstock_project" "prod" {
  name = "callout-SUFFIX"
}
resource "penstock_account" "orders" {
  project = penstock_project.prod.id
  name    = "orders"
}
data "penstock_signing_key_group" "customers" {
  account    = penstock_account.orders.id
  name       = "customers"
  depends_on = [penstock_signing_key_group.customers]
}
`

func TestAccAuthCalloutExample(t *testing.T) {
	client, suffix := stack(t)
	example, err := os.ReadFile("../examples/resources/penstock_auth_callout/resource.tf")
	must(t, err)
	config := cases.With(aroundCallout, suffix) + cases.WithCalloutKeys(string(example))
	f := workIn(t, config)
	f.destroyLater()
	apply := func(edits ...string) (group, callout map[string]any) {
		config = strings.NewReplacer(edits...).Replace(config)
		f.write(config)
		f.mustRun("apply", "-auto-approve", "-no-color")
		f.mustHaveNoChanges()
		state := f.resources()
		return state["data.penstock_signing_key_group.customers"], state["penstock_auth_callout.login"]
	}
	group, callout := apply()
	if group["key_holder"] != "tenant" || group["unscoped"] != true || callout["sync_status"] != "synced" || callout["sentinel_jwt"] == nil || callout["sentinel_creds"] == nil {
		t.Fatalf("created %v and %v", group, callout)
	}
	const imports = "import {\n to = penstock_auth_callout.x\n id = %q\n}\nimport {\n to = penstock_signing_key_group.x\n id = %q\n}\n"
	f.beside(fmt.Sprintf(imports, callout["id"], group["id"])).mustOnlyImport("-generate-config-out=generated.tf")

	// The new key ends in a line break, as it does when it is read from a file.
	scoped, plain := apply("unscoped ", "# ", "xkey ", "# ", "var.callout_keys.answers", `"`+cases.NewAccountKey()+`\n"`)
	if scoped["unscoped"] != false || scoped["public_key"] != group["public_key"] || plain["sentinel_jwt"] != callout["sentinel_jwt"] {
		t.Errorf("changed to %v and %v", scoped, plain)
	}
	if held, _ := apply("tenant_public_key ", "# ", "target_accounts ", "# "); held["key_holder"] != "service" || held["public_key"] == group["public_key"] {
		t.Errorf("without its key, the group is %v", held)
	}
	must(t, gone(client, fmt.Sprint("/v1/signing-key-groups/", scoped["id"])))
	f.mustSay([]string{"apply", "-auto-approve", "-replace=penstock_user.callout"}, "3 added, 0 changed, 3 destroyed")
	f.mustRun("destroy", "-auto-approve", "-no-color")
	must(t, gone(client, fmt.Sprint("/v1/accounts/", callout["id"], "/auth-callout")))
}

// This test needs no stack.
func TestSeedIsRefusedWithoutBeingPrinted(t *testing.T) {
	pair, err := nkeys.CreateAccount(nkeys.AlgEd25519)
	must(t, err)
	seed, err := pair.Seed()
	must(t, err)
	out, ok := workIn(t, fmt.Sprintf(`
resource "penstock_signing_key_group" "x" {
  account           = "acct_01J9ZQ4T7YJ3M5X8R2B6C0D1EF"
  name              = "own"
  tenant_public_key = %[1]q
}
resource "penstock_auth_callout" "x" {
  account      = "acct_01J9ZQ4T7YJ3M5X8R2B6C0D1EF"
  service_user = "usr_01J9ZQ4T7YJ3M5X8R2B6C0D1EF"
  xkey         = %[1]q
}`, seed)).run("validate", "-no-color")
	if ok || strings.Count(out, "This is a seed") != 2 || strings.Contains(out, string(seed)) {
		t.Errorf("want two refusals without the seed:\n%s", out)
	}
}
