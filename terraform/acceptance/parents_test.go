package acceptance

import (
	"strings"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/cases"
)

const moreChildren = `
resource "penstock_import" "shared" {
  account = penstock_account.b.id
  name    = "events"
  share   = penstock_share.s.id
  type    = "stream"
}
resource "penstock_consumer" "of_bucket" {
  for_each = { k = penstock_kv_bucket.k, o = penstock_object_bucket.o }
  account  = penstock_account.a.id
  stream   = each.value.stream_name
  name     = "watcher"
}
`

func replacing(command string, addresses ...string) []string {
	args := strings.Fields(command)
	for _, address := range addresses {
		args = append(args, "-replace=penstock_"+address)
	}
	return args
}

func (f *folder) mustRefuse(args []string, wanted ...string) {
	f.t.Helper()
	out, ok := f.run(append(args, "-no-color")...)
	for _, want := range wanted {
		if ok || !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
			f.t.Errorf("terraform %v is not refused with %q:\n%s", args, want, out)
		}
	}
}

func TestAccChildrenComeBackWithTheirParents(t *testing.T) {
	t.Parallel()
	_, suffix := stack(t)
	const apply = "apply -auto-approve"
	host := ownAddress(t)
	config := strings.NewReplacer("KEY", cases.UserKey, "SIGNER", cases.NewAccountKey(), "CURVE", cases.CurveKey, "BROKER", host, "127.0.0.2:9000", host).
		Replace(cases.With(everything+moreChildren, suffix))
	f := workIn(t, config)
	add := func(resource, lines string) {
		config = strings.Replace(config, resource+" {", resource+" {\n"+lines, 1)
		f.write(config)
	}
	f.destroyLater()
	f.mustSay(replacing(apply))

	f.mustSay(replacing("plan -refresh=false", "project.p"), "replaces the `project`")
	f.mustSay(replacing("plan -refresh=false", "signing_key_group.g"), "replaces the `signing_key_group`")
	f.mustRefuse(replacing(apply+" -refresh=false", "kv_bucket.k"), "replace_deleted = true")

	add(`"penstock_stream" "plain"`, "first_seq = 2\nallow_destructive_replace = true\nforce_destroy = true")
	add(`"penstock_kv_bucket" "k"`, "replace_deleted = true")
	add(`"penstock_user" "u"`, "allow_destructive_replace = true")
	f.mustRun("taint", "penstock_kv_bucket.k")
	f.mustSay(replacing(apply, "stream.s", "object_bucket.o", "signing_key_group.g", "user.callout", "export.e", "export.open", "service_account.s"),
		`Consumers: "worker"`, `Keys: "limits/a.b"`)
	f.mustHaveNoChanges()

	f.mustSay(replacing(apply+" -refresh=false", "account.a", "account.b", "account.login"), `KV buckets: "settings"`)
	f.mustHaveNoChanges()
}

const literalChildren = `
resource "penstock_project" "p" {
  name = "literal-SUFFIX"
}
resource "penstock_account" "a" {
  project = penstock_project.p.id
  name    = "orders"
}
resource "penstock_stream" "s" {
  account            = penstock_account.a.id
  name               = "ORDERS"
  force_destroy      = true
  delete_permanently = true
  depends_on         = []
}
resource "penstock_consumer" "c" {
  account = penstock_account.a.id
  stream  = penstock_stream.s.name
  name    = "worker"
}
resource "penstock_service_account" "s" {
  name = "old-SUFFIX"
  lifecycle { create_before_destroy = true }
}
resource "penstock_role_assignment" "r" {
  principal = penstock_service_account.s.id
  role      = "viewer"
}
output "principal" {
  value = penstock_service_account.s.id
}
`

func TestAccAChildThatSpellsOutItsParentStopsTheReplacement(t *testing.T) {
	t.Parallel()
	_, suffix := stack(t)
	const apply = "apply -auto-approve"
	config := strings.ReplaceAll(literalChildren, "SUFFIX", suffix)
	f := workIn(t, config)
	f.destroyLater()
	f.mustSay(replacing(apply))

	// depends_on makes Terraform plan the consumer first.
	f.write(strings.NewReplacer("penstock_stream.s.name", `"ORDERS"`, "[]", "[penstock_consumer.c]").Replace(config))
	f.mustRefuse(replacing(apply, "stream.s"), "/ORDERS/worker would be lost")
	f.write(config)
	f.mustHaveNoChanges()

	config = strings.Replace(config, `"old-`, `"new-`, 1)
	f.write(strings.Replace(config, "penstock_service_account.s.id", f.mustRun("output", "principal"), 1))
	f.mustRefuse(replacing(apply, "service_account.s"), "would be lost")
	f.write(config)
	f.mustSay(replacing(apply))
	f.mustHaveNoChanges()
}
