package provider_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"
	"github.com/hashicorp/terraform-plugin-testing/terraform"

	"github.com/penstock/terraform-provider-penstock/internal/catalog"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
	"github.com/penstock/terraform-provider-penstock/internal/providertest"
)

// configuredBefore is the private state of an object whose last applied configuration set an attribute with all its members.
func configuredBefore(t *testing.T, a kind.Attr, value any) []byte {
	t.Helper()
	paths := ""
	for _, path := range kind.Configured([]kind.Attr{a}, kind.Values{a.Name: value}) {
		paths += path + " "
	}
	private, err := json.Marshal(map[string][]byte{"configured": fmt.Appendf(nil, "%q", paths)})
	if err != nil {
		t.Fatal(err)
	}
	return private
}

// Every optional attribute of every kind is deleted alone. It is taken back if it can change in place and was configured before.
func TestEveryDeletedLineIsTakenBack(t *testing.T) {
	server := configured(t, serve(t))
	// The first needs the real object (see TestInactiveThresholdStays); the second is the key of a credential, which only a rotation changes;
	// the others cannot be emptied.
	elsewhere := []string{"consumer.inactive_threshold", "credential.public_key", "billing_profile.currency", "connector.kafka"}
	for _, k := range catalog.All() {
		for _, a := range k.Attrs {
			name := k.Name + "." + a.Name
			if a.Mode != kind.Follow || a.Local || a.Name == "deletion_protection" || slices.Contains(elsewhere, name) {
				continue
			}
			t.Run(name, func(t *testing.T) {
				other, value := samples(a)
				if value == a.Unset {
					value = other
				}
				want := "update"
				// An account keeps its home region when the line is deleted, and managed fields stay managed.
				if (expected[name] != "" && a.Name != "mirror") || name == "account.home_region" || a.Name == "managed_fields" {
					want = "nothing"
				}
				if got := planned(t, server, k, a, value, nil); got != "nothing" {
					t.Errorf("never configured: %s, want nothing", got)
				}
				if name == "import.subject" {
					// Its default is read from the share; the acceptance tests have one.
					return
				}
				if got := plannedAfter(t, server, k, a, value, nil, configuredBefore(t, a, value)); got != want {
					t.Errorf("deleted: %s, want %s", got, want)
				}
			})
		}
	}
}

// onServer compares a field of the server's object, written as JSON.
func (f fixture) onServer(collection, name, want string, path ...string) resource.TestCheckFunc {
	return func(*terraform.State) error {
		var value any = f.Body(f.Find(collection, name))
		for _, field := range path {
			object, _ := value.(map[string]any)
			value = object[field]
		}
		if got, _ := json.Marshal(value); string(got) != want {
			return fmt.Errorf("%v of %s is %s, want %s", path, name, got, want)
		}
		return nil
	}
}

const scoped = accountBase + `
resource "penstock_signing_key_group" "x" {
  account = penstock_account.a.id
  name    = "scoped"
  %s
}
`

func TestDeletedPermissionIsRevoked(t *testing.T) {
	f := serve(t)
	has := func(want string, path ...string) resource.TestCheckFunc {
		return f.onServer("/signing-key-groups", "scoped", want, append([]string{"template"}, path...)...)
	}
	byHand := func() {
		f.Change(f.Find("/signing-key-groups", "scoped"), map[string]any{"template": map[string]any{"subscriptions": 7}})
	}
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with(scoped, `scope = { publish = { allow = ["a"] }, responses = { max = 1, ttl = "1m" }, bearer = true }`)},
		{
			PreConfig: byHand,
			Config:    f.with(scoped, `scope = { publish = { allow = ["a"] } }`),
			Check:     resource.ComposeTestCheckFunc(has("null", "responses"), has("false", "bearer"), has(`["a"]`, "publish", "allow"), has("7", "subscriptions")),
		},
		{Config: f.with(scoped, ""), Check: resource.ComposeTestCheckFunc(has("[]", "publish", "allow"), has("7", "subscriptions"))},
	}})
}

