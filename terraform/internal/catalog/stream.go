package catalog

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/check"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
	"github.com/penstock/terraform-provider-penstock/internal/quantity"
)

const copyStream = "Add another stream with the new setting, let it take the messages over with `sources`, switch clients, then remove this one; or set allow_destructive_replace = true to lose them."

// Stream keeps messages.
var Stream = &engine.Kind{
	Name: "stream",
	Doc: "A stream: keeps the messages of its subjects. What the console or the `nats` CLI changes in a configured setting shows as drift. " +
		"A change that only a new stream could have is a plan error, since the messages would be lost.",
	Collection:   "/v1/accounts/{account}/streams",
	Item:         "/v1/accounts/{account}/streams/{name}",
	Parent:       Account,
	ParentAttr:   "account",
	ByName:       true,
	Identity:     []string{"account", "name"},
	CreateSchema: "StreamCreate", PatchSchema: "StreamPatch", ObjectSchema: "Stream",
	Whole:        true,
	DryRun:       true,
	Example:      "such as acme/prod/orders/ORDERS",
	Shape:        tidy,
	Validate:     validateStream,
	Plan:         planStream,
	Amend:        amendStorage,
	GuardDestroy: guardStream,
	GuardReplace: guardName,
	Contents:     []engine.Content{consumersOf("{name}")},
	Orphans:      storageOrphans,
	Exclusive:    engine.Exclusive{Attrs: []string{"subjects"}},
	Frees:        freesAccount,
	ListQuery:    url.Values{"include_buckets": {"false"}},
	Attrs:        append(streamAttrs(), createdAt(), timeouts()),
}

func consumersOf(stream string) engine.Content {
	return engine.Content{Title: "Consumers", Path: "/v1/accounts/{account}/streams/" + stream + "/consumers", Field: "name"}
}

func streamAttrs() []kind.Attr {
	return slices.Concat([]kind.Attr{
		{Name: "id", Type: kind.String, Mode: kind.Computed, Doc: "`<account id>/<name>`"},
		account(kind.Refused, "stream"),
	}, fromAPI(streamFields, copyStream, streamNotes), []kind.Attr{
		{Name: "force_destroy", Type: kind.Bool, Mode: kind.Follow, Local: true, Default: false, Doc: "Lets a destroy delete a stream that has or had messages"},
		permanent(),
		replaceDeleted(),
		destructive("stream"),
	})
}

