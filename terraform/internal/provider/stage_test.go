package provider_test

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"

	"github.com/penstock/terraform-provider-penstock/internal/cases"
)

// stage combines the first or the second configurations of all kinds for TestLifecycle.
type stage struct {
	resources, imports    string
	actions, importChecks []plancheck.PlanCheck
}

var (
	resourceBlock = regexp.MustCompile(`(?ms)^resource "(\w+)" "(\w+)" (\{.*?^\})`)
	// Matches up to the name of a resource, in its declaration or in a reference.
	beforeName = regexp.MustCompile(`penstock_\w+(" "|\.)`)
)

func addressOf(c cases.Case) string { return "penstock_" + c.Name + "." + c.Name + "_x" }

// add gives a configuration its own copies of the base resources that it needs, and prefixes all resource names with the kind.
func (s *stage) add(c cases.Case, config string, action plancheck.ResourceActionType) {
	for _, block := range slices.Backward(resourceBlock.FindAllStringSubmatch(cases.Base, -1)) {
		if strings.Contains(config, block[1]+"."+block[2]+".") {
			config = block[0] + "\n" + config
		}
	}
	config = beforeName.ReplaceAllString(cases.With(config, strings.ReplaceAll(c.Name, "_", "-")), "${0}"+c.Name+"_")
	s.resources += config + "\n"
	for _, block := range resourceBlock.FindAllStringSubmatch(config, -1) {
		if block[1]+"."+block[2] == addressOf(c) {
			s.imports += fmt.Sprintf("resource %q \"imported\" %s\nimport {\n to = %[1]s.imported\n id = %[3]s.id\n}\n", block[1], block[3], addressOf(c))
		}
	}
	s.actions = append(s.actions, plancheck.ExpectResourceAction(addressOf(c), action))
	s.importChecks = append(s.importChecks, importMatchesState{c})
}

// applyStep applies the stage. The test library then requires empty plans, with and without a refresh.
func (s *stage) applyStep(f fixture) resource.TestStep {
	return resource.TestStep{Config: f.with("%s", s.resources), ConfigPlanChecks: resource.ConfigPlanChecks{PreApply: s.actions}}
}

// importStep plans an import of each object to a second address.
func (s *stage) importStep(f fixture) resource.TestStep {
	return resource.TestStep{
		Config: f.with("%s", s.resources+s.imports), PlanOnly: true,
		ConfigPlanChecks: resource.ConfigPlanChecks{PostApplyPreRefresh: s.importChecks},
	}
}

// importMatchesState compares the imported values of an object with those that the apply stored.
type importMatchesState struct{ cases.Case }

func (c importMatchesState) CheckPlan(_ context.Context, req plancheck.CheckPlanRequest, resp *plancheck.CheckPlanResponse) {
	var applied, imported map[string]any
	for _, each := range req.Plan.ResourceChanges {
		switch each.Address {
		case addressOf(c.Case):
			applied, _ = each.Change.Before.(map[string]any)
		case "penstock_" + c.Name + ".imported":
			imported, _ = each.Change.Before.(map[string]any)
		}
	}
	for _, name := range c.Ignore {
		delete(applied, name)
		delete(imported, name)
	}
	if imported == nil {
		resp.Error = fmt.Errorf("the plan imports no %s", c.Name)
	} else if diff := cmp.Diff(applied, imported); diff != "" {
		resp.Error = fmt.Errorf("the imported %s differs (-applied +imported):\n%s", c.Name, diff)
	}
}
