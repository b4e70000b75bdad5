package provider_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-go/tftypes"
	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"

	"github.com/penstock/terraform-provider-penstock/internal/catalog"
	"github.com/penstock/terraform-provider-penstock/internal/contract"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
	"github.com/penstock/terraform-provider-penstock/internal/providertest"
)

func TestAConsumerIsReplacedOnlyIfItsStreamGoes(t *testing.T) {
	f := serve(t)
	const streams = accountBase + `
resource "penstock_stream" "s" {
  count              = %d
  account            = penstock_account.a.id
  name               = "S"
  force_destroy      = true
  delete_permanently = true
}
resource "penstock_consumer" "c" {
  account = penstock_account.a.id
  stream  = penstock_stream.s[0].name
  name    = "c"
}
`
	consumer := func(action plancheck.ResourceActionType) []plancheck.PlanCheck {
		return []plancheck.PlanCheck{plancheck.ExpectResourceAction("penstock_consumer.c", action)}
	}
	stream := []string{"penstock_stream.s[0]"}
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with(streams, 1)},
		// A second resource with the stream's name is a mistake, not a replacement.
		{Config: f.with(streams, 2), PlanOnly: true, ExpectNonEmptyPlan: true,
			ConfigPlanChecks: resource.ConfigPlanChecks{PostApplyPostRefresh: consumer(plancheck.ResourceActionNoop)}},
		{Config: f.with(streams, 1), Taint: stream, ConfigPlanChecks: resource.ConfigPlanChecks{PreApply: consumer(plancheck.ResourceActionReplace)}},
	}})
	if calls := f.Calls("DELETE", "/consumers/c"); len(calls) != 1 {
		t.Errorf("the consumer was deleted %d times, want only by the final destroy", len(calls))
	}
}

func TestAChildThatKeepsItsParentsIDStopsTheReplacement(t *testing.T) {
	f := serve(t)
	// The id passes through terraform_data, which then holds it as a literal would.
	const config = accountBase + `
resource "terraform_data" "trigger" {
  input = %d
}
resource "penstock_service_account" "s" {
  name       = "deploy"
  depends_on = [%s]
  lifecycle { replace_triggered_by = [terraform_data.trigger] }
}
resource "terraform_data" "id" {
  input = %s
  lifecycle { ignore_changes = [input] }
}
resource "penstock_role_assignment" "r" {
  principal = terraform_data.id.output
  role      = "viewer"
}
`
	const parent = "penstock_service_account.s.id"
	lost := regexp.MustCompile(`penstock_role_assignment\s+ra_\w+\s+would\s+be\s+lost`)
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with(config, 1, "", parent)},
		{Config: f.with(config, 2, "", parent), PlanOnly: true, ExpectError: lost},
		{Config: f.with(config, 2, "penstock_role_assignment.r", `""`), PlanOnly: true, ExpectError: lost},
		{Config: f.with(config, 1, "", parent), PlanOnly: true},
	}})
}

func TestAChildCreatedBeforeItsOldParentGoesIsNamed(t *testing.T) {
	server := configured(t, serve(t))
	schemas, err := providerSchemas()
	if err != nil {
		t.Fatal(err)
	}
	apply := func(name string, values kind.Values, destroy bool) (kind.Values, []*tfprotov6.Diagnostic) {
		of := schemas.ResourceSchemas[name].ValueType()
		null, _ := tfprotov6.NewDynamicValue(of, tftypes.NewValue(of, nil))
		from, to := &null, wire(t, of, values)
		if destroy {
			from, to = to, from
		}
		answer, err := server.ApplyResourceChange(t.Context(), &tfprotov6.ApplyResourceChangeRequest{TypeName: name, PriorState: from, PlannedState: to, Config: to})
		if err != nil {
			t.Fatal(err)
		}
		raw, _ := answer.NewState.Unmarshal(of)
		state, _ := kind.ValuesFrom(raw)
		return state, answer.Diagnostics
	}
	project, _ := apply("penstock_project", kind.Values{"id": kind.Unknown, "organization": contract.OrganizationID, "name": "p"}, false)
	account, _ := apply("penstock_account", kind.Values{"id": kind.Unknown, "project": project["id"], "name": "a"}, false)
	planned := kind.Values{}
	for _, a := range catalog.Stream.Attrs {
		if a.Mode == kind.Follow && !a.Local {
			planned[a.Name] = kind.Unknown
		}
	}
	planned["account"], planned["name"], planned["force_destroy"] = account["id"], "S", true
	stream, _ := apply("penstock_stream", planned, false)
	apply("penstock_consumer", kind.Values{"account": account["id"], "stream": "S", "name": "c"}, false)
	_, said := apply("penstock_stream", stream, true)
	if len(said) != 1 {
		t.Fatalf("got %d diagnostics", len(said))
	}
	if !strings.Contains(said[0].Detail, `penstock_consumer "c" did not wait`) {
		t.Error(said[0].Detail)
	}
}
