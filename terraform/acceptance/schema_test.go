package acceptance

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"

	"github.com/penstock/terraform-provider-penstock/internal/providertest"
)

// examples returns the documented examples of the kinds, with the account and stream that they refer to.
func examples(t *testing.T, suffix string, kinds ...string) string {
	t.Helper()
	config := fmt.Sprintf(`resource "penstock_project" "p" { name = "examples-%s" }
resource "penstock_account" "orders" {
  project = penstock_project.p.id
  name    = "orders"
}
`, suffix)
	for _, name := range append(kinds, "stream") {
		content, err := os.ReadFile(filepath.Join("..", "examples", "resources", "penstock_"+name, "resource.tf"))
		must(t, err)
		config += string(content)
	}
	return config
}

func TestAccIncompatibleSchemaIsAPlanError(t *testing.T) {
	t.Parallel()
	_, suffix := stack(t)
	const schema, bindings = "penstock_schema.orders", "penstock_schema_bindings.orders"
	first := examples(t, suffix, "schema", "schema_bindings")
	required := strings.Replace(first, `"long" }`, `"long" }, { name = "currency", type = "string" }`, 1)
	forward := strings.NewReplacer(`"BACKWARD"`, `"FORWARD"`, `framing = "confluent"`, `version = penstock_schema.orders.version`).Replace(required) + `
resource "penstock_schema" "batch" {
  account    = penstock_account.orders.id
  name       = "orders/batch"
  type       = "AVRO"
  schema     = "\uFEFF{\"type\": \"array\",\r\n\"items\": \"Order\"}"
  references = [{ name = "Order", schema = penstock_schema.orders.name, version = penstock_schema.orders.version }]
}`
	update := planned(schema, plancheck.ResourceActionUpdate)
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: first, Check: resource.TestCheckResourceAttr(bindings, "state", "synced")},
		{Config: required, PlanOnly: true, ExpectError: regexp.MustCompile(`(?s)incompatible.*currency`)},
		{Config: forward, ConfigPlanChecks: update, Check: resource.TestCheckResourceAttr(bindings, "bindings.0.version", "2")},
		{Config: strings.Replace(forward, `compatibility = "FORWARD"`, "", 1), ConfigPlanChecks: update},
		{ResourceName: schema, ImportState: true, ImportStateVerify: true, ImportStateVerifyIgnore: []string{"schema"}},
		{ResourceName: bindings, ImportState: true, ImportStateVerify: true},
	}})
}
