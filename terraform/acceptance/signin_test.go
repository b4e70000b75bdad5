package acceptance

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"
	"github.com/hashicorp/terraform-plugin-testing/terraform"
)

// Not parallel: the policy holds for the organisation that all tests share. penstock_sso is tested against the test server
// only, since it needs a discovery document that the stack can reach.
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
	resource.Test(t, resource.TestCase{ProtoV6ProviderFactories: factories, CheckDestroy: lifted, Steps: []resource.TestStep{
		{Config: fmt.Sprintf(policy, "require_sso"), ExpectError: regexp.MustCompile("validation_failed")},
		{Config: fmt.Sprintf(policy, "require_second_factor"), ConfigPlanChecks: planned(address, plancheck.ResourceActionCreate)},
		{ResourceName: address, ImportState: true, ImportStateVerify: true},
	}})
}
