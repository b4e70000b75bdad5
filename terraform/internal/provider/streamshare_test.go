package provider_test

import (
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"

	"github.com/penstock/terraform-provider-penstock/internal/providertest"
)

const sharedStream = accountBase + `
resource "penstock_stream" "s" {
  account                   = penstock_account.a.id
  name                      = "S"
  storage                   = %q
  allow_destructive_replace = true
  force_destroy             = true
  delete_permanently        = true
}
resource "penstock_stream_share" "x" {
  account           = penstock_account.a.id
  stream            = penstock_stream.s.name
  target_public_key = "AAHZZFBCKGVVZX2Q5AV4QCH7TIFJ24OKOTU4DPRBTG5Y4RM5WXJCY5SN"
}
`

func TestAReplacedStreamKeepsItsShareInTheSameApply(t *testing.T) {
	f := serve(t)
	accepted := resource.TestCheckResourceAttr("penstock_stream_share.x", "state", "accepted")
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with(sharedStream, "file")},
		{Config: f.with(sharedStream, "memory"), Check: accepted},
		{Config: f.with(sharedStream, "memory"), Taint: []string{"penstock_stream.s"}, Check: accepted},
	}})
	if carried := len(f.Calls("POST", "/actions/carry-over")); carried != 2 {
		t.Errorf("the share was carried over %d times", carried)
	}
}
