package catalog

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/check"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

// NotificationChannel is where alerts are sent.
var NotificationChannel = &engine.Kind{
	Name: "notification_channel",
	Doc: "An e-mail address, a Slack channel, a PagerDuty service or a signed webhook that alert rules of the organisation can send to. An address that belongs to no member " +
		"gets a code by mail, and no alerts until somebody enters that code in the console.",
	Collection:   "/v1/orgs/{organization}/notification-channels",
	Item:         "/v1/orgs/{organization}/notification-channels/{id}",
	Parent:       Organization,
	ParentAttr:   "organization",
	NameField:    "name",
	Identity:     []string{"organization", "id"},
	CreateSchema: "NotificationChannelCreate", PatchSchema: "NotificationChannelPatch", ObjectSchema: "NotificationChannel",
	Example:  "such as acme/on-call",
	Validate: validateChannel,
	Hidden:   engine.Hidden{What: "The channel's secret", Field: "secrets_version"},
	Plan:     planChannel,
	Amend:    amendChannel,
	Create:   createChannel,
	Change:   changeChannel,
	Finish:   finishChannel,
	Attrs: append([]kind.Attr{
		id("`chan_…`"),
		organization(),
		displayNameIn("organisation"),
		{Name: "type", Type: kind.String, Mode: kind.Required, Change: kind.Refused, OneOf: []string{"email", "webhook", "slack", "pagerduty"},
			Remedy: "Add another channel, move the rules to it, then remove this one.", Doc: "How notices are sent"},
		{Name: "email", Type: kind.String, Mode: kind.Optional, Normalize: bareAddress, Doc: "The address, for the type `email`"},
		{Name: "url", Type: kind.String, Mode: kind.Optional, Normalize: strings.TrimSpace,
			Doc: "The receiver, for the type `webhook`: `https`, on a public address. For `pagerduty`, the integration's URL"},
		{Name: "slack_url_wo", Field: "slack_url", Type: kind.String, Mode: kind.Optional, WriteOnly: true, Sensitive: true,
			Doc: "The URL of an incoming webhook, for the type `slack`; never kept in plan or state (Terraform 1.11)"},
		{Name: "slack_url_wo_version", Type: kind.Int, Mode: kind.Optional, Local: true, Doc: "Raise it to write slack_url_wo again"},
		{Name: "routing_key_wo", Field: "routing_key", Type: kind.String, Mode: kind.Optional, WriteOnly: true, Sensitive: true,
			Doc: "The key of an Events API v2 integration, for the type `pagerduty`; never kept in plan or state (Terraform 1.11). It is sent when `url` or its version changes"},
		{Name: "routing_key_wo_version", Type: kind.Int, Mode: kind.Optional, Local: true, Doc: "Raise it to write routing_key_wo again"},
		unset(boolean("enabled", "While false, its notices are dropped"), true),
		volatile(computed("confirmed", kind.Bool, "False while an e-mail address is neither a member's nor confirmed")),
		{Name: "store_in_state", Type: kind.Bool, Mode: kind.Follow, Local: true, Default: false,
			Doc: "Keep a webhook's `secret` in the state, where everybody who can read the state can forge notices. Turning it on later replaces the secret"},
		{Name: "keepers", Type: kind.Map, Mode: kind.Optional, Local: true, Doc: "Any values; when one changes, a stored secret is replaced"},
		{Name: "secret", Type: kind.String, Mode: kind.Computed, Local: true, Sensitive: true, Doc: "A webhook's signing secret; null unless `store_in_state` is set"},
		timeouts(),
	}, stamps()...),
}

