package acceptance

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/api"
)

// choice is «before|after» in a configuration.
var choice = regexp.MustCompile(`«([^|»]*)\|([^»]*)»`)

func before(config string) string { return choice.ReplaceAllString(config, "$1") }
func after(config string) string  { return choice.ReplaceAllString(config, "$2") }

// in declares a resource of the test's account, named after its label.
func in(kind, name string, lines ...string) string {
	return fmt.Sprintf("resource \"penstock_%s\" %q {\naccount = penstock_account.a.id\nname = %[2]q\n%s\n}\n", kind, name, strings.Join(lines, "\n"))
}

func streamOf(name, subjects string, lines ...string) string {
	return in("stream", name, append(lines, "subjects = ["+subjects+"]", "force_destroy = true", "delete_permanently = true")...)
}

func consumerOf(stream, name string, lines ...string) string {
	return in("consumer", name, append(lines, "stream = penstock_stream."+stream+".name")...)
}

func otherAccount(name string, lines ...string) string {
	return fmt.Sprintf("resource \"penstock_account\" %q {\nproject = penstock_project.p.id\nname = %[1]q\n%s\n}\n", name, strings.Join(lines, "\n"))
}

func inOther(account, resource string) string {
	return strings.Replace(resource, "penstock_account.a.id", "penstock_account."+account+".id", 1)
}

const workQueue = `retention = "workqueue"`

func sharedWith(label, subject string, lines ...string) string {
	return in("export", label, append(lines, `type = "stream"`, `subject = "`+subject+`"`)...)
}

func importOf(label string, lines ...string) string {
	return inOther("b", in("import", label, append(lines, `type = "stream"`, "remote_account = penstock_account.a.id")...))
}

func schemaOf(name string) string {
	return in("schema", name, `type = "JSON"`, `schema = jsonencode({ type = "object", title = "`+name+`" })`)
}

// Each case holds several independent pairs, because a run of Terraform costs more than a pair.
var changedTogether = map[string]string{
	"exports and imports": otherAccount("b") +
		sharedWith("open", "«old|new».open.>", "token_required = false") + importOf("open", "subject = penstock_export.open.subject") +
		sharedWith("loose", "«old|new».loose.>", "token_required = false") + importOf("loose", `subject = "«old|new».loose.>"`) +
		sharedWith("closed", "«old|new».closed.>") + importOf("closed", "subject = penstock_export.closed.subject", "depends_on = [penstock_share.s]") +
		"resource \"penstock_share\" \"s\" {\nexport = penstock_export.closed.id\ntarget_account = penstock_account.b.id\n}\n" +
		sharedWith("giver", "«moved|other»") + sharedWith("taker", "«own|moved»"),

	"consumers of work queues": streamOf("Q", `"q.>"`, workQueue) +
		consumerOf("Q", "giver", `filter_subjects = ["q.a"«, "q.b"|»]`) +
		consumerOf("Q", "taker", `filter_subjects = ["q.c"«|, "q.b"»]`, "depends_on = [penstock_consumer.giver]") +
		consumerOf("Q", "unordered-giver", `filter_subject = "q.«d|e»"`) + consumerOf("Q", "unordered-taker", `filter_subject = "q.«f|d»"`) +
		consumerOf("Q", "left", `filter_subject = "q.«l|r»"`) + consumerOf("Q", "right", `«filter_subject = "q.r"|filter_subjects = ["q.l", "q.m"]»`) +
		"«" + consumerOf("Q", "old", `filter_subject = "q.x"`) + "|" + consumerOf("Q", "new", `filter_subject = "q.x"`) + "»",

	"subjects and sources of streams": streamOf("A", `"own", "«a|b».>"`) + streamOf("B", `"«b|c».>"`) + streamOf("C", `"«c|d».>"`) +
		streamOf("X", `"«x|y».>"`) + streamOf("Y", `"«y|z».*"`, "max_msgs = «10|20»") + streamOf("Z", `"«z|x».1"`) +
		streamOf("UP", `"up"`, `sources = [«{ name = "DOWN" }|»]`) + streamOf("DOWN", `"down"`, `sources = [«|{ name = "UP" }»]`),

	"limits of a stream and its consumers": streamOf("S", `"s"`, "consumer_limits = { max_ack_pending = «100|10» }") +
		consumerOf("S", "down", "max_ack_pending = «100|10»") +
		streamOf("T", `"t"`, "consumer_limits = { max_ack_pending = «10|100» }") + consumerOf("T", "up", "max_ack_pending = «10|100»"),

	"dead letters": streamOf("JOBS", `"jobs.>"«|, "failed.old"»`) + streamOf("FAILED", `"failed.«old|new»"`) +
		consumerOf("JOBS", "worker", `dead_letter_subject = "failed.«old|new»"`, "max_deliver = 3"),

	"names and counts": otherAccount("b", "limits = { jetstream = { streams = «2|1» }, exports = 1 }") +
		inOther("b", streamOf("KEPT", `"kept"`)) + "«" + inOther("b", streamOf("GONE", `"gone"`)) + "|»" +
		"«" + inOther("b", sharedWith("old", "old")) + "|" + inOther("b", sharedWith("new", "new")) + "»" +
		strings.Replace(in("signing_key_group", "one"), `name = "one"`, `name = "«one|two»"`, 1) +
		strings.Replace(in("signing_key_group", "two"), `name = "two"`, `name = "«two|three»"`, 1),
}

