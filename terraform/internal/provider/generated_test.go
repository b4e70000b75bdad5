package provider_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"

	"github.com/penstock/terraform-provider-penstock/internal/cases"
	"github.com/penstock/terraform-provider-penstock/internal/providertest"
)

// The state of these kinds names the other account by id and by key, and so does `plan -generate-config-out`.
func TestGeneratedConfigurationPlansCleanly(t *testing.T) {
	for _, each := range cases.Kinds {
		if !slices.Contains([]string{"share", "stream_share", "import"}, each.Name) {
			continue
		}
		t.Run(each.Name, func(t *testing.T) {
			f := serve(t)
			config := f.with("%s", cases.With(accountBase+each.First, "x"))
			byID := regexp.MustCompile(`(target|remote)_account = .*`).FindStringSubmatch(config)
			both := strings.Replace(config, byID[0], byID[0]+"\n"+byID[1]+"_public_key = penstock_account.b.public_key", 1)
			providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
				{Config: both, ExpectError: regexp.MustCompile("set only one of")},
				{Config: config},
				{Config: both, PlanOnly: true},
			}})
		})
	}
}
