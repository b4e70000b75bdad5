package provider_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"

	"github.com/penstock/terraform-provider-penstock/internal/cases"
	"github.com/penstock/terraform-provider-penstock/internal/catalog"
	"github.com/penstock/terraform-provider-penstock/internal/providertest"
)

// The examples of all kinds are one configuration that refers to itself; it is applied whole, and its plan is empty then.
func TestExamplesOfAllKindsApplyTogether(t *testing.T) {
	f := serve(t)
	var all strings.Builder
	for _, k := range catalog.All() {
		if k == catalog.Connector || k == catalog.Schema || k == catalog.SchemaBindings {
			// The acceptance tests apply these examples, which need the real registry and secret store.
			continue
		}
		content, err := os.ReadFile(filepath.Join("..", "..", "examples", "resources", k.TypeName(), "resource.tf"))
		if err != nil {
			t.Fatal(err)
		}
		all.WriteString(cases.WithCalloutKeys(string(content)))
	}
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with("%s", all.String())},
		{Config: f.with("%s", all.String()), ConfigPlanChecks: emptyPlan},
	}})
}

func TestQuickstartApplies(t *testing.T) {
	f := serve(t)
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with("%s", quickstart(t))},
		{Config: f.with("%s", quickstart(t)), ConfigPlanChecks: emptyPlan},
	}})
}

func TestJobQueueApplies(t *testing.T) {
	f := serve(t)
	content, err := os.ReadFile(filepath.Join("..", "..", "examples", "job-queue", "main.tf"))
	if err != nil {
		t.Fatal(err)
	}
	resources := string(content[strings.Index(string(content), `resource "`):])
	if guide, err := os.ReadFile(filepath.Join("..", "..", "..", "docs", "guide", "job-queues.md")); !strings.Contains(string(guide), resources) {
		t.Errorf("the guide's page on job queues does not show this example (%v)", err)
	}
	config := f.with("%s", accountBase+strings.ReplaceAll(resources, "var.account", "penstock_account.a.id"))
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: config, Check: resource.TestCheckResourceAttr("penstock_consumer.worker", "dead_letter_subject", "failed.jobs")},
		{Config: config, ConfigPlanChecks: emptyPlan},
	}})
}

// quickstart without its own provider blocks.
func quickstart(t *testing.T) string {
	t.Helper()
	var all string
	for _, name := range []string{"main.tf", "variables.tf", "outputs.tf"} {
		content, err := os.ReadFile(filepath.Join("..", "..", "examples", "quickstart", name))
		if err != nil {
			t.Fatal(err)
		}
		all += string(content)
	}
	start := strings.Index(all, `resource "penstock_project"`)
	return all[start:]
}
