package provider_test

import (
	"regexp"
	"slices"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"

	"github.com/penstock/terraform-provider-penstock/internal/providertest"
)

func TestDestroyingAPersonsRoleMustSayWhatBecomesOfTheirSecrets(t *testing.T) {
	f := serve(t)
	f.ShowSecrets(3)
	const role = accountBase + `
resource "penstock_role_assignment" "r" {
  count              = %d
  principal          = "usrp_01J9ZQ4T7YJ3M5X8R2B6C0D1EF"
  role               = %q
  secrets_on_destroy = %s
}
`
	undecided := regexp.MustCompile(`(?s)was\s+shown\s+3\s+secrets.*set\s+secrets_on_destroy\s+=\s+"revoke"\s+or\s+"keep"`)
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with(role, 1, "viewer", "null")},
		{Config: f.with(role, 0, "viewer", "null"), PlanOnly: true, ExpectError: undecided},
		// A higher role keeps the secrets, whatever the setting says.
		{Config: f.with(role, 1, "developer", "null")},
		{Config: f.with(role, 1, "viewer", "null"), ExpectError: undecided},
		{Config: f.with(role, 1, "developer", `"revoke"`)},
		{Config: f.with(role, 1, "admin", `"revoke"`)},
		{Config: f.with(role, 1, "viewer", `"revoke"`)},
		{Config: f.with(role, 0, "viewer", `"revoke"`)},
	}})
	var stated []string
	for _, call := range f.Calls("DELETE", "/role-assignments/") {
		stated = append(stated, call.Query)
	}
	if want := []string{"secrets=keep", "secrets=keep", "secrets=revoke", "secrets=revoke"}; !slices.Equal(stated, want) {
		t.Errorf("got %q, want %q", stated, want)
	}
}
