package catalog

import (
	"context"
	"fmt"
	"regexp"
	"slices"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/check"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
	"github.com/penstock/terraform-provider-penstock/internal/quantity"
)

const copyConsumer = "What was acknowledged so far would be forgotten. Add another consumer, let the old one run dry, switch clients; or set on_immutable_change = \"recreate\" to start anew, or \"reset\" to go on with the messages that were not acknowledged."

// ofConnector matches the consumers that connectors create.
var ofConnector = regexp.MustCompile(`^connector-conn_[0-9A-Z]{26}(-reset)?$`)

// Consumer is a position in a stream.
var Consumer = &engine.Kind{
	Name: "consumer",
	Doc: "A consumer of a stream: what is delivered and acknowledged. Durable unless `inactive_threshold` is set. " +
		"A change that only a new consumer could have is a plan error, since its position would be lost.",
	Collection:   "/v1/accounts/{account}/streams/{stream}/consumers",
	Item:         "/v1/accounts/{account}/streams/{stream}/consumers/{name}",
	Parent:       Stream,
	ParentAttr:   "stream",
	ByName:       true,
	Identity:     []string{"account", "stream", "name"},
	CreateSchema: "ConsumerCreate", PatchSchema: "ConsumerPatch", ObjectSchema: "Consumer",
	Whole:     true,
	DryRun:    true,
	Example:   "such as acme/prod/orders/ORDERS/billing-worker",
	Shape:     tidy,
	Validate:  validateConsumer,
	Plan:      planConsumer,
	Amend:     amendConsumer,
	Change:    changeConsumer,
	Owned:     func(consumer api.Object) bool { return ofConnector.MatchString(api.Text(consumer, "name")) },
	Exclusive: engine.Exclusive{Attrs: []string{"filter_subject", "filter_subjects"}},
	Frees: func(state, _ kind.Values) []string {
		return []string{Stream.Key(kind.Values{"account": state["account"], "name": state["stream"]})}
	},
	Attrs: slices.Concat([]kind.Attr{
		{Name: "id", Type: kind.String, Mode: kind.Computed, Doc: "`<account id>/<stream>/<name>`"},
		account(kind.Refused, "consumer"),
		{Name: "stream", Field: "stream_name", Type: kind.String, Mode: kind.Required, Change: kind.Refused, Remedy: copyConsumer, Check: check.StreamName, Doc: "Name of the stream"},
	}, fromAPI(consumerFields, copyConsumer, consumerNotes), []kind.Attr{
		{Name: "on_immutable_change", Type: kind.String, Mode: kind.Follow, Local: true, Default: "error", OneOf: []string{"error", "recreate", "reset"},
			Doc: "What a change does that only a new consumer could have: a plan error; a new consumer that starts anew, shown as a replacement (`recreate`); or, in place, a new consumer under the same name that gets the messages that were not acknowledged (`reset`). The service does that in one step. With `reset`, a changed start is where it begins"},
		createdAt(),
		timeouts(),
	}),
}

