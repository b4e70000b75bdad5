package acceptance

import (
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"

	"github.com/penstock/terraform-provider-penstock/internal/cases"
	"github.com/penstock/terraform-provider-penstock/internal/providertest"
)

// The broker's defaults for mirrors, sources, schedules and priority groups cause no drift, and a mirror is promoted in place.
func TestAccMirrorsAndPromotion(t *testing.T) {
	t.Parallel()
	_, suffix := stack(t)
	const mirror = "penstock_stream.x"
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: cases.With(cases.Copying(cases.Mirrored), suffix), ConfigPlanChecks: planned(mirror, plancheck.ResourceActionCreate)},
		{ResourceName: mirror, ImportState: true, ImportStateVerify: true},
		{
			Config:           cases.With(cases.Copying(""), suffix),
			ConfigPlanChecks: planned(mirror, plancheck.ResourceActionUpdate),
			Check:            resource.ComposeTestCheckFunc(resource.TestCheckNoResourceAttr(mirror, "mirror.name"), resource.TestCheckResourceAttr(mirror, "subjects.0", "COPY")),
		},
	}})
}
