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

func TestAConsumerIsCreatedAgainOnlyIfItsStreamGoes(t *testing.T) {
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
		{Config: f.with(streams, 1), Taint: stream, ConfigPlanChecks: resource.ConfigPlanChecks{PreApply: consumer(plancheck.ResourceActionUpdate)}},
	}})
	if calls := f.Calls("DELETE", "/consumers/c"); len(calls) != 1 {
		t.Errorf("the consumer was deleted %d times, want only by the final destroy", len(calls))
	}
}

func TestChildrenStayInTheStateIfTheirParentsReplacementFails(t *testing.T) {
	f := serve(t)
	config := f.with(accountBase+`
resource "penstock_kv_bucket" "b" {
  account            = penstock_account.a.id
  name               = "b"
  force_destroy      = true
  delete_permanently = true
}
resource "penstock_kv_entry" "e" {
  account = penstock_account.a.id
  bucket  = penstock_kv_bucket.b.name
  key     = "k"
  value   = "v"
}
resource "penstock_stream" "s" {
  account            = penstock_account.a.id
  name               = "S"
  force_destroy      = true
  delete_permanently = true
}
resource "penstock_consumer" "c" {
  account = penstock_account.a.id
  stream  = penstock_stream.s.name
  name    = "c"
}
%s`, "")
	refuse := func() {
		f.Inject(contract.Fault{Method: "DELETE", Times: 2, Status: 403, Code: "forbidden"})
	}
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: config},
		{PreConfig: refuse, Taint: []string{"penstock_stream.s", "penstock_kv_bucket.b"}, Config: config, ExpectError: regexp.MustCompile(`Cannot delete`)},
		{PreConfig: f.Mend, RefreshState: true, ExpectNonEmptyPlan: true, Check: resource.ComposeTestCheckFunc(
			resource.TestCheckResourceAttr("penstock_consumer.c", "name", "c"),
			resource.TestCheckResourceAttr("penstock_kv_entry.e", "value", "v"))},
		{Config: config},
	}})
	if made, written := len(f.Calls("POST", "/consumers")), len(f.Calls("PUT", "/entries/k")); made != 2 || written != 2 {
		t.Errorf("made the consumer %d times and the entry %d times, want 2 each", made, written)
	}
}

func TestAChildThatIsPlannedAfterItsParentAndKeepsItsAddressStopsThePlan(t *testing.T) {
	const config = accountBase + `
resource "terraform_data" "trigger" {
  input = %[1]d
}
resource "penstock_service_account" "s" {
  count = %[2]d
  name  = "deploy"
  lifecycle { replace_triggered_by = [terraform_data.trigger] }
}
resource "penstock_stream" "s" {
  account                   = penstock_account.a.id
  name                      = %[3]q
  force_destroy             = true
  allow_destructive_replace = true
}
resource "terraform_data" "old" {
  input = [one(penstock_service_account.s[*].id), penstock_stream.s.name]
  lifecycle { ignore_changes = [input] }
}
resource "penstock_role_assignment" "r" {
  principal = terraform_data.old.output[0]
  role      = "viewer"
}
resource "penstock_consumer" "c" {
  account = penstock_account.a.id
  stream  = terraform_data.old.output[1]
  name    = "c"
}
`
	f := serve(t)
	lost := regexp.MustCompile(`would\s+be\s+lost`)
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with(config, 1, 1, "S")},
		{Config: f.with(config, 2, 1, "S"), PlanOnly: true, ExpectError: lost},
		{Config: f.with(config, 1, 0, "S"), PlanOnly: true, ExpectError: lost},
		{Config: f.with(config, 1, 1, "T"), PlanOnly: true, ExpectError: lost},
		{Config: f.with(config, 1, 1, "S"), ConfigPlanChecks: emptyPlan},
	}})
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
		{Config: f.with(config, 2, "penstock_role_assignment.r", `""`), ExpectError: lost},
	}})
}

// renamedParent takes the parent's version, its lifecycle and the child's principal. terraform_data.id acts as a literal.
const renamedParent = `
resource "terraform_data" "trigger" {
  input = %[1]d
}
resource "penstock_service_account" "s" {
  name = "deploy-%[1]d"
  lifecycle {
    %[2]s
  }
}
resource "terraform_data" "id" {
  input = penstock_service_account.s.id
  lifecycle { ignore_changes = [input] }
}
resource "penstock_role_assignment" "r" {
  principal = %[3]s
  role      = "viewer"
}
`

