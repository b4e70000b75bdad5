package provider_test

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"
	"github.com/hashicorp/terraform-plugin-testing/terraform"

	"github.com/penstock/terraform-provider-penstock/internal/catalog"
	"github.com/penstock/terraform-provider-penstock/internal/contract"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
	"github.com/penstock/terraform-provider-penstock/internal/providertest"
)

const (
	subscription = `resource "penstock_subscription" "x" { plan = %q }`
	budget       = "resource \"penstock_budget\" \"x\" {\n name = \"monthly\"\n amount = %s\n}"
)

// sent gives a field of the body of each call, as JSON.
func (f fixture) sent(method, part, field string) string {
	var values []any
	for _, call := range f.Calls(method, part) {
		values = append(values, call.Body[field])
	}
	out, _ := json.Marshal(values)
	return string(out)
}

func TestScheduledDowngradeIsNoDriftAndDestroyCancels(t *testing.T) {
	f := serve(t)
	const address = "penstock_subscription.x"
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with(subscription, "gold"), ExpectError: regexp.MustCompile("There is no plan gold")},
		{Config: f.with(subscription, "pro"), Check: resource.TestCheckResourceAttr(address, "current_plan", "pro")},
		{Config: f.with(subscription, "developer"), Check: resource.ComposeTestCheckFunc(
			resource.TestCheckResourceAttr(address, "current_plan", "pro"), resource.TestCheckResourceAttrSet(address, "scheduled_at"))},
		{ResourceName: address, ImportState: true, ImportStateId: "acme", ImportStateVerify: true},
		{PreConfig: func() { f.AssignPlan("developer") }, Config: f.with(subscription, "developer"), ConfigPlanChecks: emptyPlan,
			Check: resource.TestCheckResourceAttr(address, "current_plan", "developer")},
	}})
	if got := f.sent("PUT", "/subscription", "plan"); got != `["pro","developer","free"]` {
		t.Errorf("the plans asked for are %s", got)
	}
}

func TestPlanChangedOutsideIsDrift(t *testing.T) {
	f := serve(t)
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with(subscription, "pro")},
		{PreConfig: func() { f.AssignPlan("developer") }, Config: f.with(subscription, "pro"),
			Check: resource.TestCheckResourceAttr("penstock_subscription.x", "current_plan", "pro")},
	}})
}

func TestPlanAssignedByStaffSurvivesCreateAndDestroy(t *testing.T) {
	f := serve(t)
	f.AssignPlan("unlimited")
	f.Inject(contract.Fault{Path: "/preview", Status: 404, Code: "not_found", Times: 9})
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{{Config: f.with(subscription, "unlimited")}}})
	if calls := f.Calls("PUT", "/subscription"); len(calls) != 0 {
		t.Errorf("the plan was changed: %v", calls)
	}
}

func TestPlanSaysWhatAnUpgradeCosts(t *testing.T) {
	state := kind.Values{"id": contract.OrganizationID, "organization": contract.OrganizationID, "plan": "free"}
	if got := warnings(t, serve(t), catalog.Subscription, state, kind.Values{"plan": "pro"}, nil); !strings.Contains(got, "14.50 USD") {
		t.Errorf("the plan says %q", got)
	}
}

func TestPlanWarnsOfABudgetThatTheFeeUsesUp(t *testing.T) {
	f := serve(t)
	f.AssignPlan("developer")
	state := kind.Values{"id": "bud_1", "organization": contract.OrganizationID, "name": "cap", "amount": "90.00 USD", "action": "alert"}
	for amount, want := range map[string]bool{"29 USD": true, "29.01 USD": false} {
		got := warnings(t, f, catalog.Budget, state, kind.Values{"name": "cap", "amount": amount, "action": "stop_all"}, nil)
		if strings.Contains(got, "fee of 29.00 USD") != want {
			t.Errorf("for %s the plan says %q", amount, got)
		}
	}
}