func TestRateLimitsAreSetAndTakenBack(t *testing.T) {
	f := serve(t)
	const limited = base + `
resource "penstock_account" "x" {
  project = penstock_project.p.id
  name    = "limited"
  %[1]s
}
resource "penstock_user" "x" {
  signing_key_group = penstock_signing_key_group.g.id
  name              = "limited"
  %[1]s
}
`
	has := func(messages, bytes int) resource.TestCheckFunc {
		want := fmt.Sprintf(`{"api_calls":-1,"bytes":%d,"connects":-1,"messages":%d}`, bytes, messages)
		return resource.ComposeTestCheckFunc(f.onServer("/accounts", "limited", want, "rate_limits"), f.onServer("/users", "limited", want, "rate_limits"))
	}
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with(limited, `rate_limits = { messages = 100, bytes = "1KiB" }`), Check: has(100, 1024)},
		{Config: f.with(limited, `rate_limits = { messages = 100 }`), Check: has(100, -1)},
		{Config: f.with(limited, ""), Check: has(-1, -1)},
	}})
}

func TestSettingFollowsTheServerAgainOnceTakenBack(t *testing.T) {
	f := serve(t)
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with(stream, "max_age = \"7d\"\ndeletion_protection = true\nnum_replicas = 3")},
		{Config: f.with(stream, "lifecycle { ignore_changes = all }"), ConfigPlanChecks: emptyPlan},
		{Config: f.with(stream, "lifecycle { ignore_changes = [max_age, deletion_protection, num_replicas] }"), ConfigPlanChecks: emptyPlan},
		{Config: f.with(stream, ""), Check: resource.ComposeTestCheckFunc(f.onServer("/streams", "ORDERS", `"0s"`, "max_age"),
			f.onServer("/streams", "ORDERS", "false", "deletion_protection"), f.onServer("/streams", "ORDERS", "1", "num_replicas"))},
		{
			PreConfig: func() { f.Change(f.Find("/streams", "ORDERS"), map[string]any{"max_age": "1h"}) },
			Config:    f.with(stream, ""), ConfigPlanChecks: emptyPlan,
		},
	}})
}

const consumer = accountBase + `
resource "penstock_stream" "s" {
  account = penstock_account.a.id
  name    = "S"
}
resource "penstock_consumer" "c" {
  account = penstock_account.a.id
  stream  = penstock_stream.s.name
  name    = "c"
  %s
}
`

func TestInactiveThresholdStays(t *testing.T) {
	f := serve(t)
	durable := func(name any) func() {
		return func() { f.Body(f.Find("/consumers", "c"))["durable_name"] = name }
	}
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with(consumer, `inactive_threshold = "1h"`)},
		{PreConfig: durable(nil), Config: f.with(consumer, ""), ConfigPlanChecks: emptyPlan},
		{PreConfig: durable("c"), Config: f.with(consumer, ""), Check: f.onServer("/consumers", "c", "null", "inactive_threshold")},
	}})
}

func TestFiltersChangeInPlace(t *testing.T) {
	f := serve(t)
	step := func(line, one, many string) resource.TestStep {
		return resource.TestStep{Config: f.with(consumer, line), ConfigPlanChecks: expectAction("penstock_consumer.c", plancheck.ResourceActionUpdate),
			Check: resource.ComposeTestCheckFunc(f.onServer("/consumers", "c", one, "filter_subject"), f.onServer("/consumers", "c", many, "filter_subjects"))}
	}
	providertest.Run(t, resource.TestCase{Steps: []resource.TestStep{
		{Config: f.with(consumer, `filter_subject = "t.a"`)},
		step(`filter_subjects = ["t.a", "t.b"]`, "null", `["t.a","t.b"]`),
		step(`filter_subject = "t.b"`, `"t.b"`, "null"),
		step("", "null", "null"),
	}})
}
