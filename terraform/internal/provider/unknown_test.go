package provider_test

import (
	"fmt"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"

	"github.com/penstock/terraform-provider-penstock/internal/catalog"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
	"github.com/penstock/terraform-provider-penstock/internal/providertest"
)

// An unknown value forces a replacement exactly where a changed one does. Where a changed one is refused, the apply decides.
func TestEveryUnknownAttributeHasItsAction(t *testing.T) {
	server := configured(t, serve(t))
	for _, k := range catalog.All() {
		for _, a := range k.Attrs {
			action := expected[k.Name+"."+a.Name]
			if action != "replace" && action != "error" {
				continue
			}
			t.Run(k.Name+"."+a.Name, func(t *testing.T) {
				from, _ := samples(a)
				want := map[string]string{"replace": "replace", "error": "update"}[action]
				if got := planned(t, server, k, a, from, kind.Unknown); got != want {
					t.Errorf("%s, want %s", got, want)
				}
				if allowing, ok := allowingReplacement(k); ok {
					if got := planned(t, server, allowing, a, from, kind.Unknown); got != "replace" {
						t.Errorf("with a replacement allowed: %s, want replace", got)
					}
				}
			})
		}
	}
}

// allowingReplacement describes a kind so that planned writes the attribute which allows a replacement into the configuration.
func allowingReplacement(k *engine.Kind) (*engine.Kind, bool) {
	allowing, found := *k, false
	allowing.Attrs = nil
	for _, a := range k.Attrs {
		if value, ok := map[string]any{"allow_destructive_replace": true, "on_immutable_change": "recreate"}[a.Name]; ok {
			a.Mode, a.Default, found = kind.Required, value, true
		}
		if a.Name == "force_destroy" {
			a.Default = true
		}
		allowing.Attrs = append(allowing.Attrs, a)
	}
	return &allowing, found
}

var credential = base + `
resource "penstock_credential" "c" {
  user       = penstock_user.u.id
  public_key = "` + userKey + `"
  %s
}
`

func TestReplacedUserGetsANewCredential(t *testing.T) {
	f := serve(t)
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with(credential, "")},
		{
			Taint: []string{"penstock_user.u"}, Config: f.with(credential, ""),
			ConfigPlanChecks: expectAction("penstock_credential.c", plancheck.ResourceActionReplace),
			Check:            resource.TestCheckResourceAttrPair("penstock_credential.c", "user", "penstock_user.u", "id"),
		},
	}})
}

func TestNullAndEmptyMeanTheSame(t *testing.T) {
	f := serve(t)
	config := func(keepers, metadata string) string {
		return f.with(credential, keepers) + fmt.Sprintf(`resource "penstock_stream" "s" {
  account   = penstock_account.a.id
  name      = "S"
  metadata  = %s
}`, metadata)
	}
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: config("keepers = {}\ntimeouts = {}", `{ a = "1", b = null }`)},
		{Config: config("", `{ a = null, b = "2" }`), Check: f.onServer("/streams", "S", `{"_nats.ver":"2.15.4","b":"2"}`, "metadata")},
	}})
	if rotations := len(f.Calls("POST", "/actions/rotate")); rotations != 0 {
		t.Errorf("the credential was rotated %d times", rotations)
	}
}