var consumerNotes = []kind.Attr{
	{Name: "name", Check: check.StreamName, Doc: "Name, unique in the stream"},
	description(),
	{Name: "deliver_policy", Doc: "Where it starts"},
	{Name: "opt_start_seq", Doc: "Where it starts with `deliver_policy = \"by_start_sequence\"`"},
	{Name: "opt_start_time", Doc: "Where it starts with `deliver_policy = \"by_start_time\"`"},
	{Name: "ack_policy", Doc: "What is acknowledged: each message, all up to one, or none"},
	{Name: "ack_wait", Doc: "How long it waits for an acknowledgement before it delivers again; with `backoff` the first of its times is used instead"},
	{Name: "max_deliver", Doc: "Deliveries of one message; -1 is unlimited"},
	{Name: "backoff", Doc: "Waits before the 2nd, 3rd … delivery; **its first value takes the place of ack_wait**; at most max_deliver of them"},
	{Name: "filter_subject", ExcludedBy: "filter_subjects", Check: check.Filter, Doc: "Only messages of these subjects. Setting it clears `filter_subjects`; `\"\"` is no filter"},
	{Name: "filter_subjects", Type: kind.Set, ExcludedBy: "filter_subject", Check: check.Subject, Doc: "Only messages of these subjects; they may not overlap. Setting it clears `filter_subject`; `[]` is no filter"},
	{Name: "replay_policy", Doc: "As fast as possible, or in the rhythm in which they came"},
	{Name: "sample_freq", Doc: "Share of acknowledgements that are reported, such as `\"100%\"`"},
	{Name: "max_ack_pending", Doc: "Messages that may wait for an acknowledgement; -1 is unlimited"},
	{Name: "max_waiting", Doc: "Pull requests that may wait; pull only"},
	{Name: "max_batch", Doc: "Largest batch of a pull request; pull only"},
	{Name: "max_expires", Doc: "Longest time of a pull request; pull only"},
	{Name: "max_bytes", Doc: "Largest size of a pull request; pull only"},
	{Name: "inactive_threshold", Doc: "How long it lives unused"},
	{Name: "num_replicas", Max: 5, Doc: "Copies; 0 is as many as the stream has"},
	{Name: "mem_storage", Doc: "Its state is kept in memory"},
	{Name: "headers_only", Doc: "Without payloads"},
	{Name: "deliver_subject", Check: check.Subject, Doc: "Where messages are pushed; makes it a push consumer. A pull consumer does not become one"},
	{Name: "deliver_group", Doc: "Queue group that shares the messages; push only"},
	{Name: "flow_control", Doc: "Slow receivers slow it down; push only"},
	{Name: "idle_heartbeat", Doc: "A sign of life where nothing is to deliver; push only"},
	{Name: "rate_limit_bps", Doc: "Bits per second; push only"},
	{Name: "priority_groups", Doc: "Names of groups of pulling clients; pull only"},
	{Name: "priority_policy", Doc: "How groups share; pull only"},
	{Name: "priority_timeout", Doc: "How long a pinned client may be silent"},
	{Name: "dead_letter_subject", Check: check.LiteralSubject, Doc: "Messages that exhaust `max_deliver` or are terminated are stored by the stream that takes this subject. They wait while there is none"},
	{Name: "key_token", Min: 1, Max: 255, Doc: "The values of this subject token are keys, which take turns; 1 is the first token. Without `key_limit`, each key has one message in flight, in order"},
	{Name: "key_limit", Min: 1, Max: 1000, Doc: "Each key has at most this many messages with workers, in any order. Needs `key_token`"},
	{Name: "rate", Doc: "The most deliveries in a time, including retries, such as `50/s`, `600/m` or `1000 per hour`"},
	{Name: "hold", Doc: "A message stays with its worker while the worker is connected, for at most this time. When the worker disconnects, the message is delivered again at once"},
	{Name: "nak_delay", Doc: "Delays after a nak that names no delay, by delivery count; the last one repeats"},
	{Name: "pause_until", Doc: "Deliver nothing until then. The actions pause and resume are for what no configuration should hold"},
	metadata(),
	managed(),
}

func planConsumer(ctx context.Context, env *engine.Env, step *engine.PlanStep) error {
	if known(step.Plan, "ack_wait") && known(step.Config, "ack_wait") {
		if list, ok := step.Config["backoff"].([]any); ok && len(list) > 0 && !quantity.SameDuration(textOf(step.Config, "ack_wait"), first(list)) {
			step.Warnings = append(step.Warnings, fmt.Sprintf("ack_wait %s has no effect: the first time of backoff, %s, takes its place. Set both alike, or leave ack_wait out.", step.Config["ack_wait"], first(list)))
		}
	}
	// The server derives these from other settings.
	if changes(step, "backoff") && step.Config["ack_wait"] == nil {
		open(step, "ack_wait")
	}
	if changes(step, "priority_policy") && step.Config["priority_timeout"] == nil {
		open(step, "priority_timeout")
	}
	if changes(step, "ack_policy") && step.Config["max_ack_pending"] == nil && (step.State["ack_policy"] == "none" || step.Plan["ack_policy"] == "none") {
		open(step, "max_ack_pending")
	}
	if err := keepThreshold(ctx, env, step); err != nil {
		return err
	}
	if step.State != nil && step.Kind.MadeAnew(step.State, step.Plan) {
		step.Plan["created_at"] = kind.Unknown
		step.Warnings = append(step.Warnings, "The consumer is made anew under its name, since on_immutable_change is \"reset\". "+startsAt(step.Kind, step.State, step.Plan))
	}
	planManaged(step)
	return nil
}

