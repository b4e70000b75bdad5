package acceptance

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/cases"
	"github.com/penstock/terraform-provider-penstock/internal/catalog"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// Something of every kind, with much that is not as the server has it anyway.
const everything = `
resource "penstock_project" "p" {
  name        = "round-SUFFIX"
  description = "a \"quoted\" $${text}\nof two lines"
}
resource "penstock_account" "a" {
  project = penstock_project.p.id
  name    = "orders"
  limits = {
    connections = 500
    payload     = "2MiB"
    jetstream   = { storage = "50GiB", streams = 20, max_ack_pending = 2000 }
  }
  default_permissions = { publish = { deny = ["secret.>"] }, responses = { max = 2, ttl = "1m" } }
  mappings = [{ subject = "old.*", destinations = [{ subject = "new.$1", weight = 40 }, { subject = "newer.$1", weight = 60 }] }]
}
resource "penstock_account" "b" {
  project = penstock_project.p.id
  name    = "billing"
}
resource "penstock_signing_key_group" "g" {
  account     = penstock_account.a.id
  name        = "services"
  description = "all services"
  scope = {
    presets          = [{ kind = "consume", stream = "ORDERS" }, { kind = "respond", subjects = ["prices.get"] }, { kind = "inbox" }, { kind = "read_kv", bucket = "user-{{tag(id)}}" }]
    publish          = { allow = ["orders.>", "$JS.API.>"], deny = ["orders.x"] }
    subscribe        = { allow = ["_INBOX.>"] }
    responses        = { max = 3, ttl = "90s" }
    subscriptions    = 50
    payload          = "1MiB"
    connection_types = ["STANDARD", "WEBSOCKET"]
    source_cidrs     = ["10.0.0.0/8"]
  }
}
resource "penstock_signing_key_group" "plain" {
  account = penstock_account.a.id
  name    = "plain"
}
resource "penstock_user" "u" {
  signing_key_group = penstock_signing_key_group.g.id
  name              = "billing-svc"
  jwt_ttl           = "36h"
  tags              = ["team:red", "env:test"]
}
resource "penstock_credential" "c" {
  user       = penstock_user.u.id
  public_key = "KEY"
}
resource "penstock_user_revocation" "r" {
  account    = penstock_account.b.id
  public_key = "KEY"
  reason     = "laptop lost"
}
resource "penstock_stream" "s" {
  account              = penstock_account.a.id
  name                 = "ORDERS"
  subjects             = ["orders.*.created", "bills.>"]
  description          = "orders"
  max_age              = "168h"
  max_bytes            = "2GiB"
  max_msgs_per_subject = 10
  max_msg_size         = 4096
  discard              = "new"
  duplicate_window     = "90s"
  compression          = "s2"
  allow_direct         = true
  allow_rollup_hdrs    = true
  deny_delete          = true
  metadata             = { team = "red" }
  subject_transform    = { src = "bills.old.>", dest = "bills.new.>" }
  republish            = { src = "bills.>", dest = "seen.>", headers_only = true }
  consumer_limits      = { max_ack_pending = 50, inactive_threshold = "1h" }
}
resource "penstock_stream" "plain" {
  account = penstock_account.a.id
  name    = "plain"
}
resource "penstock_consumer" "pull" {
  account         = penstock_account.a.id
  stream          = penstock_stream.s.name
  name            = "worker"
  max_deliver     = 5
  backoff         = ["1m", "2m"]
  filter_subjects = ["bills.a", "bills.b"]
  max_ack_pending = 20
  max_waiting     = 32
  max_batch       = 100
  metadata        = { owner = "red" }
}
resource "penstock_consumer" "push" {
  account         = penstock_account.a.id
  stream          = penstock_stream.plain.name
  name            = "pushed"
  ack_policy      = "none"
  deliver_subject = "push.here"
  deliver_group   = "workers"
  deliver_policy  = "by_start_sequence"
  opt_start_seq   = 3
}
resource "penstock_kv_bucket" "k" {
  account        = penstock_account.a.id
  name           = "settings"
  description    = "settings"
  history        = 5
  ttl            = "24h"
  max_value_size = "1MiB"
  max_bytes      = "10MiB"
  force_destroy  = true
}
resource "penstock_kv_entry" "e" {
  account = penstock_account.a.id
  bucket  = penstock_kv_bucket.k.name
  key     = "limits/a.b"
  value   = "{\"most\": 3}\n"
}
resource "penstock_object_bucket" "o" {
  account     = penstock_account.a.id
  name        = "files"
  description = "invoices"
  max_bytes   = "10GiB"
  ttl         = "720h"
}
resource "penstock_export" "e" {
  account                = penstock_account.a.id
  name                   = "events"
  subject                = "orders.*.created"
  type                   = "stream"
  description            = "new orders"
  token_required         = true
  advertise              = true
}
resource "penstock_export" "open" {
  account        = penstock_account.a.id
  name           = "ask"
  subject        = "ask.>"
  type           = "service"
  response_type  = "singleton"
  token_required = false
}
resource "penstock_share" "s" {
  export         = penstock_export.e.id
  target_account = penstock_account.b.id
}
resource "penstock_stream_share" "s" {
  account        = penstock_account.a.id
  stream         = penstock_stream.plain.name
  target_account = penstock_account.b.id
}
resource "penstock_import" "i" {
  account        = penstock_account.b.id
  name           = "ask"
  remote_account = penstock_export.open.account
  type           = "service"
  subject        = "ask.>"
  local_subject  = "theirs.>"
}
resource "penstock_snapshot_schedule" "s" {
  account = penstock_account.a.id
  stream  = penstock_stream.plain.name
  every   = "24h"
  keep    = 7
}
resource "penstock_schema" "s" {
  account       = penstock_account.a.id
  name          = "bills/value"
  type          = "JSON"
  compatibility = "FULL"
  schema        = jsonencode({ type = "object" })
}
resource "penstock_schema_bindings" "b" {
  account  = penstock_account.a.id
  stream   = penstock_stream.s.name
  bindings = [{ filter = "bills.>", schema = penstock_schema.s.name, mode = "warn" }]
}
resource "penstock_connector" "c" {
  account = penstock_account.a.id
  name    = "My Kafka"
  type    = "kafka_out"
  stream  = penstock_stream.plain.name
  paused  = true
  tls     = { enabled = false }
  kafka   = { bootstrap_servers = ["BROKER"], topic = "orders", key = "none" }
}
resource "penstock_connector" "in" {
  account        = penstock_account.a.id
  name           = "Köln"
  type           = "kafka_in"
  stream         = penstock_stream.s.name
  paused         = true
  subject_prefix = "bills.kafka"
  kafka          = { bootstrap_servers = ["BROKER"], topic = "bills" }
}
resource "penstock_schema" "avro" {
  account = penstock_account.a.id
  name    = "text"
  type    = "AVRO"
  schema  = jsonencode("string")
}
resource "penstock_mqtt_settings" "q" {
  account       = penstock_account.b.id
  queue_discard = "new"
}
resource "penstock_edge_site" "e" {
  account = penstock_account.b.id
  name    = "shop-7"
}
resource "penstock_mqtt_device" "d" {
  account = penstock_account.b.id
  name    = "press-7"
  publish = ["plant/press-7/#"]
}
resource "penstock_account" "login" {
  project = penstock_project.p.id
  name    = "login"
}
resource "penstock_signing_key_group" "callout" {
  account = penstock_account.login.id
  name    = "callout"
}
resource "penstock_signing_key_group" "answers" {
  account           = penstock_account.login.id
  name              = "answers"
  tenant_public_key = "SIGNER"
  unscoped          = true
}
resource "penstock_user" "callout" {
  signing_key_group = penstock_signing_key_group.callout.id
  name              = "callout"
}
resource "penstock_auth_callout" "c" {
  account         = penstock_account.login.id
  service_user    = penstock_user.callout.id
  xkey            = "CURVE"
  target_accounts = [penstock_account.a.id]
}
resource "penstock_notification_channel" "n" {
  name    = "off-SUFFIX"
  type    = "webhook"
  url     = "http://127.0.0.2:9000/off"
  enabled = false
}
resource "penstock_alert_rule" "full" {
  account           = penstock_account.a.id
  name              = "nearly-full"
  metric            = "stream_bytes"
  threshold_percent = 80
  duration          = "5m"
}
resource "penstock_service_account" "s" {
  name        = "ci-SUFFIX"
  description = "pipelines"
}
resource "penstock_api_token" "t" {
  service_account = penstock_service_account.s.id
  name            = "deploy"
  scopes          = ["*:read", "streams:write"]
  cidrs           = ["203.0.113.0/24"]
}
resource "penstock_role_assignment" "r" {
  principal = penstock_service_account.s.id
  role      = "developer"
  project   = penstock_project.p.id
}
`

