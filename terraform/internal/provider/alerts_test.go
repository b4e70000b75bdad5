package provider_test

import (
	"regexp"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/compare"
	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/statecheck"
	"github.com/hashicorp/terraform-plugin-testing/tfjsonpath"
)

func TestAWebhookSecretIsStoredOnRequestAndReplacedWithItsKeepers(t *testing.T) {
	f := serve(t)
	const address = "penstock_notification_channel.x"
	channel := func(lines string) string {
		return f.with(`resource "penstock_notification_channel" "x" {
  name = "hook"
  type = "webhook"
  %s
}`, lines)
	}
	const stored = "url = \"https://example.com/a\"\nstore_in_state = true\n"
	same, other := statecheck.CompareValue(compare.ValuesSame()), statecheck.CompareValue(compare.ValuesDiffer())
	secret := tfjsonpath.New("secret")
	resource.UnitTest(t, resource.TestCase{ProtoV6ProviderFactories: factories, Steps: []resource.TestStep{
		{Config: channel(`email = "a@example.com"`), ExpectError: regexp.MustCompile("takes url and no email")},
		{Config: channel(stored), Check: resource.TestMatchResourceAttr(address, "secret", regexp.MustCompile("^whsec_")),
			ConfigStateChecks: []statecheck.StateCheck{same.AddStateValue(address, secret)}},
		{Config: channel(stored + "enabled = false"),
			ConfigStateChecks: []statecheck.StateCheck{same.AddStateValue(address, secret), other.AddStateValue(address, secret)}},
		{Config: channel(stored + `keepers = { version = "2" }`),
			ConfigStateChecks: []statecheck.StateCheck{other.AddStateValue(address, secret)}},
		{Config: channel(`url = "https://example.com/a"`), Check: resource.TestCheckNoResourceAttr(address, "secret")},
	}})
}
