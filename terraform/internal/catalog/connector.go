package catalog

import (
	"context"
	"net"
	"strings"
	"time"

	"github.com/penstock/terraform-provider-penstock/internal/api"
	"github.com/penstock/terraform-provider-penstock/internal/check"
	"github.com/penstock/terraform-provider-penstock/internal/engine"
	"github.com/penstock/terraform-provider-penstock/internal/kind"
)

const (
	secretsVersion   = "secrets_wo_version"
	anotherConnector = "Add another connector, then remove this one."
)

// Connector copies messages between a stream and an outside system.
var Connector = &engine.Kind{
	Name: "connector",
	Doc: "Copies messages between a stream and Kafka, RabbitMQ or a webhook. Its secrets are never kept in plan or state (Terraform 1.11). " +
		"Destroying it discards its position, so a new connector begins at `start` again.",
	Collection:   "/v1/accounts/{account}/connectors",
	Item:         "/v1/accounts/{account}/connectors/{id}",
	Parent:       Account,
	ParentAttr:   "account",
	NameField:    "name",
	Identity:     []string{"account", "id"},
	CreateSchema: "ConnectorCreate", PatchSchema: "ConnectorPatch", ObjectSchema: "Connector",
	Example:  "such as acme/prod/orders/to-kafka",
	Validate: validateConnector,
	Hidden:   engine.Hidden{What: "A secret or the webhook's URL", Field: "secrets_version"},
	Plan:     planConnector,
	Create:   createConnector,
	Amend:    amendConnector,
	AmendOn:  secretsVersion,
	Related:  []string{"stream", "dead_letter_subject", "subject_prefix", "filter_subjects"},
	Attrs: append([]kind.Attr{
		id("`conn_…`"),
		account(kind.Refused, "connector"),
		displayName(),
		{Name: "type", Type: kind.String, Mode: kind.Required, Change: kind.Refused, Remedy: anotherConnector, Doc: "The system and the direction; `in` writes to the stream",
			OneOf: []string{"kafka_in", "kafka_out", "rabbitmq_in", "rabbitmq_out", "webhook_out"}},
		{Name: "stream", Type: kind.String, Mode: kind.Required, Change: kind.Refused, Remedy: anotherConnector, Check: check.StreamName, Doc: "Name of the stream"},
		unset(oneOf("start", "Where a new or reset connector begins", "all", "new"), "all"),
		unset(oneOf("on_error", "What happens to a message that can never pass", "stall", "dead_letter"), "stall"),
		{Name: "dead_letter_subject", Type: kind.String, Mode: kind.Optional, Check: check.LiteralSubject, Doc: "Required for `dead_letter`. Another stream must store it"},
		{Name: "subject_prefix", Type: kind.String, Mode: kind.Optional, Check: check.LiteralSubject, Doc: "Required for inbound connectors. The stream must store the subjects below it"},
		subjects("filter_subjects", "What an outbound connector copies; by default the whole stream"),
		boolean("paused", "A paused connector keeps its position"),
		{Name: "tls", Type: kind.Object, Mode: kind.Follow, Unset: kind.ByMember, Doc: "TLS towards the outside system", Attrs: []kind.Attr{
			unset(boolean("enabled", "By default true, unless an address has a scheme without TLS. Public addresses require it"), kind.ByServer),
			trimmed("ca", "PEM certificates to trust instead of the public authorities"),
			trimmed("certificate", "The client's PEM certificate chain; its key is `tls_key_wo`"),
		}},
		{Name: "kafka", Type: kind.Object, Mode: kind.Follow, Doc: "Required for the Kafka types", Attrs: []kind.Attr{
			hosts("bootstrap_servers"),
			{Name: "topic", Type: kind.String, Mode: kind.Required, Change: kind.Refused, Remedy: anotherConnector, Normalize: strings.TrimSpace, Doc: "An existing topic"},
			unset(oneOf("sasl_mechanism", "By default `PLAIN` with a `username`", "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"), kind.ByServer),
			trimmed("username", "The SASL user"),
			unset(trimmed("key", "For `kafka_out`: `subject` (the default), `token:N`, `header:Name`, `original` or `none`"), kind.ByServer),
			unset(oneOf("guarantee", "For `kafka_out`; by default `exactly_once`", "exactly_once", "at_least_once"), kind.ByServer),
			{Name: "max_request_bytes", Type: kind.Size, Mode: kind.Optional, Min: 64 << 10, Max: 9 << 20,
				Doc: "For `kafka_out`: the largest request that the brokers accept; by default 9MiB, or 1MB for Azure Event Hubs"},
		}},
		{Name: "rabbitmq", Type: kind.Object, Mode: kind.Follow, Doc: "Required for the RabbitMQ types", Attrs: []kind.Attr{
			hosts("hosts"),
			unset(trimmed("vhost", "The virtual host"), "/"),
			trimmed("username", "Required, unless the client's certificate logs in"),
			trimmed("queue", "An existing queue, for `rabbitmq_in`"),
			trimmed("exchange", "For `rabbitmq_out`; by default the default exchange"),
			trimmed("routing_key", "For `rabbitmq_out`; by default the message's subject"),
			boolean("deduplicate", "For `rabbitmq_in`: drops repeats of a `message_id` within the stream's duplicate window"),
		}},
		{Name: "webhook", Type: kind.Object, Mode: kind.Follow, Unset: kind.ByMember, Doc: "For `webhook_out`, whose address is `url_wo`", Attrs: []kind.Attr{
			{Name: "concurrency", Type: kind.Int, Mode: kind.Follow, Unset: int64(1), Min: 1, Max: 16, Doc: "Requests at a time; 1 keeps the order"},
			trimmed("content_type", "For messages without a `Content-Type` header; by default `application/octet-stream`"),
			{Name: "max_attempts", Type: kind.Int, Mode: kind.Follow, Unset: int64(10), Min: 2, Max: 100,
				Doc: "The failed calls after which a message becomes a dead letter; those during an outage do not count. Needs the `on_error` `dead_letter` and a `concurrency` above 1"},
			{Name: "retry_delays", Type: kind.DurationList, Mode: kind.Follow, Unset: kind.ByServer,
				Doc: "The waits before a message's retries, each from 1s to 1h; the last one repeats. By default 10s, 1m and 5m. Applies where `max_attempts` does"},
			{Name: "timeout", Type: kind.Duration, Mode: kind.Follow, Unset: "10s", Min: int64(time.Second), Max: int64(5 * time.Minute), Doc: "How long a call may take"},
		}},
		connectorSecret("password_wo", "The password of `username`"),
		connectorSecret("tls_key_wo", "The unencrypted PEM key of `tls.certificate`"),
		connectorSecret("url_wo", "The webhook's URL"),
		connectorSecret("authorization_wo", "The value of the webhook's `Authorization` header"),
		connectorSecret("signing_secret_wo", "The webhook's signing secret: `whsec_` and 24 to 64 bytes in base64"),
		connectorSecret("second_signing_secret_wo", "Signs each request too, so that the receiver can change its secret"),
		{Name: secretsVersion, Type: kind.Int, Mode: kind.Optional, Local: true,
			Doc: "Raise it to write the secrets again. A password, key, authorization or second signing secret that is no longer configured is then removed"},
		timeouts(),
	}, stamps()...),
}