// What the console gives as "Copy as Terraform" of every kind makes the same again in a fresh project, and takes the existing
// objects over; both plans are empty afterwards.
func TestAccCopyAsTerraformComesBack(t *testing.T) {
	_, suffix := stack(t)
	signer := cases.NewAccountKey()
	f := workIn(t, strings.NewReplacer("KEY", cases.UserKey, "SIGNER", signer, "CURVE", cases.CurveKey, "BROKER", ownAddress(t)).Replace(cases.With(everything, suffix)))
	f.destroyLater()
	f.mustRun("apply", "-auto-approve", "-no-color")
	copied := f.copied()

	f.checkWholeAccounts()

	snippets := copiedHCL(t, copied, true)
	generating := f.beside(strings.Join(importBlock.FindAllString(snippets, -1), "\n"))
	generating.mustOnlyImport("-generate-config-out=generated.tf")

	taken := f.beside(snippets)
	if out := taken.mustRun("apply", "-auto-approve", "-no-color"); !strings.Contains(out, "to import, 0 to add, 0 to change, 0 to destroy") {
		t.Errorf("taking over is no mere import:\n%s", out)
	}
	taken.mustHaveNoChanges()

	other := strings.ToLower(suffix + "x")
	fresh := f.beside(strings.NewReplacer(suffix, other, signer, cases.NewAccountKey()).Replace(copiedHCL(t, copied, false)))
	fresh.destroyLater()
	// An import names an account and a subject, so Terraform does not know that it needs the export.
	fresh.mustRun("apply", "-auto-approve", "-no-color", "-target=penstock_export.ask")
	fresh.mustRun("apply", "-auto-approve", "-no-color")
	fresh.mustHaveNoChanges()
}

