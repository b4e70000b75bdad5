package catalog_test

import (
	"strings"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/catalog"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

func TestPlanWarnsOfBindingsThatAreNotEnforced(t *testing.T) {
	for state, warns := range map[string]bool{"failed": true, "conflict": true, "pending": true, "synced": false} {
		values := kind.Read(catalog.SchemaBindings.Attrs, map[string]any{"stream": "ORDERS", "state": state, "reason": "No memory."}, nil)
		step := &engine.PlanStep{State: values, Plan: values}
		if err := catalog.SchemaBindings.Plan(t.Context(), &engine.Env{}, step); err != nil {
			t.Fatal(err)
		}
		if strings.Contains(strings.Join(step.Warnings, ""), "No memory.") != warns || step.Plan["state"] != state {
			t.Errorf("%s: warnings %v, planned state %v", state, step.Warnings, step.Plan["state"])
		}
	}
}