func trimmed(name, doc string) kind.Attr {
	a := text(name, doc)
	a.Normalize = strings.TrimSpace
	return a
}

// connectorSecret is Local because the API takes it inside another field.
func connectorSecret(name, doc string) kind.Attr {
	return kind.Attr{Name: name, Type: kind.String, Mode: kind.Optional, Local: true, WriteOnly: true, Sensitive: true, Doc: doc}
}

func hosts(name string) kind.Attr {
	return kind.Attr{Name: name, Type: kind.List, Mode: kind.Required, Check: hostCheck{}, Normalize: bareHost, Doc: "The brokers to connect to"}
}

// bareHost returns an address as the server stores it.
func bareHost(address string) string {
	if _, rest, found := strings.Cut(address, "://"); found {
		address = rest
	}
	return strings.ToLower(strings.TrimSuffix(strings.TrimSpace(address), "/"))
}

// hostCheck refuses addresses that would put a password into the state or read back differently.
type hostCheck struct{}

func (hostCheck) Describe() string { return "Each is `host:port`, with or without a scheme" }

func (hostCheck) Fault(value string) string {
	address := bareHost(value)
	switch _, port, err := net.SplitHostPort(address); {
	case strings.Contains(address, "@"):
		return "A login in the address would be kept in the state. Use username and password_wo."
	case strings.ContainsAny(address, ",; \t\n"):
		return "Give each host as an entry of its own, for example with split(\",\", …)."
	case strings.ContainsAny(address, "/?"):
		return "An address takes no path or query. A virtual host goes into vhost."
	case err != nil || port == "":
		return "Write the address as host:port."
	}
	return ""
}