func TestBillingProfileKeepsWhatIsNotConfigured(t *testing.T) {
	f := serve(t)
	f.Change(contract.ProfilePath, map[string]any{"city": "Łódź"})
	const profile = "resource \"penstock_billing_profile\" \"x\" {\n legal_name = \"Acme\"\n country = \"pl\"\n %s\n}"
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with(profile, `po_number = "7"`)},
		{Config: f.with(profile, ""), ConfigPlanChecks: expectAction("penstock_billing_profile.x", plancheck.ResourceActionUpdate)},
		{ResourceName: "penstock_billing_profile.x", ImportState: true, ImportStateVerify: true, ImportStateVerifyIgnore: []string{"country"}},
	}})
	if left := f.Body(contract.ProfilePath); left["city"] != "Łódź" || left["legal_name"] != "Acme" || left["po_number"] != nil {
		t.Errorf("after destroy the profile is %v", left)
	}
}

func TestBudgetAmountIsNeverMisread(t *testing.T) {
	f := serve(t)
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with(budget, `250`), ExpectError: regexp.MustCompile("currency code")},
		{Config: f.with(budget, `"1,000 USD"`), ExpectError: regexp.MustCompile("thousands or decimals")},
		{Config: f.with(budget, "\"5 USD\"\n thresholds = [0.8]"), ExpectError: regexp.MustCompile("whole percentage")},
		{Config: f.with(budget, `"250 JPY"`), ExpectError: regexp.MustCompile(`billed\s+in\s+USD`)},
		{Config: f.with(budget, `"usd 19,9"`)},
		{Config: f.with(budget, `"19.90 USD"`), ConfigPlanChecks: emptyPlan},
		{ResourceName: "penstock_budget.x", ImportState: true, ImportStateId: "acme/monthly", ImportStateCheck: func(states []*terraform.InstanceState) error {
			if got := states[0].Attributes["amount"]; got != "19.90 USD" {
				return fmt.Errorf("imported as %q", got)
			}
			return nil
		}},
	}})
	if got := f.sent("POST", "/budgets", "amount"); got != "[1990]" {
		t.Errorf("the amounts sent are %s", got)
	}
}

func TestBillingDataSources(t *testing.T) {
	f := serve(t)
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{{
		Config: f.with(`
data "penstock_plans" "x" {}
data "penstock_limits" "x" {}
data "penstock_usage_summary" "x" {}
data "penstock_usage" "x" {
  from  = "2026-12-01"
  meter = "storage_byte_seconds"
}`),
		Check: resource.ComposeAggregateTestCheckFunc(
			resource.TestCheckResourceAttr("data.penstock_plans.x", "plans.1.price", "29.00 USD"),
			resource.TestCheckResourceAttr("data.penstock_plans.x", "plans.0.limits.storage_bytes", "16106127360"),
			resource.TestCheckResourceAttr("data.penstock_limits.x", "plan", "free"),
			resource.TestCheckResourceAttr("data.penstock_limits.x", "limits.0.remaining", "5368709120"),
			resource.TestCheckResourceAttr("data.penstock_usage_summary.x", "month_to_date", "4350 JPY"),
			resource.TestCheckResourceAttr("data.penstock_usage.x", "series.0.meter", "storage_byte_seconds"),
			resource.TestCheckResourceAttr("data.penstock_usage.x", "series.0.total", "36893488147419103232"),
		),
	}}})
}

// The same apply may upgrade the plan or lower another account, so only the apply can refuse.
func TestPlanLimitWarnsInThePlanAndIsNotRetriedInTheApply(t *testing.T) {
	f := serve(t)
	refusal := contract.Fault{Method: "POST", Path: "/projects", Status: 409, Code: "plan_limit_exceeded"}
	const project = `resource "penstock_project" "x" { name = %q }`
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{PreConfig: func() { f.Inject(refusal) }, Config: f.with(project, "a"), ExpectError: regexp.MustCompile("409 plan_limit_exceeded")},
		{Config: f.with(project, "a")},
		{PreConfig: func() { refusal.Method = "PATCH"; f.Inject(refusal) }, Config: f.with(project, "b"),
			Check: resource.TestCheckResourceAttr("penstock_project.x", "name", "b")},
	}})
}