func TestARenamedParentIsNotReplacedUnderAChildThatKeepsItsID(t *testing.T) {
	const literal, reference = "terraform_data.id.output", "penstock_service_account.s.id"
	const createFirst, trigger = "create_before_destroy = true\n", "replace_triggered_by = [terraform_data.trigger]"
	parent := []string{"penstock_service_account.s"}
	for name, c := range map[string]struct {
		lifecycle string
		taint     []string
	}{
		"triggered, created first": {createFirst + trigger, nil},
		"tainted, created first":   {createFirst, parent},
		"tainted":                  {"", parent},
	} {
		t.Run(name, func(t *testing.T) {
			f := serve(t)
			kept := func() {
				if len(f.Calls("DELETE", "/service-accounts/")) > 0 {
					t.Error("the old parent was deleted")
				}
			}
			providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
				{Config: f.with(renamedParent, 1, c.lifecycle, literal)},
				{Config: f.with(renamedParent, 2, c.lifecycle, literal), Taint: c.taint, ExpectError: regexp.MustCompile(`would\s+be\s+lost`)},
				{PreConfig: kept, Config: f.with(renamedParent, 2, c.lifecycle, literal), ExpectError: regexp.MustCompile(`would\s+be\s+lost`)},
				{PreConfig: kept, Config: f.with(renamedParent, 2, c.lifecycle, reference)},
			}})
		})
	}
}

func TestChildrenFollowParentsThatAreCreatedFirst(t *testing.T) {
	const config = `
resource "penstock_service_account" "s" {
  count = 2
  name  = ["deploy-%d", "other"][count.index]
  lifecycle { create_before_destroy = true }
}
resource "penstock_role_assignment" "r" {
  count     = 2
  principal = penstock_service_account.s[count.index].id
  role      = "viewer"
}
resource "penstock_api_token" "t" {
  service_account = penstock_service_account.s[0].id
  name            = "ci"
  scopes          = ["*"]
  lifecycle { create_before_destroy = true }
}
`
	f := serve(t)
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with(config, 1)},
		{Config: f.with(config, 2), Taint: []string{"penstock_service_account.s[0]"}},
	}})
}

func TestATaintedStreamWithDataIsDestroyedButNotReplaced(t *testing.T) {
	f := serve(t)
	config := f.with(stream+`
resource "penstock_consumer" "c" {
  account = penstock_account.a.id
  stream  = penstock_stream.s.name
  name    = "c"
}
`, "force_destroy = true")
	fill := func() { f.Body(f.Find("/streams", "ORDERS"))["state"].(map[string]any)["messages"] = "7" }
	deletes := func(want int) {
		if calls := f.Calls("DELETE", "/streams/ORDERS"); len(calls) != want {
			t.Errorf("got %d deletes of the stream and its consumer, want %d", len(calls), want)
		}
	}
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: config},
		{PreConfig: fill, Taint: []string{"penstock_stream.s"}, Config: config, ExpectError: regexp.MustCompile(`replace_deleted\s+=\s+true`)},
		{PreConfig: func() { deletes(0) }, Config: config, Destroy: true},
	}})
	deletes(2)
}

func TestTaintedParentsOfChildrenThatCannotFollowAreDestroyed(t *testing.T) {
	config := serve(t).with(base)
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: config},
		{Taint: []string{"penstock_project.p", "penstock_signing_key_group.g"}, Config: config, Destroy: true},
	}})
}

func TestAChildThatKeepsATaintedParentsIDStopsTheReplacement(t *testing.T) {
	const config = base + `
resource "penstock_account" "b" {
  project = penstock_project.p.id
  name    = "other"
}
resource "penstock_export" "e" {
  account = penstock_account.b.id
  name    = "events"
  type    = "stream"
  subject = "events.>"
}
resource "penstock_share" "parent" {
  export         = penstock_export.e.id
  target_account = penstock_account.a.id
  depends_on     = [%[1]s]
}
resource "penstock_user" "parent" {
  name              = "parent"
  signing_key_group = penstock_signing_key_group.g.id
  depends_on        = [%[1]s]
}
resource "terraform_data" "ids" {
  input = [%[2]s]
  lifecycle { ignore_changes = [input] }
}
resource "penstock_credential" "c" {
  user           = terraform_data.ids.output[0]
  store_in_state = true
}
resource "penstock_import" "i" {
  account = penstock_account.a.id
  name    = "events"
  type    = "stream"
  share   = terraform_data.ids.output[1]
}
`
	f := serve(t)
	parentsFirst := f.with(config, "", "penstock_user.parent.id, penstock_share.parent.id")
	childrenFirst := f.with(config, "penstock_credential.c, penstock_import.i", `"", ""`)
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: parentsFirst},
		{Config: childrenFirst},
		{Taint: []string{"penstock_user.parent", "penstock_share.parent"}, Config: childrenFirst,
			ExpectError: regexp.MustCompile(`(?s)(would\s+be\s+lost.*){2}`)},
	}})
}

func TestAChildCreatedBeforeItsOldParentGoesStopsTheDelete(t *testing.T) {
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
	if said[0].Severity != tfprotov6.DiagnosticSeverityError || !strings.Contains(said[0].Detail, `penstock_consumer "c" would be lost`) {
		t.Error(said[0].Detail)
	}
}
