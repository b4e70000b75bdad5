package provider_test

import (
	"regexp"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/compare"
	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/statecheck"
	"github.com/hashicorp/terraform-plugin-testing/tfjsonpath"

	"github.com/penstock/terraform-provider-penstock/internal/contract"
	"github.com/penstock/terraform-provider-penstock/internal/providertest"
)

func TestMqttPasswordAndQueueSettings(t *testing.T) {
	f := serve(t)
	const device, settings = "penstock_mqtt_device.d", "penstock_mqtt_settings.s"
	config := func(filter string, stored bool, keeper, queue string) string {
		return f.with(`%s
resource "penstock_mqtt_device" "d" {
  account        = penstock_account.a.id
  name           = "press-7"
  publish        = [%q]
  store_in_state = %t
  keepers        = { round = %q }
}
resource "penstock_mqtt_settings" "s" {
  account = penstock_account.a.id
  %s
}`, accountBase, filter, stored, keeper, queue)
	}
	passwords := statecheck.CompareValue(compare.ValuesDiffer())
	short := statecheck.CompareValue(compare.ValuesDiffer())
	kept := statecheck.CompareValue(compare.ValuesSame())
	shortPassword := tfjsonpath.New("short_password")
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: config("a/#/b", true, "1", ""), ExpectError: regexp.MustCompile("does not fit")},
		{
			PreConfig: func() { f.Inject(contract.Fault{Method: "POST", Path: "/mqtt/devices", Lose: true, Times: 2}) },
			Config:    config("a/#", true, "1", `queue_discard = "new"`),
			// The test server's rotated passwords, unlike its first ones, begin with eyJ.
			Check:             resource.TestMatchResourceAttr(device, "password", regexp.MustCompile("^eyJ")),
			ConfigStateChecks: []statecheck.StateCheck{passwords.AddStateValue(device, tfjsonpath.New("password")), short.AddStateValue(device, shortPassword)},
		},
		{ResourceName: settings, ImportState: true, ImportStateVerify: true},
		{
			Config:            config("a/#", true, "2", ""),
			Check:             resource.TestCheckResourceAttr(settings, "queue_discard", "old"),
			ConfigStateChecks: []statecheck.StateCheck{passwords.AddStateValue(device, tfjsonpath.New("password")), short.AddStateValue(device, shortPassword), kept.AddStateValue(device, shortPassword)},
		},
		{
			Config: config("Living Room/+", true, "2", `queue_max_bytes = "128MiB"`),
			Check: resource.ComposeTestCheckFunc(resource.TestCheckResourceAttr(settings, "queue_size_is_default", "false"),
				resource.TestCheckResourceAttr(device, "publish.0", "Living Room/+")),
			ConfigStateChecks: []statecheck.StateCheck{kept.AddStateValue(device, shortPassword)},
		},
		{Config: config("b/#", false, "2", ""), Check: resource.ComposeTestCheckFunc(
			resource.TestCheckNoResourceAttr(device, "password"), resource.TestCheckNoResourceAttr(device, "short_password"))},
	}})
}
