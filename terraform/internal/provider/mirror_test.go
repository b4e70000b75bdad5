package provider_test

import (
	"errors"
	"regexp"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"

	"github.com/penstock/terraform-provider-penstock/internal/cases"
	"github.com/penstock/terraform-provider-penstock/internal/catalog"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
	"github.com/penstock/terraform-provider-penstock/internal/providertest"
)

func TestMirrorIsPromotedInPlaceAndNotChanged(t *testing.T) {
	f := serve(t)
	config := func(lines string) string { return f.with("%s", cases.With(cases.Copying(lines), "x")) }
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: config(cases.Mirrored), Check: f.onServer("streams", "COPY", `"$JS.SHARE.x.API"`, "mirror", "external", "api")},
		{Config: config(`mirror = { name = "OTHER" }`), PlanOnly: true, ExpectError: regexp.MustCompile(`promote`)},
		{
			Config: config(`subjects = ["orders.>"]`),
			ConfigPlanChecks: resource.ConfigPlanChecks{
				PreApply: []plancheck.PlanCheck{plancheck.ExpectResourceAction("penstock_stream.x", plancheck.ResourceActionUpdate)},
			},
			Check: f.onServer("streams", "COPY", "null", "mirror"),
		},
	}})
}

func TestImportedMirrorIsPromotedOnlyByItsOwnSubjects(t *testing.T) {
	for promoted, subjects := range map[bool][]any{true: {"orders.>"}, false: {}} {
		mirror := kind.Values{"name": "ORDERS"}
		step := &engine.PlanStep{Kind: catalog.Stream, Config: kind.Values{"subjects": subjects},
			State: kind.Values{"mirror": mirror}, Plan: kind.Values{"mirror": mirror, "subjects": subjects}}
		if err := catalog.Stream.Plan(t.Context(), &engine.Env{Problem: errors.New("no client")}, step); err != nil {
			t.Fatal(err)
		}
		if (step.Plan["mirror"] == nil) != promoted || (len(step.Warnings) == 1) != promoted {
			t.Errorf("subjects %v: mirror %v, warnings %v", subjects, step.Plan["mirror"], step.Warnings)
		}
	}
}