var streamNotes = []kind.Attr{
	{Name: "name", Check: check.StreamName, Doc: "Name, unique in the account"},
	description(),
	managed(),
	{Name: "subjects", Type: kind.Set, Check: check.Subject, Doc: "Subjects whose messages it keeps; the server's default is its name. No other stream of the account may have them"},
	{Name: "retention", Doc: "When messages go: by limits alone, when no consumer wants them any more, or when one has acknowledged them. To and from `workqueue` there is no change in place"},
	{Name: "storage", Doc: "Where messages are kept"},
	{Name: "num_replicas", Doc: "Copies: 1, 3 or 5; by default the project's `default_replicas`. An explicit 1 is allowed below its `min_replicas`. Changing it keeps the messages"},
	{Name: "max_consumers", Doc: "Consumers at a time; -1 is unlimited"},
	{Name: "max_msgs", Doc: "Messages; -1 is unlimited"},
	{Name: "max_msgs_per_subject", Doc: "Messages of each subject; -1 is unlimited"},
	{Name: "max_bytes", Doc: "Bytes of all messages, archived ones included; -1 is unlimited"},
	{Name: "max_age", Doc: "Life of a message; `0s` is unlimited"},
	{Name: "max_msg_size", Doc: "Largest message; -1 is the account's limit"},
	{Name: "discard", Doc: "What happens at a limit: the oldest messages go, or new ones are refused"},
	{Name: "discard_new_per_subject", Doc: "With `discard = \"new\"`: refuse at `max_msgs_per_subject` too"},
	{Name: "duplicate_window", Doc: "How long message ids are remembered; at most max_age"},
	{Name: "compression", Doc: "How messages are kept on disk"},
	{Name: "no_ack", Doc: "Publishers get no acknowledgement"},
	{Name: "sealed", Doc: "Nothing can be added or deleted any more"},
	{Name: "deny_delete", Doc: "Single messages cannot be deleted"},
	{Name: "deny_purge", Doc: "The stream cannot be purged"},
	{Name: "allow_rollup_hdrs", Doc: "A message may replace all earlier ones by the header `Nats-Rollup`"},
	{Name: "allow_direct", Doc: "Messages can be read from any replica"},
	{Name: "mirror_direct", Doc: "A mirror answers direct reads of its origin. One that is created with it follows the origin's deletions and purges"},
	{Name: "allow_msg_ttl", Doc: "A message may carry its own life in the header `Nats-TTL`"},
	{Name: "subject_delete_marker_ttl", Doc: "Life of the markers that expiry leaves; needs allow_msg_ttl"},
	{Name: "allow_atomic", Doc: "Batches that are stored whole or not at all"},
	{Name: "allow_batched", Doc: "Fast batches"},
	{Name: "allow_msg_counter", Doc: "Each subject is a counter, and messages add to it by the header `Nats-Incr`"},
	{Name: "allow_msg_schedules", Doc: "A message with the header `Nats-Schedule` makes the stream store others at given times. Turns `allow_rollup_hdrs` on"},
	{Name: "persist_mode", Doc: "When an acknowledgement is given: after the disk has it, or before"},
	{Name: "first_seq", Doc: "Sequence of the first message"},
	placement(),
	mirror("The stream that this one is a copy of; excludes `subjects` and `sources`", copyStream),
	{Name: "sources", Doc: "Streams whose messages it takes over", Attrs: source()},
	{Name: "subject_transform", Doc: "Changes subjects as messages come in", Attrs: transform()},
	republish(),
	{Name: "consumer_limits", Doc: "Limits and defaults of its consumers", Attrs: []kind.Attr{
		{Name: "inactive_threshold", Doc: "Longest time a consumer lives unused"},
		{Name: "max_ack_pending", Doc: "Largest `max_ack_pending`"},
	}},
	metadata(),
	protection("the stream"),
}

const oneWay = "Add another stream without it and switch to that."

func permanent() kind.Attr {
	return kind.Attr{Name: "delete_permanently", Type: kind.Bool, Mode: kind.Follow, Local: true, Default: false,
		Doc: "Destroy for good at once, instead of keeping it restorable for some days under its name"}
}

func replaceDeleted() kind.Attr {
	return kind.Attr{Name: "replace_deleted", Type: kind.Bool, Mode: kind.Follow, Local: true, Default: false,
		Doc: "When a deleted one of this name can still be restored, give that up for good and make a new one"}
}

func placement() kind.Attr {
	return kind.Attr{Name: "placement", Doc: "Where its replicas lie", Attrs: []kind.Attr{
		{Name: "cluster", Doc: "The region. It must be among the account's `regions`, and cannot be changed; default: the account's home"},
		{Name: "tags", Doc: "Tags that a server must have"},
	}}
}

func mirror(doc, remedy string) kind.Attr {
	return kind.Attr{Name: "mirror", Droppable: true,
		Remedy: "Delete `mirror` to promote it in place. For another origin: " + remedy,
		Doc:    doc + ". Deleting it promotes the mirror in place", Attrs: source()}
}

// promotes tells whether the plan ends a mirror, and warns of it.
func promotes(step *engine.PlanStep) bool {
	if step.State["mirror"] == nil || step.Plan["mirror"] != nil {
		return false
	}
	step.Warnings = append(step.Warnings, fmt.Sprintf("%v is promoted: it keeps its messages, stops copying its origin, and cannot become a mirror again. "+
		"What it has not copied by then stays in the origin only.", step.State["name"]))
	return true
}

