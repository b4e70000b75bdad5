package acceptance

import (
	"context"
	"fmt"
	"os"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"
	"github.com/hashicorp/terraform-plugin-testing/terraform"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/providertest"
)

// Other tests share the organisation and need its plan, which it could not choose again. So this one names that plan only.
const billing = `
resource "penstock_billing_profile" "x" {
  legal_name    = " Zakład  Łódź "
  address_line1 = "Piotrkowska 1"
  postal_code   = "90-001"
  city          = "Łódź"
  country       = "pl"
  emails        = ["Invoices@Example.com"]
  %s
}
resource "penstock_subscription" "x" {
  plan = "unlimited"
}
data "penstock_plans" "x" { currency = "JPY" }
data "penstock_limits" "x" {}
data "penstock_usage" "x" { group_by = "account" }
data "penstock_usage_summary" "x" {}
`

func TestAccBilling(t *testing.T) {
	t.Parallel()
	client, _ := stack(t)
	stillUnlimited := func(*terraform.State) error {
		found, err := client.Get(context.Background(), "/v1/orgs/"+os.Getenv("PENSTOCK_ORG")+"/subscription", nil)
		if plan, _ := found["plan"].(api.Object); err == nil && (plan["key"] != "unlimited" || found["scheduled"] != nil) {
			err = fmt.Errorf("the organisation does not stay on the plan unlimited: %v", found)
		}
		return err
	}
	must(t, stillUnlimited(nil))
	providertest.Run(t, resource.TestCase{CheckDestroy: stillUnlimited, Steps: []resource.TestStep{
		{Config: fmt.Sprintf(billing, `po_number = "7"`), Check: resource.ComposeAggregateTestCheckFunc(
			resource.TestCheckResourceAttr("penstock_billing_profile.x", "complete", "true"),
			resource.TestCheckResourceAttr("data.penstock_limits.x", "plan", "unlimited"),
			resource.TestCheckTypeSetElemNestedAttrs("data.penstock_plans.x", "plans.*", map[string]string{"default": "true", "price": "0 JPY"}),
			resource.TestCheckResourceAttr("data.penstock_usage.x", "granularity", "day"),
			resource.TestCheckResourceAttr("data.penstock_usage_summary.x", "month_to_date", "0.00 USD"),
		)},
		{Config: fmt.Sprintf(billing, ""), ConfigPlanChecks: planned("penstock_billing_profile.x", plancheck.ResourceActionUpdate),
			Check: resource.TestCheckNoResourceAttr("penstock_billing_profile.x", "po_number")},
		{ResourceName: "penstock_subscription.x", ImportState: true, ImportStateVerify: true},
		{ResourceName: "penstock_billing_profile.x", ImportState: true, ImportStateVerify: true, ImportStateVerifyIgnore: []string{"legal_name", "country", "emails"}},
	}})
}
