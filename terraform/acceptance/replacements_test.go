package acceptance

import (
	"fmt"
	"strings"
	"testing"

	"github.com/penstock/terraform-provider-penstock/internal/contract"
)

// These tests need Terraform's flags and warnings, but no stack.

const applyNow = "apply -auto-approve"

const createdFirst = `
resource "penstock_project" "p" {
  name = "prod"
}
resource "penstock_account" "a" {
  project = penstock_project.p.id
  name    = "orders"
  lifecycle { create_before_destroy = true }
}
output "account" {
  value = penstock_account.a.id
}
`

const userCreatedFirst = createdFirst + `
resource "penstock_signing_key_group" "g" {
  count   = 2
  account = penstock_account.a.id
  name    = "group-${count.index}"
}
resource "penstock_user" "u" {
  signing_key_group         = penstock_signing_key_group.g[0].id
  name                      = "blue"
  allow_destructive_replace = true
  lifecycle { create_before_destroy = true }
}
`

// appliedToFake applies a configuration to a fake API. The function that it returns replaces texts in the configuration.
func appliedToFake(t *testing.T, config string) (*folder, *contract.Server, func(...string)) {
	t.Helper()
	t.Parallel()
	server := contract.Serve(t)
	f := workIn(t, config)
	f.env = append(f.env, "PENSTOCK_ENDPOINT="+server.URL, "PENSTOCK_TOKEN="+contract.Token, "PENSTOCK_ORG=", "PENSTOCK_PROJECT=")
	f.mustSay(replacing(applyNow))
	return f, server, func(pairs ...string) {
		config = strings.NewReplacer(pairs...).Replace(config)
		f.write(config)
	}
}

func TestAnObjectThatItsSuccessorTookOverIsKept(t *testing.T) {
	f, server, _ := appliedToFake(t, userCreatedFirst+`
resource "penstock_auth_callout" "c" {
  account      = penstock_account.a.id
  service_user = penstock_user.u.id
  lifecycle { create_before_destroy = true }
}
`)
	f.mustSay(replacing(applyNow, "auth_callout.c"), "was kept")
	f.mustHaveNoChanges()
	f.mustSay(replacing("destroy -auto-approve"), "Auth callout: configured")
	if calls := server.Calls("DELETE", "/auth-callout"); len(calls) != 1 {
		t.Errorf("the callout was deleted %d times", len(calls))
	}
}

func TestOrdinaryReplacementsOfAUserNeedOneApply(t *testing.T) {
	const credential = `
resource "penstock_credential" "c" {
  user              = penstock_user.u.id
  store_in_state    = true
  revoke_on_destroy = false
}
`
	t.Run("its credential is not revoked", func(t *testing.T) {
		f, _, edit := appliedToFake(t, userCreatedFirst+credential)
		edit("blue", "green")
		f.mustSay(replacing(applyNow, "user.u"))
		f.mustHaveNoChanges()
	})
	t.Run("the plan has named an unmanaged credential", func(t *testing.T) {
		f, _, edit := appliedToFake(t, userCreatedFirst+credential)
		f.mustRun("state", "rm", "penstock_credential.c")
		edit("blue", "green", "g[0]", "g[1]", credential, "")
		f.mustSay(replacing("plan -out=saved"), `Credentials: "iss_`)
		f.mustRun("apply", "saved")
		f.mustHaveNoChanges()
	})
	t.Run("the token may not read credentials", func(t *testing.T) {
		f, server, edit := appliedToFake(t, userCreatedFirst)
		server.Inject(contract.Fault{Method: "GET", Path: "/issuances", Times: 100, Status: 403, Code: "forbidden"})
		edit("blue", "green")
		f.mustSay(replacing(applyNow, "user.u"), "Credentials could not be listed")
	})
}

func TestMqttSettingsStopTheirAccountsReplacementUnlessTheyFollow(t *testing.T) {
	const reference = "(penstock_account.a.id)"
	f, _, edit := appliedToFake(t, createdFirst+fmt.Sprintf(`
resource "penstock_mqtt_settings" "m" {
  account       = %s
  queue_discard = "new"
}
`, reference))
	edit("orders", "second")
	f.mustSay(replacing(applyNow, "account.a"))

	literal := strings.TrimSpace(f.mustRun("output", "account"))
	edit("second", "third", reference, literal)
	f.mustRefuse(replacing(applyNow, "account.a"), "penstock_mqtt_settings", "would be lost")
	edit(literal, reference)
	f.mustSay(replacing(applyNow))
	f.mustHaveNoChanges()
}

const streamWithWorker = createdFirst + `
resource "penstock_stream" "s" {
  account            = penstock_account.a.id
  name               = "OLD"
  force_destroy      = true
  delete_permanently = true
}
resource "penstock_consumer" "c" {
  account             = penstock_account.a.id
  stream              = penstock_stream.s.name
  name                = "worker"
  on_immutable_change = "recreate"
}
`

func TestATaintedStreamIsNotRenamedUnderAConsumerThatKeepsTheName(t *testing.T) {
	f, _, edit := appliedToFake(t, streamWithWorker)
	f.mustRun("taint", "penstock_stream.s")
	edit(`"OLD"`, `"NEW"`, "penstock_stream.s.name", `"OLD"`)
	f.mustRefuse(replacing(applyNow), `Consumers: "worker"`)
	edit(`"OLD"`, "penstock_stream.s.name")
	f.mustSay(replacing(applyNow))
	f.mustHaveNoChanges()
}

func TestAConsumerComesBackInTheSameApply(t *testing.T) {
	f, server, edit := appliedToFake(t, streamWithWorker)
	f.mustSay(replacing("plan -out=saved", "stream.s"), "penstock_consumer.c will be updated")
	f.mustRun("apply", "saved")
	f.mustHaveNoChanges()

	edit(`"penstock_stream" "s"`, `"penstock_stream" "moved"`, "penstock_stream.s.", "penstock_stream.moved.")
	f.mustSay(replacing(applyNow))
	f.mustHaveNoChanges()
	if calls := server.Calls("DELETE", "/consumers/"); len(calls) != 0 {
		t.Errorf("the consumer was deleted %d times before its stream", len(calls))
	}

	edit(`"OLD"`, `"NEW"`, "force_destroy", "allow_destructive_replace = true\nforce_destroy")
	f.mustSay(replacing(applyNow), "penstock_consumer.c must be replaced")
	f.mustHaveNoChanges()

	edit("orders", "second")
	f.mustSay(replacing(applyNow, "account.a"), "penstock_consumer.c must be replaced")
	f.mustHaveNoChanges()
}

func TestTheApplyNamesAChildOutsideAForcedPlan(t *testing.T) {
	f, _, _ := appliedToFake(t, streamWithWorker)
	f.mustSay(replacing(applyNow+" -target=penstock_stream.s", "stream.s"), `Consumers: "worker"`)
}
