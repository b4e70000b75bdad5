package provider_test

import (
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"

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
}