// AlertRule says when an account's alerts fire.
var AlertRule = &engine.Kind{
	Name:         "alert_rule",
	Doc:          "A rule that fires on the advisor's findings or, with `metric`, on a threshold. Each channel gets one notice when it fires and one when that ends.",
	Collection:   "/v1/accounts/{account}/alert-rules",
	Item:         "/v1/alert-rules/{id}",
	Parent:       Account,
	ParentAttr:   "account",
	NameField:    "name",
	Identity:     []string{"id"},
	CreateSchema: "AlertRuleCreate", PatchSchema: "AlertRulePatch", ObjectSchema: "AlertRule",
	Example:  "such as acme/prod/orders/lag",
	Validate: validateRule,
	Attrs: append([]kind.Attr{
		id("`rule_…`"),
		account(kind.Replaced, "rule"),
		displayName(),
		{Name: "findings", Type: kind.Set, Mode: kind.Follow, Check: findingKinds, Doc: "For a rule without `metric`. Left out: every warning and critical finding"},
		{Name: "metric", Type: kind.String, Mode: kind.Optional, Doc: "The figure to compare with a threshold", OneOf: []string{
			"storage_bytes", "memory_bytes", "connections", "stream_bytes", "stream_messages",
			"consumer_lag", "consumer_lag_seconds", "consumer_ack_pending", "consumer_redelivered"}},
		{Name: "stream", Type: kind.String, Mode: kind.Optional, Check: check.StreamName, Doc: "Only this stream and its consumers"},
		{Name: "consumer", Type: kind.String, Mode: kind.Optional, Check: check.StreamName, Doc: "Only consumers of this name"},
		unset(oneOf("operator", "On which side of the threshold it fires", "above", "below"), "above"),
		{Name: "threshold", Type: kind.Int, Mode: kind.Optional, Max: 1<<53 - 1, Doc: "In the metric's unit: bytes, seconds or a count"},
		{Name: "threshold_percent", Type: kind.Int, Mode: kind.Optional, Min: 1, Max: 100, Doc: "A share of the metric's limit, in place of `threshold`"},
		{Name: "duration", Type: kind.Duration, Mode: kind.Follow, Unset: "0s", Max: int64(168 * time.Hour), Doc: "How long the condition must hold before the rule fires"},
		{Name: "channels", Field: "channel_ids", Type: kind.Set, Mode: kind.Follow, Check: check.ID("chan"), Doc: "Ids of at most five notification channels"},
		unset(boolean("enabled", "Switching it off closes its alerts"), true),
		timeouts(),
	}, stamps()...),
}

// words is a check that takes only the listed values.
type words []string

var findingKinds = words{
	"ack_wait_too_short", "redelivery_storm", "no_max_deliver", "no_dead_letters", "abandoned_consumer", "dropping_unread", "refused_publishes",
	"no_byte_limit", "memory_in_production", "one_replica_in_production", "no_replica_to_spare", "edge_site_flapping", "credential_unused",
	"credential_expiring", "dead_letters_waiting", "dead_letters_refused", "origin_stalled", "edge_site_disconnected",
	"snapshot_failed", "archive_full", "connector_stalled", "schema_violations",
	"mqtt_messages_dropped", "mqtt_publishes_refused", "mqtt_sessions_full", "mqtt_retained_full",
	"retention_near", "consumer_stuck", "unrouted_messages", "slow_consumers", "connections_full",
	"stream_unavailable", "stream_full", "stream_conflict", "consumer_behind", "storage_full", "memory_full", "streams_full", "consumers_full", "no_standby",
}

func (w words) Describe() string { return "Any of `" + strings.Join(w, "`, `") + "`" }

func (w words) Fault(value string) string {
	if slices.Contains(w, value) {
		return ""
	}
	return "\"" + value + "\" is none of " + strings.Join(w, ", ") + "."
}

// channelFields are the attributes that say where each type of channel sends.
var channelFields = map[string][]string{
	"email": {"email"}, "webhook": {"url"}, "slack": {"slack_url_wo"}, "pagerduty": {"url", "routing_key_wo"},
}

