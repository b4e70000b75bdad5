package io.penstock.controlplane.delivery.connector;

import static io.penstock.controlplane.delivery.connector.Fields.check;
import static io.penstock.controlplane.delivery.connector.Fields.choice;
import static io.penstock.controlplane.delivery.connector.Fields.optional;
import static io.penstock.controlplane.delivery.connector.Fields.required;
import static io.penstock.controlplane.delivery.connector.Fields.unused;

import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectorapi.Definition;
import io.penstock.controlplane.delivery.connector.ConnectorBodies.ConnectorCreate;
import io.penstock.controlplane.delivery.connector.ConnectorBodies.ConnectorKafka;
import io.penstock.controlplane.delivery.connector.ConnectorBodies.ConnectorRabbitMq;
import io.penstock.controlplane.delivery.connector.ConnectorBodies.ConnectorTls;
import io.penstock.controlplane.delivery.connector.ConnectorBodies.ConnectorWebhookInput;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.platform.web.SubjectPatterns;
import io.penstock.egress.WebhookUrl;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.text.WorkerSettings;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/** Validates a connector's settings and fills in their defaults. Pure. */
final class Definitions {
    /** Below the broker's bound for a consumer, because every lease carries the definition. */
    static final int MAX_FILTERS = 256;

    static final int MAX_CONCURRENCY = 16;
    static final int MAX_ATTEMPTS = 100;
    static final int MAX_RETRY_DELAYS = 32;
    static final int MIN_REQUEST_BYTES = 64 << 10;

    private static final Duration MAX_RETRY_DELAY = Duration.ofHours(1);
    private static final Duration MAX_TIMEOUT = Duration.ofMinutes(5);
    private static final int MAX_NAME_BYTES = 255;
    private static final int MAX_PREFIX_BYTES = 200;
    private static final List<String> MECHANISMS = List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512");

    private Definitions() {}

    static Definition of(ConnectorCreate form) {
        ConnectorType type = choice("type", form.type(), ConnectorType.values(), null);
        String stream = required("stream", form.stream(), MAX_NAME_BYTES);
        check(Names.isBrokerName(stream), "stream", Names.BROKER_RULE);
        Definition.Start start = choice("start", form.start(), Definition.Start.values(), Definition.Start.ALL);
        check(
                type != ConnectorType.RABBITMQ_IN || start == Definition.Start.ALL,
                "start",
                "a queue is always read from its oldest message; use all");
        Definition.OnError onError =
                choice("on_error", form.onError(), Definition.OnError.values(), Definition.OnError.STALL);
        String deadLetters = optional("dead_letter_subject", form.deadLetterSubject(), MAX_NAME_BYTES);
        check(
                deadLetters != null || onError == Definition.OnError.STALL,
                "dead_letter_subject",
                "it is required when failed messages become dead letters");
        if (type.inbound()) {
            unused("filter_subjects", form.filterSubjects(), type);
        } else {
            unused("subject_prefix", form.subjectPrefix(), type);
        }
        Definition.Tls tls = tls(Objects.requireNonNullElse(form.tls(), new ConnectorTls(null, null, null)));
        Definition definition = new Definition(
                type,
                stream,
                start,
                onError,
                deadLetters == null ? null : literal("dead_letter_subject", deadLetters),
                type.inbound() ? prefix(form.subjectPrefix()) : null,
                filters(Objects.requireNonNullElse(form.filterSubjects(), List.of())),
                tls,
                applies("kafka", form.kafka(), type) ? kafka(form.kafka(), type, tls) : null,
                applies("rabbitmq", form.rabbitmq(), type) ? rabbitMq(form.rabbitmq(), type, tls) : null,
                applies("webhook", form.webhook(), type) ? webhook(form.webhook(), tls) : null);
        if (definition.webhook() != null && !definition.retriesEachMessage()) {
            refuseRetrySettings(definition.webhook());
        }
        return definition;
    }

    static WebhookUrl url(String given) {
        try {
            return WebhookUrl.parse(Objects.toString(Fields.stripped(given), ""));
        } catch (IllegalArgumentException wrong) {
            throw Fields.invalid("webhook.url", wrong.getMessage());
        }
    }

