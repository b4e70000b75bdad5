package provider_test

import (
	"regexp"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/compare"
	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/statecheck"
	"github.com/hashicorp/terraform-plugin-testing/tfjsonpath"

	"github.com/penstock/terraform-provider-penstock/internal/providertest"
)

func TestPasswordCredential(t *testing.T) {
	f := serve(t)
	const credential, stored, password = "penstock_credential.c", "store_in_state = true\n", "format = \"password\"\n"
	config := func(lines string) string {
		return f.with(`%s
resource "penstock_signing_key_group" "g" {
  account = penstock_account.a.id
  name    = "apps"
}
resource "penstock_user" "u" {
  signing_key_group = penstock_signing_key_group.g.id
  name              = "telegraf"
}
resource "penstock_credential" "c" {
  user = penstock_user.u.id
  %s
}`, accountBase, lines)
	}
	only := func(set, null string) resource.TestCheckFunc {
		return resource.ComposeTestCheckFunc(resource.TestCheckResourceAttrSet(credential, set), resource.TestCheckNoResourceAttr(credential, null))
	}
	kept, rotated, secret := statecheck.CompareValue(compare.ValuesSame()), statecheck.CompareValue(compare.ValuesDiffer()), tfjsonpath.New("password")
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: config(password), ExpectError: regexp.MustCompile("password would be lost")},
		{Config: config(stored + password + `ttl = "1h"`), Check: only("password", "creds"),
			ConfigStateChecks: []statecheck.StateCheck{kept.AddStateValue(credential, secret), rotated.AddStateValue(credential, secret)}},
		{Config: config(stored + password + "ttl = \"1h\"\noverlap = \"1m\""), ConfigStateChecks: []statecheck.StateCheck{kept.AddStateValue(credential, secret)}},
		{Config: config(stored + password + `ttl = "2h"`), ConfigStateChecks: []statecheck.StateCheck{rotated.AddStateValue(credential, secret)}},
		{Config: config(stored), Check: only("creds", "password")},
		{Config: config(stored + password), Check: only("password", "creds")},
	}})
}