// validateChannel does not ask for a write-only secret, since an imported channel already has one.
func validateChannel(config kind.Values) []engine.Fault {
	channelType, _ := config["type"].(string)
	own, ok := channelFields[channelType]
	if !ok {
		return nil
	}
	takes := "A channel of this type takes " + strings.Join(own, " and ")
	for _, name := range []string{"email", "url", "slack_url_wo", "routing_key_wo"} {
		if known(config, name) && !slices.Contains(own, name) {
			return []engine.Fault{{Attr: name, Text: takes + " and no " + name + "."}}
		}
	}
	if channelType != "slack" && config[own[0]] == nil {
		return []engine.Fault{{Attr: own[0], Text: takes + "."}}
	}
	return nil
}

// amendChannel adds the routing key, which the API requires with a new URL.
func amendChannel(_ context.Context, _ *engine.Env, config, _ kind.Values, patch api.Object) error {
	if patch["url"] != nil && known(config, "routing_key_wo") {
		patch["routing_key"] = config["routing_key_wo"]
	}
	return nil
}

func validateRule(config kind.Values) []engine.Fault {
	switch {
	case config["metric"] == nil && (known(config, "threshold") || known(config, "threshold_percent")):
		return []engine.Fault{{Attr: "metric", Text: "A threshold needs a metric."}}
	case known(config, "threshold") && known(config, "threshold_percent"),
		known(config, "metric") && config["threshold"] == nil && config["threshold_percent"] == nil:
		return []engine.Fault{{Attr: "threshold", Text: "Set either threshold or threshold_percent."}}
	}
	return nil
}

func planChannel(_ context.Context, _ *engine.Env, step *engine.PlanStep) error {
	switch {
	case known(step.Plan, "type") && step.Plan["type"] != "webhook":
		step.Plan["secret"] = nil
	case !mayStore(step.Plan):
		step.Plan["secret"] = nil
		if step.State == nil {
			step.Warnings = append(step.Warnings, "The signing secret of this webhook is given to nobody: set store_in_state = true, or replace the secret in the console.")
		}
	case step.State != nil && (step.State["secret"] == nil || changes(step, "keepers") || kind.IsUnknown(step.Plan["store_in_state"])):
		open(step, "secret", "updated_at", "confirmed")
		step.Warnings = append(step.Warnings, "The webhook gets a new signing secret, and the old one signs nothing from then on.")
	}
	return nil
}

// createChannel replaces a secret whose answer was lost.
func createChannel(ctx context.Context, env *engine.Env, k *engine.Kind, plan kind.Values, body api.Object) (*api.Answer, error) {
	answer, err := k.Post(ctx, env, plan, body)
	if err != nil || !keepsSecret(plan) || api.Text(answer.Body, "secret") != "" {
		return answer, err
	}
	return rotateChannel(ctx, env, k, kind.Values{"organization": api.Text(answer.Body, "organization_id"), "id": api.Text(answer.Body, "id")})
}

func changeChannel(ctx context.Context, env *engine.Env, k *engine.Kind, state, plan kind.Values, patch api.Object, etag string) (*api.Answer, error) {
	answer, err := k.PatchItem(ctx, env, state, patch, etag)
	if err != nil || !keepsSecret(plan) || !kind.IsUnknown(plan["secret"]) {
		return answer, err
	}
	return rotateChannel(ctx, env, k, state)
}

func rotateChannel(ctx context.Context, env *engine.Env, k *engine.Kind, channel kind.Values) (*api.Answer, error) {
	path, err := engine.Expand(k.Item+"/actions/rotate", channel)
	if err != nil {
		return nil, err
	}
	// If this answer is lost too, the state has no secret and the next plan rotates again.
	return env.Client.Do(ctx, api.Call{Method: http.MethodPost, Path: path, Key: engine.RandomKey()})
}

func keepsSecret(values kind.Values) bool {
	return values["type"] == "webhook" && values["store_in_state"] == true
}

func finishChannel(values kind.Values, object api.Object) {
	if secret := api.Text(object, "secret"); secret != "" && keepsSecret(values) {
		values["secret"] = secret
	} else if !keepsSecret(values) || kind.IsUnknown(values["secret"]) {
		values["secret"] = nil
	}
}