    /** A type requires the section that its name begins with, and refuses the others. */
    private static boolean applies(String section, Object given, ConnectorType type) {
        if (!type.wire().startsWith(section)) {
            unused(section, given, type);
            return false;
        }
        check(given != null, section, "it is required for " + type.wire());
        return true;
    }

    private static String prefix(String given) {
        return literal(
                "subject_prefix",
                required("subject_prefix", given, MAX_PREFIX_BYTES).replaceFirst("\\.[*>]?$", ""));
    }

    private static String literal(String field, String subject) {
        check(
                SubjectPatterns.isPattern(subject) && !Subjects.hasWildcard(subject),
                field,
                "a subject without wildcards and spaces, such as orders.imported");
        check(
                Stream.of("$", "_INBOX", "_R_").noneMatch(subject::startsWith),
                field,
                "subjects that begin with $, _INBOX or _R_ are reserved");
        return subject;
    }

    private static List<String> filters(List<String> given) {
        check(given.size() <= MAX_FILTERS, "filter_subjects", "at most " + MAX_FILTERS + " subjects");
        List<String> filters = given.stream()
                .map(one -> optional("filter_subjects", one, MAX_NAME_BYTES))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        filters.forEach(one ->
                check(SubjectPatterns.isPattern(one), "filter_subjects", one + " is not a subject such as orders.>"));
        return filters;
    }

    private static Definition.Tls tls(ConnectorTls form) {
        Definition.Tls tls = new Definition.Tls(
                Objects.requireNonNullElse(form.enabled(), true),
                PemText.certificates("tls.ca", form.ca()),
                PemText.certificates("tls.certificate", form.certificate()));
        check(
                tls.enabled() || (tls.ca() == null && tls.certificate() == null),
                "tls.enabled",
                "certificates need TLS; turn it on or remove them");
        return tls;
    }

    private static Definition.Kafka kafka(ConnectorKafka form, ConnectorType type, Definition.Tls tls) {
        List<String> servers = HostList.KAFKA.hosts(form.bootstrapServers(), tls.enabled());
        String topic = required("kafka.topic", form.topic(), MAX_NAME_BYTES);
        check(
                topic.matches("(?!\\.{1,2}$)[\\w.-]{1,249}"),
                "kafka.topic",
                "one topic of up to 249 letters, digits and . _ -");
        String username = optional("kafka.username", form.username(), MAX_NAME_BYTES);
        String mechanism = Fields.stripped(form.saslMechanism());
        if (mechanism != null) {
            mechanism = mechanism.toUpperCase(Locale.ROOT).replace('_', '-');
            check(
                    MECHANISMS.contains(mechanism),
                    "kafka.sasl_mechanism",
                    "only " + String.join(", ", MECHANISMS) + " are supported");
            check(username != null, "kafka.username", "it is required with a sasl_mechanism");
        } else if (username != null) {
            mechanism = MECHANISMS.getFirst();
        }
        if (type.inbound()) {
            unused("kafka.key", form.key(), type);
            unused("kafka.guarantee", form.guarantee(), type);
            unused("kafka.max_request_bytes", form.maxRequestBytes(), type);
            return new Definition.Kafka(servers, topic, mechanism, username, null, null, null);
        }
        Integer largest = form.maxRequestBytes();
        check(
                largest == null || (largest >= MIN_REQUEST_BYTES && largest <= Definition.Kafka.MAX_REQUEST_BYTES),
                "kafka.max_request_bytes",
                "from " + MIN_REQUEST_BYTES + " to " + Definition.Kafka.MAX_REQUEST_BYTES + " bytes");
        return new Definition.Kafka(
                servers,
                topic,
                mechanism,
                username,
                key(form.key()),
                choice(
                        "kafka.guarantee",
                        form.guarantee(),
                        Definition.Guarantee.values(),
                        Definition.Guarantee.EXACTLY_ONCE),
                largest);
    }

    private static String key(String given) {
        String[] parts = Objects.requireNonNullElse(optional("kafka.key", given, MAX_NAME_BYTES), "subject")
                .split(" *: *", 2);
        parts[0] = parts[0].toLowerCase(Locale.ROOT);
        String key = String.join(":", parts);
        check(
                key.matches("subject|original|none|token:[1-9]\\d{0,2}|header:[!-9;-~]+"),
                "kafka.key",
                "subject, token:N (from 1), header:Name, original or none");
        return key;
    }