func TestAccRelatedChangesApplyInOneRun(t *testing.T) {
	t.Parallel()
	for name, config := range changedTogether {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f, _, _, with := begin(t, before(config))
			f.write(with(after(config)))
			f.mustSay(replacing(applyNow))
			f.mustHaveNoChanges()
		})
	}
}

func TestAccAnAccountShrinksWithItsStream(t *testing.T) {
	t.Parallel()
	config := otherAccount("b", `limits = { jetstream = { storage = "«8|1»MiB" } }`) +
		inOther("b", streamOf("S", `"s"`, `max_bytes = "«4MiB|512KiB»"`, "num_replicas = 1")) + `output "b" { value = penstock_account.b.id }`
	f, client, _, with := begin(t, before(config))
	cliOf(t, client, f.output("b")).run("pub", "s", strings.Repeat("x", 100_000), "--count", "20", "--jetstream", "--quiet")

	// The list of the plan before must not postpone a change that nothing follows.
	f.write(with(after(config)))
	f.mustSay(replacing("plan"), `penstock_account "b" needs another change`)
	f.mustRefuse(replacing(applyNow+" -target=penstock_account.b"), "limit_below_usage")

	f.write(with(after(strings.NewReplacer(`max_bytes = "«4MiB|512KiB»"`, `max_bytes = "4MiB"`+"\ndescription = \"as large\"").Replace(config))))
	f.mustRefuse(replacing(applyNow), "A postponed change failed", "limit_below_usage")

	f.write(with(after(config)))
	f.mustSay(replacing("plan -out=saved"), "removes data")
	f.mustRun("apply", "saved")
	f.mustHaveNoChanges()
}

func TestAccAnObjectInUseStaysInTheState(t *testing.T) {
	t.Parallel()
	objects := schemaOf("first") + `
resource "penstock_notification_channel" "c" {
  name  = "kept-SUFFIX"
  type  = "email"
  email = "ops@example.com"
}
`
	users := streamOf("S", `"s.>"`) + schemaOf("second") + `
resource "penstock_schema_bindings" "b" {
  account  = penstock_account.a.id
  stream   = penstock_stream.S.name
  bindings = [{ filter = "s.>", schema = penstock_schema.«first|second».name }]
}
` + in("alert_rule", "r", "channels = [«penstock_notification_channel.c.id|»]")
	f, _, _, with := begin(t, objects+before(users))
	f.mustRefuse(replacing(applyNow, "notification_channel.c"), "has_dependents", "create_before_destroy")
	f.mustHaveNoChanges()

	f.write(with(after(users)))
	f.mustRefuse(replacing(applyNow), "Cannot delete penstock_notification_channel", "Cannot delete penstock_schema", "stays in the state")
	f.write(with(objects + before(users)))
	f.mustHaveNoChanges()

	for _, config := range []string{objects + after(users), after(users)} {
		f.write(with(config))
		f.mustSay(replacing(applyNow))
	}
	f.mustHaveNoChanges()
}

func TestAccAnInvalidSwapChangesNothing(t *testing.T) {
	t.Parallel()
	config := streamOf("A", `"«a|b»"`) + streamOf("B", `«"b"|"a", "theirs"»`)
	f, client, account, with := begin(t, before(config))
	cliOf(t, client, account).run("stream", "add", "THEIRS", "--subjects", "theirs", "--defaults")
	f.write(with(after(config)))
	f.mustRefuse(replacing(applyNow), "needs another change", "subject_overlap")
	f.write(with(before(config)))
	f.mustHaveNoChanges()
}

