package acceptance

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"
	"github.com/hashicorp/terraform-plugin-testing/terraform"

	"github.com/penstock/terraform-provider-penstock/internal/providertest"
)

// Not parallel: the policy holds for the organisation that all tests share.
func TestAccSignInPolicy(t *testing.T) {
	client, _ := stack(t)
	const address, policy = "penstock_sign_in_policy.x", `resource "penstock_sign_in_policy" "x" { %s = true }`
	lifted := func(*terraform.State) error {
		found, err := client.Get(context.Background(), "/v1/orgs/"+os.Getenv("PENSTOCK_ORG")+"/sign-in-policy", nil)
		if err == nil && (found["require_sso"] != false || found["require_second_factor"] != false) {
			err = fmt.Errorf("a requirement is left: %v", found)
		}
		return err
	}
	providertest.Run(t, resource.TestCase{CheckDestroy: lifted, Steps: []resource.TestStep{
		{Config: fmt.Sprintf(policy, "require_sso"), ExpectError: regexp.MustCompile("validation_failed")},
		{Config: fmt.Sprintf(policy, "require_second_factor"), ConfigPlanChecks: planned(address, plancheck.ResourceActionCreate)},
		{ResourceName: address, ImportState: true, ImportStateVerify: true},
	}})
}

// serveDiscovery serves a discovery document on the one address that the local stack lets tenants name, and returns its issuer.
func serveDiscovery(t *testing.T) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.2:0")
	if err != nil {
		t.Fatal(err)
	}
	issuer := "http://" + listener.Addr().String()
	document := map[string]string{"issuer": issuer, "authorization_endpoint": issuer + "/auth", "token_endpoint": issuer + "/token", "jwks_uri": issuer + "/jwks"}
	routes := http.NewServeMux()
	routes.HandleFunc("GET /.well-known/openid-configuration", func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(document)
	})
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: routes}}
	server.Start()
	t.Cleanup(server.Close)
	return issuer
}

// Not parallel: an organisation has one provider.
func TestAccSSO(t *testing.T) {
	client, _ := stack(t)
	const address = "penstock_sso.x"
	path := "/v1/orgs/" + os.Getenv("PENSTOCK_ORG") + "/sso"
	first, second := serveDiscovery(t), serveDiscovery(t)
	sso := func(issuer string, version int) string {
		return fmt.Sprintf(`resource "penstock_sso" "x" {
  issuer                   = %q
  client_id                = "penstock"
  client_secret_wo         = "secret-%[2]d"
  client_secret_wo_version = %[2]d
}
`, issuer, version)
	}
	const required = `resource "penstock_sign_in_policy" "x" {
  depends_on  = [penstock_sso.x]
  require_sso = true
}
`
	stored := func(issuer any) resource.TestCheckFunc {
		return func(*terraform.State) error {
			found, err := client.Get(context.Background(), path, nil)
			if err == nil && found["issuer"] != issuer {
				err = fmt.Errorf("the issuer is %v, not %v", found["issuer"], issuer)
			}
			return err
		}
	}
	removeOutside := func() {
		if err := deleteOutside(client, "sso", path); err != nil {
			t.Fatal(err)
		}
	}
	create, update := planned(address, plancheck.ResourceActionCreate), planned(address, plancheck.ResourceActionUpdate)
	providertest.Run(t, resource.TestCase{CheckDestroy: stored(nil), Steps: []resource.TestStep{
		{Config: sso(first+"/elsewhere", 1), ExpectError: regexp.MustCompile("validation_failed")},
		{Config: sso(first+"/.well-known/openid-configuration", 1), ConfigPlanChecks: create, Check: stored(first)},
		{Config: sso(first, 2), ConfigPlanChecks: update},
		{Config: sso(second, 2), ConfigPlanChecks: update, Check: stored(second)},
		{ResourceName: address, ImportState: true, ImportStateVerify: true, ImportStateVerifyIgnore: []string{"client_secret_wo_version"}},
		{PreConfig: removeOutside, Config: sso(second, 2) + required, ConfigPlanChecks: create, Check: stored(second)},
		{Config: sso(first, 2) + required, ExpectError: regexp.MustCompile("has_dependents")},
		// A provider that still admits people never leaves the state.
		{Config: `resource "penstock_sign_in_policy" "x" { require_sso = false }`, ExpectError: regexp.MustCompile("has_dependents")},
		{Config: sso(second, 2) + required, PlanOnly: true},
	}})
}
