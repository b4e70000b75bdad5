package provider_test

import (
	"encoding/json"
	"errors"
	"regexp"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/terraform"

	"github.com/penstock/terraform-provider-penstock/internal/contract"
	"github.com/penstock/terraform-provider-penstock/internal/providertest"
)

const sso = `resource "penstock_sso" "x" {
  issuer                   = %q
  client_id                = %q
  client_secret_wo         = %q
  client_secret_wo_version = %d
}
`

func noSecretInState(state *terraform.State) error {
	content, err := json.Marshal(state)
	if strings.Contains(string(content), "hush") {
		return errors.New("the state holds the secret")
	}
	return err
}

func TestSSOSendsItsSecretOnlyWithChangesAndIgnoresSpelling(t *testing.T) {
	f := serve(t)
	const issuer = "https://login.example.com"
	removed := func() {
		f.Change(contract.SSOPath, map[string]any{"configured": false})
	}
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with(sso, " "+issuer+"/.well-known/openid-configuration", "a", "hush-1", 1),
			Check: resource.ComposeTestCheckFunc(noSecretInState, resource.TestCheckResourceAttrSet("penstock_sso.x", "redirect_uri"))},
		{Config: f.with(sso, issuer, "a", "hush-2", 1), ConfigPlanChecks: emptyPlan},
		{Config: f.with(sso, issuer, "a", "hush-3", 2)},
		{Config: f.with(sso, issuer, "b", "hush-4", 2), Check: noSecretInState},
		{ResourceName: "penstock_sso.x", ImportState: true, ImportStateId: "acme", ImportStateVerify: true,
			ImportStateVerifyIgnore: []string{"issuer", "client_secret_wo_version"}},
		{PreConfig: removed, Config: f.with(sso, issuer, "b", "hush-5", 2)},
	}})
	if got := f.sent("PUT", "/sso", "client_secret"); got != `["hush-1","hush-3","hush-4","hush-5"]` {
		t.Errorf("the secrets sent are %s", got)
	}
	if f.Body(contract.SSOPath)["configured"] != false {
		t.Error("the provider is still set after the destroy")
	}
}

func TestSSOLiftsTheDomainWhenItsLineIsDeleted(t *testing.T) {
	f := serve(t)
	const issuer = "https://accounts.example.com"
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with(strings.Replace(sso, "}", "required_domain = \"example.com\"\n}", 1), issuer, "a", "hush", 1)},
		{Config: f.with(sso, issuer, "a", "hush", 1)},
	}})
	if got := f.sent("PUT", "/sso", "required_domain"); got != `["example.com",""]` {
		t.Errorf("the domains sent are %s", got)
	}
}

func TestSSODoesNotOverwriteAnotherIssuer(t *testing.T) {
	f := serve(t)
	f.Change(contract.SSOPath, map[string]any{"configured": true, "issuer": "https://old.example.com", "client_id": "a"})
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with(sso, "https://new.example.com", "a", "hush", 1), ExpectError: regexp.MustCompile("terraform import penstock_sso")},
	}})
}

func TestSignInPolicyKeepsWhatIsNotConfiguredAndDestroyLiftsBoth(t *testing.T) {
	f := serve(t)
	f.Change(contract.SignInPolicyPath, map[string]any{"require_second_factor": true})
	const policy = sso + "resource \"penstock_sign_in_policy\" \"x\" {\n depends_on = [penstock_sso.x]\n %s\n}"
	config := func(line string) string { return f.with(policy, "https://login.example.com", "a", "hush", 1, line) }
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: config("require_sso = true")},
		{Config: config("")},
	}})
	if got := f.sent("PUT", "/sign-in-policy", "require_sso") + f.sent("PUT", "/sign-in-policy", "require_second_factor"); got != "[true,false,false][true,true,false]" {
		t.Errorf("the policies sent are %s", got)
	}
}