func TestAccNewerWorkerGetsTheOlderJobsOfItsNewSubject(t *testing.T) {
	t.Parallel()
	config := streamOf("Q", `"q.>"`, workQueue) + consumerOf("Q", "left", `filter_subject = "q.«l|r»"`) + consumerOf("Q", "right", `filter_subject = "q.«r|l»"`)
	f, client, account, with := begin(t, before(config))
	c := cliOf(t, client, account)
	c.run("pub", "q.l", "job", "--count", "2", "--jetstream")
	c.run("pub", "q.r", "job", "--jetstream")
	c.run("consumer", "next", "Q", "right")
	f.write(with(after(config)) + fmt.Sprintf(`
action "penstock_move_consumer" "right" {
  config {
    account  = %q
    stream   = "Q"
    consumer = "right"
    to       = "start"
  }
}`, account))
	for _, command := range []string{applyNow, "apply -auto-approve -invoke=action.penstock_move_consumer.right"} {
		f.mustSay(replacing(command))
		consumer, err := client.Get(t.Context(), "/v1/accounts/"+account+"/streams/Q/consumers/right", nil)
		must(t, err)
		if got := fmt.Sprint(consumer["num_pending"]); got != "2" {
			t.Errorf("after %s it has %s jobs, want 2", command, got)
		}
	}
}

func TestAccSwappedWorkersKeepTheJobs(t *testing.T) {
	t.Parallel()
	config := streamOf("Q", `"q.>"`, workQueue) + consumerOf("Q", "left", `filter_subject = "q.«l|r»"`) + consumerOf("Q", "right", `filter_subject = "q.«r|l»"`)
	f, client, account, with := begin(t, before(config))
	c := cliOf(t, client, account)
	c.run("pub", "q.l", "job", "--count", "2", "--jetstream")
	c.run("pub", "q.r", "job", "--count", "3", "--jetstream")
	f.write(with(after(config)))
	f.mustSay(replacing(applyNow))
	for name, want := range map[string]string{"left": "3", "right": "2"} {
		consumer, err := client.Get(t.Context(), "/v1/accounts/"+account+"/streams/Q/consumers/"+name, nil)
		must(t, err)
		if got := fmt.Sprint(consumer["num_pending"]); got != want {
			t.Errorf("%s has %s jobs, want %s", name, got, want)
		}
	}
}

const bucketWithEntries = `
resource "penstock_kv_bucket" "b" {
  count              = «1|0»
  account            = penstock_account.a.id
  name               = "B"
  history            = 5
  delete_permanently = true
}
resource "penstock_kv_entry" "e" {
  count   = «2|0»
  account = penstock_account.a.id
  bucket  = penstock_kv_bucket.b[0].name
  key     = "limits/${count.index}.daily"
  value   = "1"
}
`

func TestAccABucketGoesWithItsEntriesButNotWithOtherKeys(t *testing.T) {
	t.Parallel()
	f, client, account, with := begin(t, before(bucketWithEntries))
	f.write(with(after(bucketWithEntries)))
	f.mustSay(replacing(applyNow), "3 destroyed")
	f.write(with(before(bucketWithEntries)))
	f.mustSay(replacing(applyNow))

	c := cliOf(t, client, account)
	c.run("kv", "put", "B", "theirs", "precious")
	f.mustRefuse(replacing("plan -destroy"), "Refusing to destroy", `the key "theirs"`)
	f.write(with(after(bucketWithEntries)))
	f.mustRefuse(replacing(applyNow), "may refuse to destroy", `the key "theirs"`)
	if got := c.run("kv", "get", "B", "theirs", "--raw"); got != "precious" {
		t.Errorf("the other key holds %q", got)
	}

	f.write(with(before(bucketWithEntries)))
	f.mustSay(replacing(applyNow))
	c.run("kv", "del", "B", "theirs", "--force")
	f.mustRefuse(replacing("plan -destroy"), `earlier values of the key "theirs"`)
	c.run("kv", "purge", "B", "theirs", "--force")
	f.mustSay(replacing("destroy -auto-approve"))
}

func TestAccTheDocumentedBucketIsDestroyedWithItsEntry(t *testing.T) {
	t.Parallel()
	_, suffix := stack(t)
	f := workIn(t, examples(t, suffix, "kv_bucket", "kv_entry"))
	f.destroyLater()
	f.mustSay(replacing(applyNow))
	f.mustSay(replacing("destroy -auto-approve"))
}

