package actions

import (
	"fmt"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/action/schema"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

func mirrorAccount() *call {
	out := accountCall("mirror", "Mirrored", kind.Attr{Name: "region"})
	out.doc = "Gives each stream and bucket of an account a standby in another region, and waits until the copies are current. " +
		"Invoke it again after adding a stream. The standbys need no resources of their own. " +
		"After an unplanned switch it deletes each superseded stream, keeps what only that had in a side stream, and copies it again."
	out.attrs["region"] = text(true, "One of the account's `regions`, other than its home.")
	return out
}

func switchAccount() *call {
	out := accountCall("switch", "Switched", kind.Attr{Name: "region"}, kind.Attr{Name: "planned", Type: kind.Bool})
	out.doc = "Promotes all standbys of an account in one region, also while its home is unreachable. " +
		"An unreachable stream keeps what its standby had not copied until the account returns. After a failure, invoke it again."
	out.attrs["region"] = text(false, "The region of the standbys; default: the one that the account was mirrored to.")
	out.attrs["planned"] = schema.BoolAttribute{Optional: true, MarkdownDescription: "With true, a stream switches only with all that it has confirmed. Otherwise it goes on where it is, and the action fails. With false, it switches even if its standby cannot catch up. Default: true for each stream that answers."}
	return out
}

func returnAccount() *call {
	out := accountCall("return", "Returned", kind.Attr{Name: "republish", Type: kind.Bool})
	out.doc = "Fails back all streams and buckets of an account, and waits until they serve at home and have current standbys. " +
		"Messages that the standbys had not copied are kept in side streams, which a warning counts. After a failure, invoke it again."
	out.attrs["republish"] = schema.BoolAttribute{Optional: true, MarkdownDescription: "With true, the side streams are published again, also those of an earlier return. Default: only those of buckets, which get what they have not changed since the switch."}
	return out
}

// accountCall is one of the account's failover actions, which all answer with a plan. verb is its past tense.
func accountCall(action, verb string, body ...kind.Attr) *call {
	return &call{
		name: action + "_account",
		attrs: map[string]schema.Attribute{
			"account": ofAccount(),
			dryRun:    schema.BoolAttribute{Optional: true, MarkdownDescription: "With true, it reports what it would do to each stream, and changes nothing."},
		},
		request: func(config kind.Values) (string, api.Object, error) {
			path, err := engine.Expand("/v1/accounts/{account}/actions/"+action, config)
			if err != nil {
				return "", nil, err
			}
			sent, err := fields(config, body...)
			return path, sent, err
		},
		report: func(plan api.Object) string {
			changed := changedStreams(plan)
			if plan["operation"] == nil {
				return describeDryRun(plan, changed)
			}
			return fmt.Sprintf("%s the account; streams and buckets changed: %d.", verb, len(changed))
		},
		warn: planWarnings,
	}
}

func objects(parent api.Object, field string) []api.Object {
	var out []api.Object
	list, _ := parent[field].([]any)
	for _, each := range list {
		if object, ok := each.(api.Object); ok {
			out = append(out, object)
		}
	}
	return out
}

func changedStreams(plan api.Object) []api.Object {
	var out []api.Object
	for _, stream := range objects(plan, "streams") {
		if stream["action"] != "none" {
			out = append(out, stream)
		}
	}
	return out
}

func describeDryRun(plan api.Object, changed []api.Object) string {
	lines := []string{fmt.Sprintf("Dry run; streams and buckets that would change: %d.", len(changed))}
	for _, stream := range changed {
		line := api.Text(stream, "name") + ": " + strings.ReplaceAll(api.Text(stream, "action"), "_", " ")
		if target := api.Text(stream, "target_stream"); target != "" {
			line += fmt.Sprintf(", %s in %s", target, api.Text(stream, "region"))
		}
		if age := api.Text(stream, "state_age"); age != "" {
			line += ", copy " + age + " old"
		}
		lines = append(lines, line)
	}
	if room, _ := plan["room"].(api.Object); isPositive(room["streams"]) || isPositive(room["storage_bytes"]) {
		lines = append(lines, fmt.Sprintf("Room needed: %v streams, %v consumers, %v bytes of storage and %v of memory.",
			room["streams"], room["consumers"], room["storage_bytes"], room["memory_bytes"]))
	}
	return strings.Join(lines, "\n")
}

// isPositive takes a count, which the API gives as a number or a decimal string.
func isPositive(count any) bool {
	return count != nil && fmt.Sprint(count) != "0"
}

func planWarnings(plan api.Object) string {
	var lines []string
	for _, stream := range objects(plan, "streams") {
		if problem := api.Text(stream, "problem"); problem != "" {
			lines = append(lines, api.Text(stream, "name")+": "+problem)
		}
	}
	if mqtt := api.Text(plan, "mqtt"); mqtt != "" && mqtt != "none" {
		lines = append(lines, "MQTT sessions and retained messages stay behind.")
	}
	if isPositive(plan["uncopied_messages"]) || isPositive(plan["uncopied_redrives"]) {
		lines = append(lines, fmt.Sprintf("The standbys had not copied everything (messages: %v, redriven jobs: %v). Side streams keep these until a return with republish publishes them again; by default, only those of buckets are published.",
			plan["uncopied_messages"], plan["uncopied_redrives"]))
	}
	return strings.Join(lines, "\n")
}
