package provider_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/compare"
	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/statecheck"
	"github.com/hashicorp/terraform-plugin-testing/tfjsonpath"

	"github.com/penstock/terraform-provider-penstock/internal/contract"
	"github.com/penstock/terraform-provider-penstock/internal/providertest"
)

func TestSlackAndPagerDutySecretsAreWriteOnly(t *testing.T) {
	f := serve(t)
	const channels = `resource "penstock_notification_channel" "chat" {
  name                 = "chat"
  type                 = "slack"
  slack_url_wo         = "%[1]s/%[3]s"
  slack_url_wo_version = %[4]d
}
resource "penstock_notification_channel" "pager" {
  name           = "pager"
  type           = "pagerduty"
  url            = "%[1]s/%[2]s"
  routing_key_wo = "%[3]s"
}`
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with(channels, f.URL, "us", "hush-1", 1), Check: noSecretInState},
		{Config: f.with(channels, f.URL, "eu", "hush-2", 2), Check: noSecretInState},
	}})
	for _, field := range []string{"slack_url", "routing_key"} {
		for method, want := range map[string]string{"POST": "hush-1", "PATCH": "hush-2"} {
			if got := f.sent(method, "/notification-channels", field); !strings.Contains(got, want) {
				t.Errorf("%s sent %s as %s", method, got, field)
			}
		}
	}
}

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
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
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

func TestCreateBeforeDestroyFreesAndDeletesAChannelInOneApply(t *testing.T) {
	f := serve(t)
	const rule = `
resource "penstock_alert_rule" "r" {
  account  = penstock_account.a.id
  name     = "all"
  channels = [%s]
}`
	const channel = `
resource "penstock_notification_channel" "c" {
  name  = "ops"
  type  = "email"
  email = "ops@example.com"
  lifecycle { create_before_destroy = true }
}`
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with(accountBase+channel+rule, "penstock_notification_channel.c.id")},
		{Config: f.with(accountBase+rule, ""), PreConfig: func() {
			f.Before("DELETE", "/notification-channels/", func() {
				if len(f.Calls("PATCH", "/alert-rules/")) == 0 {
					t.Error("the channel was deleted before its rule was changed")
				}
			})
		}},
	}})
	if len(f.Calls("DELETE", "/notification-channels/")) == 0 {
		t.Error("the channel was not deleted")
	}
}

func TestAChannelInUseStaysInTheStateUntilItIsDeleted(t *testing.T) {
	f := serve(t)
	const channel = `
resource "penstock_notification_channel" "c" {
  name  = "ops"
  type  = "email"
  email = "ops@example.com"
}`
	config := func(channel, channels string) string {
		return f.with(`%s
resource "penstock_alert_rule" "r" {
  account  = penstock_account.a.id
  name     = "all"
  channels = [%s]
}`, accountBase+channel, channels)
	}
	used := config(channel, "penstock_notification_channel.c.id")
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: used},
		{Config: config("", ""), ExpectError: regexp.MustCompile("(?s)Cannot delete penstock_notification_channel.*stays in the state"), PreConfig: func() {
			f.Inject(contract.Fault{Method: "DELETE", Path: "/notification-channels/", Status: 409, Code: "has_dependents", Times: 10})
		}},
		{Config: used, PlanOnly: true, PreConfig: f.Mend},
	}})
}
