package acceptance

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/cases"
)

// mustSay runs a command and looks for texts in its output, whatever Terraform's line breaks.
func (f *folder) mustSay(args []string, wanted ...string) {
	f.t.Helper()
	out := strings.Join(strings.Fields(f.mustRun(append(args, "-no-color")...)), " ")
	for _, want := range wanted {
		if !strings.Contains(out, want) {
			f.t.Errorf("terraform %s does not say %q:\n%s", args[0], want, out)
		}
	}
}

func TestAccPlanSaysWhatAnEditRemoves(t *testing.T) {
	t.Parallel()
	f, client, account, with := begin(t, bucketAndStream("history = 5", `subjects = ["s.>"]`))
	c := cliOf(t, client, account)
	c.run("pub", "s.1", "one", "--count", "50", "--jetstream")
	for range 4 {
		c.run("kv", "put", "B", "k", "v")
	}
	// Deleting the history line is such an edit too.
	f.write(with(bucketAndStream("", "subjects = [\"s.>\"]\nmax_msgs = 2")))
	f.mustSay([]string{"plan"}, `removes data from penstock_stream "S"`, "48 messages", `removes data from penstock_kv_bucket "B"`, "3 messages")
	f.write(with(bucketAndStream("history = 4", "subjects = [\"s.>\"]\nmax_msgs = 50")))
	if out := f.mustRun("plan", "-no-color"); strings.Contains(out, "removes data") {
		t.Errorf("a warning where nothing is removed:\n%s", out)
	}
}

// The dry run sees the limits as they are, not as the same plan will leave them.
func TestAccLimitRaisedByTheSamePlan(t *testing.T) {
	t.Parallel()
	config := func(size string) string {
		return strings.ReplaceAll(`
resource "penstock_account" "x" {
  project = penstock_project.p.id
  name    = "x"
  limits  = { jetstream = { storage = "SIZE" } }
}
resource "penstock_stream" "s" {
  account   = penstock_account.x.id
  name      = "S"
  max_bytes = "SIZE"

  num_replicas = 1
}`, "SIZE", size)
	}
	f, _, _, with := begin(t, config("1MiB"))
	f.mustUpdate(with(config("2MiB")), 2)
}

func TestAccReplacedUserGetsANewCredential(t *testing.T) {
	t.Parallel()
	_, suffix := stack(t)
	f := workIn(t, cases.With(cases.Base, suffix)+fmt.Sprintf(`resource "penstock_credential" "c" {
  user       = penstock_user.u.id
  public_key = %q
}`, cases.UserKey))
	f.destroyLater()
	f.mustRun("apply", "-auto-approve", "-no-color")
	f.mustSay([]string{"apply", "-auto-approve", "-replace=penstock_user.u"}, "2 added, 0 changed, 2 destroyed")
	f.mustHaveNoChanges()
}

const named = `
resource "penstock_stream" "s" {
  account  = penstock_account.a.id
  name     = "Aufträge"
  subjects = ["a.>"]
}
resource "penstock_consumer" "c" {
  for_each = toset(["a:b+c", "100%", "x?y#z;"])
  account  = penstock_account.a.id
  stream   = penstock_stream.s.name
  name     = each.key
  MORE
}
data "penstock_consumer" "c" {
  account = penstock_account.a.id
  stream  = penstock_stream.s.name
  name    = penstock_consumer.c["a:b+c"].name
}
data "penstock_consumers" "all" {
  account    = penstock_account.a.id
  stream     = penstock_stream.s.name
  depends_on = [penstock_consumer.c]
}
output "names" { value = join(" ", concat([data.penstock_consumer.c.name], sort(data.penstock_consumers.all.consumers[*].name))) }
`

func TestAccNamesThatClientsCanMake(t *testing.T) {
	t.Parallel()
	f, _, account, with := begin(t, strings.ReplaceAll(named, "MORE", ""))
	if got, want := f.output("names"), "a:b+c 100% a:b+c x?y#z;"; got != want {
		t.Errorf("the data sources give %q, want %q", got, want)
	}
	f.mustUpdate(with(strings.ReplaceAll(named, "MORE", "max_deliver = 3")), 3)
	f.mustRun("state", "rm", "penstock_stream.s", `penstock_consumer.c["a:b+c"]`, `penstock_consumer.c["100%"]`)
	f.write(with(strings.ReplaceAll(named, "MORE", "max_deliver = 3")) + strings.ReplaceAll(`
import {
  to = penstock_stream.s
  id = "ACCOUNT/Aufträge"
}
import {
  for_each = toset(["a:b+c", "100%"])
  to       = penstock_consumer.c[each.key]
  id       = "ACCOUNT/Auftr%C3%A4ge/${each.key}"
}`, "ACCOUNT", account))
	f.mustSay([]string{"apply", "-auto-approve"}, "3 imported, 0 added, 0 changed, 0 destroyed")
}

func TestAccNewerQueryListsNamesThatClientsCanMake(t *testing.T) {
	t.Parallel()
	f, _, account, _ := begin(t, strings.ReplaceAll(named, "MORE", ""))
	must(t, os.WriteFile(filepath.Join(f.path, "all.tfquery.hcl"), fmt.Appendf(nil, `list "penstock_consumer" "all" {
  provider = penstock
  config {
    account = %q
    stream  = "Aufträge"
  }
}`, account), 0o600))
	f.mustSay([]string{"query"}, "a:b+c", "100%", "x?y#z;")
}

func replicated(project, stream string) string {
	return `
resource "penstock_project" "r" {
  name = "replicas-SUFFIX"
  ` + project + `
}
resource "penstock_account" "r" {
  project = penstock_project.r.id
  name    = "r"
}
resource "penstock_stream" "plain" {
  account = penstock_account.r.id
  name    = "plain"
}
resource "penstock_stream" "single" {
  account  = penstock_account.r.id
  name     = "single"
  metadata = { team = "red" }
  ` + stream + `
}
data "penstock_project" "r" { id = penstock_project.r.id }
`
}

func TestAccThreeNodesMinReplicas(t *testing.T) {
	t.Parallel()
	f, _, _, with := begin(t, replicated("", "num_replicas = 1"))
	mustHave := func(want string) {
		t.Helper()
		f.mustRun("apply", "-refresh-only", "-auto-approve", "-no-color")
		all := f.resources()
		value := func(address, name string) any { return all[address][name] }
		got := fmt.Sprint(value("data.penstock_project.r", "min_replicas"), value("penstock_stream.plain", "num_replicas"), value("penstock_stream.single", "num_replicas"))
		if got != want {
			t.Errorf("min_replicas and the replicas of the two streams are %s, want %s", got, want)
		}
	}
	f.mustHaveNoChanges()
	f.mustUpdate(with(replicated("", "num_replicas = 1\nmax_msgs = 5")), 1)
	mustHave("3 3 1")
	f.mustUpdate(with(replicated("", "max_msgs = 5")), 1)
	mustHave("3 3 3")
	f.mustUpdate(with(replicated("min_replicas = 1", "max_msgs = 5")), 1)
	mustHave("1 3 3")
	f.mustUpdate(with(replicated("", "max_msgs = 5")), 1)
	mustHave("3 3 3")
}