func planPromotion(step *engine.PlanStep) {
	// An imported mirror has no record of its lines, so subjects of its own stand for the deleted `mirror`.
	if own, _ := step.Config["subjects"].([]any); len(own) > 0 && step.State["mirror"] != nil && step.Config["mirror"] == nil {
		step.Plan["mirror"] = nil
	}
	if !promotes(step) {
		return
	}
	for _, derived := range []string{"subjects", "duplicate_window", "mirror_direct"} {
		if step.Config[derived] == nil {
			open(step, derived)
		}
	}
}

func source() []kind.Attr {
	return []kind.Attr{
		{Name: "name", Check: check.StreamName, Doc: "Name of the stream"},
		{Name: "opt_start_seq", Doc: "First sequence to take"},
		{Name: "opt_start_time", Doc: "Time of the first message to take"},
		{Name: "filter_subject", Check: check.Subject, Doc: "Only messages of these subjects"},
		{Name: "subject_transforms", Doc: "Changes of subjects on the way", Attrs: transform()},
		{Name: "external", Doc: "A stream of another account: the `external` of a `penstock_stream_share`", Attrs: []kind.Attr{
			{Name: "api", Doc: "Prefix of the imported JetStream API"},
			{Name: "deliver", Doc: "Prefix of the imported deliver subjects"},
		}},
		{Name: "consumer", Doc: "A consumer made beforehand to source with", Attrs: []kind.Attr{
			{Name: "name", Doc: "Its name"},
			{Name: "deliver_subject", Doc: "Its deliver subject"},
		}},
	}
}

func transform() []kind.Attr {
	return []kind.Attr{
		{Name: "src", Doc: "Filter of subjects"},
		{Name: "dest", Doc: "New subject, with `{{wildcard(1)}}` for wildcards"},
	}
}

func republish() kind.Attr {
	return kind.Attr{Name: "republish", Doc: "Publishes every stored message again", Attrs: []kind.Attr{
		{Name: "src", Doc: "Filter of subjects"},
		{Name: "dest", Doc: "New subject"},
		{Name: "headers_only", Doc: "Without payloads"},
	}}
}

const defaultWindow = 2 * time.Minute

func planStream(ctx context.Context, env *engine.Env, step *engine.PlanStep) error {
	planPromotion(step)
	planManaged(step)
	if changes(step, "allow_msg_schedules") && step.Config["allow_rollup_hdrs"] == nil {
		open(step, "allow_rollup_hdrs")
	}
	// The server derives the default duplicate window from max_age, and refuses one that is longer.
	if changes(step, "max_age") && step.Config["duplicate_window"] == nil {
		window, _ := quantity.ParseDuration(textOf(step.State, "duplicate_window"))
		derived := window == windowFor(step.State)
		if derived && (kind.IsUnknown(step.Plan["max_age"]) || window != windowFor(step.Plan)) {
			open(step, "duplicate_window")
		}
	}
	return planStorage(ctx, env, step)
}

// planStorage has the checks that streams and buckets share.
func planStorage(ctx context.Context, env *engine.Env, step *engine.PlanStep) error {
	if err := planFailover(ctx, env, step); err != nil {
		return err
	}
	warnOfLostOrigin(ctx, env, step)
	warnOfDeleted(ctx, env, step)
	return underCeiling(ctx, env, step)
}

// warnOfLostOrigin keeps a mirror that copies nothing any more from passing as up to date.
func warnOfLostOrigin(ctx context.Context, env *engine.Env, step *engine.PlanStep) {
	if step.State["mirror"] == nil || step.Plan["mirror"] == nil || env.Ready() != nil {
		return
	}
	// The status is only advice, so a failure to read it does not stop the plan.
	if status, _ := read(ctx, env, streamPath(step.State)+"/status", step.State); at(status, "mirror", "stall_reason") == "origin_recreated" {
		step.Drift = "This mirror copies nothing, because its origin was deleted and created again. " +
			"Delete `mirror` to promote it and keep its messages, or replace it to copy the new origin."
	}
}