var importBlock = regexp.MustCompile(`(?ms)^import \{.*?^\}$`)

func (f *folder) mustOnlyImport(flags ...string) {
	f.t.Helper()
	out, ok := f.run(append([]string{"plan", "-no-color"}, flags...)...)
	if !ok || !strings.Contains(out, "to import, 0 to add, 0 to change, 0 to destroy") || strings.Contains(out, "changed since") {
		f.t.Errorf("the plan does more than import:\n%s", out)
	}
}

// checkWholeAccounts plans the console's "All of it as Terraform" for each account.
func (f *folder) checkWholeAccounts() {
	state, all := f.resources(), ""
	for _, address := range []string{"penstock_account.a", "penstock_account.b", "penstock_account.login"} {
		exported := console(f.t, nil, "whole-account", state[address]["id"].(string))
		f.beside(exported).mustOnlyImport()
		all += exported
	}
	for _, k := range catalog.All() {
		if k.Parent == catalog.Account && !strings.Contains(all, `resource "`+k.TypeName()+`"`) {
			f.t.Errorf("no %s is exported", k.Name)
		}
	}
	if strings.Count(all, `resource "penstock_consumer"`) != 2 || strings.Count(all, `resource "penstock_user"`) != 2 {
		f.t.Errorf("want only the two configured consumers and the two users:\n%s", all)
	}
}

func (f *folder) mustHaveNoChanges() {
	f.t.Helper()
	if out := f.mustRun("plan", "-no-color"); !strings.Contains(out, "No changes") {
		f.t.Errorf("the plan is not empty:\n%.4000s", out)
	}
}

// beside is another folder with the same provider and a state of its own.
func (f *folder) beside(configuration string) *folder {
	f.t.Helper()
	path, err := os.MkdirTemp(filepath.Dir(f.path), "work")
	if err != nil {
		f.t.Fatal(err)
	}
	other := &folder{t: f.t, path: path, env: f.env}
	other.write(configuration)
	return other
}

type copied struct {
	Kind   string         `json:"kind"`
	Object map[string]any `json:"object"`
}

// copied are all objects of the state as the API shows them, which is what the console copies.
func (f *folder) copied() []copied {
	f.t.Helper()
	var shown struct {
		Values struct {
			Root struct {
				Resources []struct {
					Type   string         `json:"type"`
					Values map[string]any `json:"values"`
				} `json:"resources"`
			} `json:"root_module"`
		} `json:"values"`
	}
	if err := json.Unmarshal([]byte(f.mustRun("show", "-json")), &shown); err != nil {
		f.t.Fatal(err)
	}
	client, _ := stack(f.t)
	env := &engine.Env{Client: client}
	seen := map[string]bool{}
	var out []copied
	for _, each := range shown.Values.Root.Resources {
		name := strings.TrimPrefix(each.Type, "penstock_")
		// Without its text, a schema is read with all its settings, as an import and the console read it.
		delete(each.Values, "schema")
		answer, err := kindOf(f.t, name).Load(context.Background(), env, kind.Values(each.Values))
		if err != nil {
			f.t.Fatalf("%s: %v", name, err)
		}
		if strings.HasPrefix(name, "schema") || name == "mqtt_settings" {
			// These answers name no account, so the console adds it.
			answer.Body["account_id"] = each.Values["account"]
		}
		seen[name] = true
		out = append(out, copied{name, answer.Body})
	}
	for _, k := range catalog.All() {
		// The console offers no copy of what belongs to billing or sign-in.
		if !seen[k.Name] && k.Name != "organization" && !k.Single && !k.Unlisted && k != catalog.Budget {
			f.t.Errorf("nothing of the kind %s is copied", k.Name)
		}
	}
	return out
}

func copiedHCL(t *testing.T, objects []copied, imports bool) string {
	t.Helper()
	content, err := json.Marshal(objects)
	if err != nil {
		t.Fatal(err)
	}
	args := []string{"all", "-"}
	if imports {
		args = append(args, "--import")
	}
	return console(t, content, args...)
}

// console runs the console's export code.
func console(t testing.TB, content []byte, args ...string) string {
	t.Helper()
	command := exec.Command("npm", append([]string{"run", "-s", "terraform", "--"}, args...)...)
	command.Dir = filepath.Join("..", "..", "web-console")
	command.Stdin = bytes.NewReader(content)
	var complaints bytes.Buffer
	command.Stderr = &complaints
	out, err := command.Output()
	if err != nil {
		t.Fatalf("the console's copy: %v: %s", err, complaints.String())
	}
	return string(out)
}
