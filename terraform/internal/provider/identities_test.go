package provider_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"

	"github.com/penstock/terraform-provider-penstock/internal/cases"
	"github.com/penstock/terraform-provider-penstock/internal/providertest"
)

func TestTenantKeyIsTrustedOnlyWhileConfigured(t *testing.T) {
	f := serve(t)
	const address = "penstock_signing_key_group.x"
	key := cases.NewAccountKey()
	first, second := fmt.Sprintf("tenant_public_key = %q\n", cases.NewAccountKey()), fmt.Sprintf("tenant_public_key = %q\n", key)
	replaced := func(lines, field, want string) resource.TestStep {
		return resource.TestStep{Config: f.with(scoped, lines), ConfigPlanChecks: expectAction(address, plancheck.ResourceActionReplace),
			Check: f.onServer("/signing-key-groups", "scoped", want, field)}
	}
	addUser := func() { f.Change(f.Find("/signing-key-groups", "scoped"), map[string]any{"user_count": 1}) }
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with(scoped, "unscoped = true"), ExpectError: regexp.MustCompile("Set tenant_public_key")},
		{Config: f.with(scoped, first+"unscoped = true\nscope = { bearer = true }"), ExpectError: regexp.MustCompile("no effect")},
		{Config: f.with(scoped, first+"unscoped = true")},
		{ResourceName: address, ImportState: true, ImportStateVerify: true},
		replaced(first, "unscoped", "false"),
		replaced(second+"unscoped = false", "public_key", `"`+key+`"`),
		replaced("", "key_holder", `"service"`),
		{PreConfig: addUser, Config: f.with(scoped, first), ExpectError: regexp.MustCompile("has users")},
		{Config: f.with(scoped, ""), PlanOnly: true},
	}})
}

func TestCalloutClearsDeletedLinesAndOverwritesNoOther(t *testing.T) {
	f := serve(t)
	const callout = `resource "penstock_auth_callout" "x" {
  account      = penstock_account.a.id
  service_user = penstock_user.u.id
  %s
}
`
	full := fmt.Sprintf("xkey = %q\ntarget_accounts = [penstock_account.a.id]", cases.CurveKey)
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with(base+callout, full), Check: resource.TestCheckResourceAttrSet("penstock_auth_callout.x", "sentinel_jwt")},
		{ResourceName: "penstock_auth_callout.x", ImportState: true, ImportStateId: "acme/prod/orders", ImportStateVerify: true},
		{Config: f.with(base+callout+strings.Replace(callout, `"x"`, `"y"`, 1), full, ""), ExpectError: regexp.MustCompile("terraform import penstock_auth_callout")},
		{Config: f.with(base+callout, "")},
		{Config: f.with(base+callout, "target_accounts = []")},
	}})
	if got := f.sent("PUT", "/auth-callout", "xkey"); got != `["`+cases.CurveKey+`",null,null]` {
		t.Errorf("the keys sent are %s", got)
	}
	if deletes := len(f.Calls("DELETE", "/auth-callout")); deletes != 1 {
		t.Errorf("the callout was deleted %d times", deletes)
	}
}