// windowFor is the duplicate window, in nanoseconds, that the server chooses for a stream's max_age.
func windowFor(values kind.Values) int64 {
	if age, err := quantity.ParseDuration(textOf(values, "max_age")); err == nil && age > 0 {
		return min(age, int64(defaultWindow))
	}
	return int64(defaultWindow)
}

var archiveSettings = []string{"archive_after", "local_bytes"}

func validateStream(config kind.Values) []engine.Fault {
	var faults []engine.Fault
	fault := func(attr, text string) { faults = append(faults, engine.Fault{Attr: attr, Text: text}) }
	if known(config, "mirror") {
		if list, ok := config["subjects"].([]any); ok && len(list) > 0 {
			fault("subjects", "A mirror has no subjects of its own: leave them out.")
		}
		if list, ok := config["sources"].([]any); ok && len(list) > 0 {
			fault("sources", "A stream is a mirror or has sources, not both.")
		}
	}
	if config["allow_msg_schedules"] == true && config["allow_rollup_hdrs"] == false {
		fault("allow_rollup_hdrs", "Schedules need it: leave it out, or set it to true.")
	}
	for _, name := range archiveSettings {
		if known(config, name) && (config["storage"] == "memory" || config["allow_msg_counter"] == true || config["allow_msg_schedules"] == true) {
			fault(name, "An archive needs file storage, without allow_msg_counter and allow_msg_schedules.")
		}
	}
	if n, ok := config["num_replicas"].(int64); ok && n%2 == 0 {
		fault("num_replicas", fmt.Sprintf("%d replicas are one too few or one too many: write 1, 3 or 5.", n))
	}
	if config["discard_new_per_subject"] == true && (config["discard"] == nil || config["discard"] == "old") {
		fault("discard_new_per_subject", "Only with discard = \"new\".")
	}
	window, errWindow := quantity.ParseDuration(textOf(config, "duplicate_window"))
	age, errAge := quantity.ParseDuration(textOf(config, "max_age"))
	if errWindow == nil && errAge == nil && age > 0 && window > age {
		fault("duplicate_window", fmt.Sprintf("%s is longer than max_age %s: ids of messages that are gone cannot be remembered.", config["duplicate_window"], config["max_age"]))
	}
	return faults
}

// streamPath is the address of a stream, or of the stream that carries a bucket.
func streamPath(state kind.Values) string {
	if state["stream_name"] != nil {
		return "/v1/accounts/{account}/streams/{stream_name}"
	}
	return "/v1/accounts/{account}/streams/{name}"
}

// guardName refuses to replace a stream or bucket that would keep its name in the trash.
func guardName(ctx context.Context, env *engine.Env, state, plan kind.Values) error {
	if state["delete_permanently"] == true || plan["replace_deleted"] != false || state["account"] != plan["account"] || state["name"] != plan["name"] {
		return nil
	}
	stream, err := read(ctx, env, streamPath(state), state)
	if err != nil && !api.IsGone(err) {
		return err
	}
	if held := at(stream, "state", "messages"); held == nil || fmt.Sprint(held) == "0" {
		return nil
	}
	return fmt.Errorf("%v holds data, so it stays restorable after the destroy and keeps its name. Set replace_deleted = true to give up the data", state["id"])
}

func guardStream(ctx context.Context, env *engine.Env, state kind.Values) error {
	if state["force_destroy"] == true {
		return nil
	}
	path, err := engine.Expand("/v1/accounts/{account}/streams/{name}", state)
	if err != nil {
		return err
	}
	stream, err := env.Client.Get(ctx, path, nil)
	if api.IsGone(err) {
		return nil
	}
	if err != nil {
		return err
	}
	last, _ := at(stream, "state", "last_seq").(string)
	if last == "" || last == "0" {
		return nil
	}
	return fmt.Errorf("stream %v holds %v messages and has stored up to sequence %s. To delete it all the same set force_destroy = true and apply; only then destroy it",
		state["id"], at(stream, "state", "messages"), last)
}