// keepThreshold keeps inactive_threshold on a consumer that is not durable. Without it the broker would use its default of five
// seconds and delete the consumer.
func keepThreshold(ctx context.Context, env *engine.Env, step *engine.PlanStep) error {
	const name = "inactive_threshold"
	if !changes(step, name) || step.Config[name] != nil {
		return nil
	}
	if err := env.Ready(); err != nil {
		return err
	}
	consumer, err := read(ctx, env, step.Kind.Item, step.State)
	if api.IsGone(err) {
		// Its stream was replaced earlier in this apply.
		return nil
	}
	if err != nil || api.Text(consumer, "durable_name") != "" {
		return err
	}
	step.Plan[name] = step.State[name]
	step.Warnings = append(step.Warnings, fmt.Sprintf("`inactive_threshold` of %v is no longer in the configuration, but stays %v: a consumer that was made "+
		"with it cannot become durable. Replace the consumer (terraform apply -replace) to get a durable one.", step.State["name"], step.State[name]))
	return nil
}

func first(list []any) string {
	text, _ := list[0].(string)
	return text
}

var pullOnly = []string{"max_waiting", "max_batch", "max_expires", "max_bytes", "priority_groups", "priority_policy", "priority_timeout"}

var pushOnly = []string{"deliver_group", "flow_control", "idle_heartbeat", "rate_limit_bps"}

func validateConsumer(config kind.Values) []engine.Fault {
	var faults []engine.Fault
	fault := func(attr, text string) { faults = append(faults, engine.Fault{Attr: attr, Text: text}) }
	if known(config, "deliver_subject") {
		for _, name := range pullOnly {
			if known(config, name) {
				fault(name, "Pull consumers only: this is a push consumer, since it has a deliver_subject.")
			}
		}
	} else if config["deliver_subject"] == nil {
		for _, name := range pushOnly {
			if known(config, name) && config[name] != false {
				fault(name, "Push consumers only: set deliver_subject, or leave this out.")
			}
		}
		if config["ack_policy"] == "none" && known(config, "max_ack_pending") {
			fault("max_ack_pending", "With ack_policy = \"none\" nothing waits for an acknowledgement.")
		}
	}
	if filters, _ := config["filter_subjects"].([]any); textOf(config, "filter_subject") != "" && len(filters) > 0 {
		fault("filter_subject", "Set filter_subject or filter_subjects, not both.")
	}
	faults = append(faults, validateStart(config)...)
	faults = append(faults, validateAcks(config)...)
	backoff, _ := config["backoff"].([]any)
	if most, ok := config["max_deliver"].(int64); ok && most > 0 && int64(len(backoff)) > most {
		fault("backoff", fmt.Sprintf("%d times for at most %d deliveries: the last ones would never be used.", len(backoff), most))
	}
	if config["flow_control"] == true && config["idle_heartbeat"] == nil {
		fault("flow_control", "Flow control needs idle_heartbeat.")
	}
	return faults
}

func validateAcks(config kind.Values) []engine.Fault {
	var faults []engine.Fault
	policy := textOf(config, "ack_policy")
	for _, name := range []string{"dead_letter_subject", "nak_delay"} {
		if known(config, name) && (policy == "none" || policy == "flow_control") {
			faults = append(faults, engine.Fault{Attr: name, Text: `Only with ack_policy = "explicit" or "all".`})
		}
	}
	for _, name := range []string{"key_token", "key_limit", "hold"} {
		if known(config, name) && policy != "" && policy != "explicit" {
			faults = append(faults, engine.Fault{Attr: name, Text: `Only with ack_policy = "explicit".`})
		}
	}
	return faults
}

func validateStart(config kind.Values) []engine.Fault {
	var faults []engine.Fault
	for attr, policy := range map[string]string{"opt_start_seq": "by_start_sequence", "opt_start_time": "by_start_time"} {
		chosen := config["deliver_policy"]
		switch {
		case known(config, attr) && chosen != policy && !kind.IsUnknown(chosen):
			faults = append(faults, engine.Fault{Attr: attr, Text: fmt.Sprintf("Only with deliver_policy = %q.", policy)})
		case chosen == policy && config[attr] == nil:
			faults = append(faults, engine.Fault{Attr: "deliver_policy", Text: fmt.Sprintf("%q needs %s.", policy, attr)})
		}
	}
	return faults
}