func TestAccAReplacementNamesWhatItStalls(t *testing.T) {
	t.Parallel()
	config := in("stream", "ORIGIN", `subjects = ["o.>"]`, "delete_permanently = true", `max_bytes = "1MiB"`,
		"«|storage = \"memory\"\nallow_destructive_replace = true\nforce_destroy = true»") +
		in("stream", "COPY", "mirror = { name = penstock_stream.ORIGIN.name }", "force_destroy = true", "delete_permanently = true") +
		in("stream", "FOLLOWER", "mirror = { name = penstock_stream.ORIGIN.name }", "force_destroy = true", "delete_permanently = true",
			"lifecycle { replace_triggered_by = [penstock_stream.ORIGIN.created_at] }") +
		streamOf("ALL", `"all"`, "sources = [{ name = penstock_stream.ORIGIN.name }]") +
		streamOf("JOBS", `"jobs"`) + consumerOf("JOBS", "worker", `dead_letter_subject = "o.dead"`) +
		in("connector", "hook", `type = "webhook_out"`, "stream = penstock_stream.ORIGIN.name", "paused = true", `url_wo = "http://`+ownAddress(t)+`/"`) +
		otherAccount("b") + `
resource "penstock_stream_share" "s" {
  account        = penstock_account.a.id
  stream         = penstock_stream.ORIGIN.name
  target_account = penstock_account.b.id
}
` + inOther("b", in("stream", "FAR", `mirror = { name = "ORIGIN", external = penstock_stream_share.s.external }`, "force_destroy = true")) +
		sharedWith("open", "open.>", "token_required = false") + importOf("taken", "subject = penstock_export.open.subject")
	f, client, account, with := begin(t, before(config))
	cliOf(t, client, account).run("pub", "o.1", "first", "--count", "3", "--jetstream")
	mirror := func(name string, holds func(api.Object) bool) func() bool {
		return func() bool {
			status, _ := client.Get(t.Context(), "/v1/accounts/"+account+"/streams/"+name+"/status", nil)
			origin, _ := status["mirror"].(api.Object)
			return holds(origin)
		}
	}
	f.await("the mirror has copied", mirror("COPY", func(origin api.Object) bool { return origin["state"] == "current" }))

	f.write(with(after(config)))
	f.mustSay(replacing(applyNow), `"ORIGIN" stalls what depends on it`, `promote them: "COPY"`, `newer messages: "ALL"`, `shared with: "FAR" in acct_`,
		`new stream: "hook"`, `"worker" of "JOBS"`)
	f.await("the mirror notices", mirror("COPY", func(origin api.Object) bool { return origin["stall_reason"] == "origin_recreated" }))
	f.await("the replaced mirror follows", mirror("FOLLOWER", func(origin api.Object) bool { return origin["state"] == "current" }))
	shares, _ := client.Get(t.Context(), "/v1/accounts/"+account+"/stream-shares", nil)
	if state := shares["data"].([]any)[0].(api.Object)["state"]; state != "accepted" {
		t.Errorf("the share of the replaced stream is %v", state)
	}
	f.mustSay(replacing("plan"), "This mirror copies nothing")
	f.mustSay(replacing(applyNow, "stream.COPY", "stream_share.s", "export.open"), `shared again: "FAR"`, `Imports: "taken" in "b"`)
}

func TestAccNewerQueryOmitsWhatAnotherResourceOwns(t *testing.T) {
	t.Parallel()
	f, _, account, _ := begin(t, streamOf("PLAIN", `"plain"`)+in("kv_bucket", "settings")+in("object_bucket", "files")+
		consumerOf("PLAIN", "worker")+in("mqtt_device", "sensor", `publish = ["sensors/1"]`)+
		in("connector", "hook", `type = "webhook_out"`, "stream = penstock_stream.PLAIN.name", "paused = true", `url_wo = "http://`+ownAddress(t)+`/"`)+`
data "penstock_streams" "all" {
  account    = penstock_account.a.id
  depends_on = [penstock_stream.PLAIN, penstock_kv_bucket.settings, penstock_object_bucket.files]
}
output "streams" { value = join(" ", data.penstock_streams.all.streams[*].name) }
`)
	if got := f.output("streams"); got != "PLAIN" {
		t.Errorf("the data source lists %q", got)
	}
	var query []byte
	for kind, more := range map[string]string{"stream": "", "user": "", "consumer": `stream = "PLAIN"`} {
		query = fmt.Appendf(query, "list \"penstock_%s\" \"all\" {\nprovider = penstock\nconfig {\naccount = %q\n%s\n}\n}\n", kind, account, more)
	}
	must(t, os.WriteFile(filepath.Join(f.path, "all.tfquery.hcl"), query, 0o600))
	out := f.mustRun("query", "-no-color")
	for name, wanted := range map[string]bool{"name=PLAIN": true, "worker": true, "KV_settings": false, "OBJ_files": false, "connector-": false, "sensor": false} {
		if strings.Contains(out, name) != wanted {
			t.Errorf("%s is listed: %v\n%s", name, !wanted, out)
		}
	}
}