func validateConnector(config kind.Values) []engine.Fault {
	system, direction, found := strings.Cut(textOf(config, "type"), "_")
	if !found {
		return nil
	}
	var faults []engine.Fault
	for _, rule := range []struct {
		attr              string
		applies, required bool
	}{
		{"kafka", system == "kafka", true}, {"rabbitmq", system == "rabbitmq", true}, {"webhook", system == "webhook", false},
		{"subject_prefix", direction == "in", true}, {"filter_subjects", direction == "out", false},
	} {
		if rule.applies && rule.required && config[rule.attr] == nil {
			faults = append(faults, engine.Fault{Attr: rule.attr, Text: "A connector of this type needs " + rule.attr + "."})
		} else if !rule.applies && filled(config, rule.attr) {
			faults = append(faults, engine.Fault{Attr: rule.attr, Text: "A connector of this type takes no " + rule.attr + "."})
		}
	}
	return faults
}

func planConnector(_ context.Context, _ *engine.Env, step *engine.PlanStep) error {
	if step.State == nil && step.Plan["type"] == "webhook_out" && step.Config["signing_secret_wo"] == nil {
		step.Warnings = append(step.Warnings, "The receiver cannot verify this webhook's signatures unless you set signing_secret_wo.")
	}
	// The server derives the default mechanism from the user name.
	if kafka, ok := step.Plan["kafka"].(kind.Values); ok && at(step.Config, "kafka", "sasl_mechanism") == nil &&
		(kafka["username"] == nil) != (at(step.State, "kafka", "username") == nil) {
		kafka["sasl_mechanism"] = kind.Unknown
	}
	return nil
}

func createConnector(ctx context.Context, env *engine.Env, k *engine.Kind, plan kind.Values, body api.Object) (*api.Answer, error) {
	addSecrets(body, plan, true)
	return k.Post(ctx, env, plan, body)
}

// amendConnector sends the secrets when their version changes, and with a new destination, for which the API requires them.
func amendConnector(_ context.Context, _ *engine.Env, config, state kind.Values, patch api.Object) error {
	if config[secretsVersion] != state[secretsVersion] {
		patch["secrets"] = api.Object{"password": nil, "tls_key": nil, "authorization": nil, "second_signing_secret": nil}
		addSecrets(patch, config, true)
	} else if patch["kafka"] != nil || patch["rabbitmq"] != nil || patch["tls"] != nil {
		addSecrets(patch, config, false)
	}
	return nil
}

func addSecrets(body api.Object, config kind.Values, withSigningSecret bool) {
	for field, parent := range map[string]string{"password": "secrets", "tls_key": "secrets", "authorization": "secrets", "signing_secret": "secrets", "second_signing_secret": "secrets", "url": "webhook"} {
		if known(config, field+"_wo") && (withSigningSecret || field != "signing_secret") {
			present, _ := body[parent].(api.Object)
			body[parent] = with(present, field, config[field+"_wo"])
		}
	}
}