    private static Definition.RabbitMq rabbitMq(ConnectorRabbitMq form, ConnectorType type, Definition.Tls tls) {
        List<String> hosts = HostList.RABBITMQ.hosts(form.hosts(), tls.enabled());
        String vhost = Objects.requireNonNullElse(optional("rabbitmq.vhost", form.vhost(), MAX_NAME_BYTES), "/");
        String username = optional("rabbitmq.username", form.username(), MAX_NAME_BYTES);
        check(
                username != null || tls.certificate() != null,
                "rabbitmq.username",
                "it is required without a client certificate");
        if (type.inbound()) {
            unused("rabbitmq.exchange", form.exchange(), type);
            unused("rabbitmq.routing_key", form.routingKey(), type);
            return new Definition.RabbitMq(
                    hosts,
                    vhost,
                    username,
                    required("rabbitmq.queue", form.queue(), MAX_NAME_BYTES),
                    null,
                    null,
                    Objects.requireNonNullElse(form.deduplicate(), false));
        }
        unused("rabbitmq.queue", form.queue(), type);
        unused("rabbitmq.deduplicate", form.deduplicate(), type);
        return new Definition.RabbitMq(
                hosts,
                vhost,
                username,
                null,
                Objects.toString(optional("rabbitmq.exchange", form.exchange(), MAX_NAME_BYTES), ""),
                optional("rabbitmq.routing_key", form.routingKey(), MAX_NAME_BYTES),
                false);
    }

    private static Definition.Webhook webhook(ConnectorWebhookInput form, Definition.Tls tls) {
        WebhookUrl url = url(form.url());
        check(url.tls() == tls.enabled(), "tls.enabled", "the scheme of webhook.url decides it");
        int concurrency = Objects.requireNonNullElse(form.concurrency(), 1);
        check(
                concurrency >= 1 && concurrency <= MAX_CONCURRENCY,
                "webhook.concurrency",
                "from 1 to " + MAX_CONCURRENCY);
        String contentType = optional("webhook.content_type", form.contentType(), MAX_NAME_BYTES);
        check(
                contentType == null || contentType.matches("[\\w.+-]+/[\\w.+-]+( *;[ -~]+)?"),
                "webhook.content_type",
                "a media type such as application/json");
        Integer attempts = form.maxAttempts();
        check(
                attempts == null || (attempts >= 2 && attempts <= MAX_ATTEMPTS),
                "webhook.max_attempts",
                "from 2 to " + MAX_ATTEMPTS + ", because one failure cannot tell a bad message from an outage");
        return new Definition.Webhook(
                url.origin(),
                concurrency,
                contentType,
                attempts,
                retryDelays(form.retryDelays()),
                Fields.stripped(form.timeout()) == null
                        ? null
                        : duration("webhook.timeout", form.timeout(), MAX_TIMEOUT));
    }

    /** Null stands for the default. */
    private static List<String> retryDelays(List<String> given) {
        if (given == null) {
            return null;
        }
        check(
                !given.isEmpty() && given.size() <= MAX_RETRY_DELAYS,
                "webhook.retry_delays",
                "from 1 to " + MAX_RETRY_DELAYS + " delays");
        return given.stream()
                .map(one -> duration("webhook.retry_delays", one, MAX_RETRY_DELAY))
                .toList();
    }

    private static String duration(String field, String given, Duration max) {
        Duration value = WorkerSettings.time(required(field, given, MAX_NAME_BYTES));
        check(
                value != null && value.toSeconds() >= 1 && value.compareTo(max) <= 0,
                field,
                "a time from 1s to " + Durations.format(max.toNanos()) + " with its unit, such as 30s or 2m");
        return Durations.format(value.toNanos());
    }

    /** The defaults pass, because every webhook shows them. */
    private static void refuseRetrySettings(Definition.Webhook webhook) {
        String reason = "it needs on_error: dead_letter and a webhook.concurrency above 1;"
                + " any other webhook retries a message until it passes";
        check(webhook.maxAttempts() == Definition.Webhook.DEFAULT_MAX_ATTEMPTS, "webhook.max_attempts", reason);
        check(webhook.retryDelays().equals(Definition.Webhook.DEFAULT_RETRY_DELAYS), "webhook.retry_delays", reason);
    }
}
