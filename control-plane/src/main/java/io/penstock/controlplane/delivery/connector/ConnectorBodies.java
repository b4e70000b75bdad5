package io.penstock.controlplane.delivery.connector;

import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorState;
import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectorapi.Definition;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.web.Shown;
import jakarta.annotation.Nullable;
import java.time.Instant;
import java.util.List;

/** The request and response bodies of the connector routes. */
public final class ConnectorBodies {
    private static final String START =
            "Where a new or reset connector begins: `all` (the default) or `new`. `rabbitmq_in` takes only `all`.";
    private static final String ON_ERROR =
            "What happens to a message that can never pass: `stall` (the default) or `dead_letter`.";
    private static final String DEAD_LETTERS = "Required with `on_error: dead_letter`. Another stream must store it.";
    private static final String PREFIX =
            "Required for inbound connectors. The stream must store the subjects below it.";
    private static final String FILTERS = "For outbound connectors. Empty means the whole stream.";

    private static final String CONTENT_TYPE =
            "For messages without a `Content-Type` header. By default `application/octet-stream`.";

    private static final String MAX_ATTEMPTS =
            "The failed calls after which a message becomes a dead letter, by default 10. Calls during an outage do not count. "
                    + "It applies with `on_error: dead_letter` and a `concurrency` above 1.";
    private static final String RETRY_DELAYS =
            "The waits before a message's retries, each from 1s to 1h; the last one repeats. By default 10s, 1m and 5m. "
                    + "They apply where `max_attempts` does.";
    private static final String TIMEOUT = "How long a call may take, from 1s to 5m. By default 10s.";

    private ConnectorBodies() {}

    /** A connector as it is shown. */
    @Schema
    public record Connector(
            @Doc(id = "conn") String id,
            @Doc(id = "acct") String accountId,
            String name,
            ConnectorType type,
            String stream,
            @Doc(START) Definition.Start start,
            @Doc(ON_ERROR) Definition.OnError onError,
            @Nullable @Doc(DEAD_LETTERS) String deadLetterSubject,
            @Nullable @Doc(PREFIX) String subjectPrefix,
            @Doc(FILTERS) List<String> filterSubjects,
            ConnectorTls tls,
            @Nullable ConnectorKafka kafka,
            @Nullable ConnectorRabbitMq rabbitmq,
            @Nullable ConnectorWebhook webhook,

            @Doc(
                    value = "The secrets that are stored.",
                    values = {"password", "tls_key", "authorization", "url", "signing_secret", "second_signing_secret"})
            List<String> secretsSet,

            @Doc("Rises whenever a secret or the webhook's URL is written or removed.")
            long secretsVersion,

            @Nullable @Doc("A webhook's generated signing secret. Only the answer to the creation has it.")
            String signingSecret,

            boolean paused,
            @Doc("The ETag does not cover it.") ConnectorStatus status,
            Instant createdAt,
            Instant updatedAt,
            String etag)
            implements Shown {}

    /** A new connector. */
    @Schema(input = true)
    public record ConnectorCreate(
            @Doc(
                    value = "Unique in the account.",
                    required = true,
                    minLength = 1,
                    maxLength = 100,
                    examples = "orders-from-kafka")
            String name,

            @Doc(
                    required = true,
                    values = {"kafka_in", "kafka_out", "rabbitmq_in", "rabbitmq_out", "webhook_out"})
            String type,

            @Doc(required = true, minLength = 1, maxLength = 255, examples = "ORDERS")
            String stream,

            @Nullable
            @Doc(
                    value = START,
                    values = {"all", "new"})
            String start,

            @Nullable
            @Doc(
                    value = ON_ERROR,
                    values = {"stall", "dead_letter"})
            String onError,

            @Nullable @Doc(DEAD_LETTERS) String deadLetterSubject,
            @Nullable @Doc(PREFIX) String subjectPrefix,
            @Nullable @Doc(FILTERS) List<String> filterSubjects,
            @Nullable ConnectorTls tls,
            @Nullable ConnectorKafka kafka,
            @Nullable ConnectorRabbitMq rabbitmq,
            @Nullable ConnectorWebhookInput webhook,
            @Nullable ConnectorSecretsInput secrets,

            @Nullable @Doc("A paused connector can be tested before it copies anything.")
            Boolean paused) {}

    /** A merge patch. Nested objects are merged too. */
    @Schema(input = true)
    public record ConnectorPatch(
            @Doc(minLength = 1, maxLength = 100) String name,

            @Nullable
            @Doc(
                    value = "Takes effect at the next reset.",
                    values = {"all", "new"})
            String start,

            @Nullable
            @Doc(
                    value = ON_ERROR,
                    values = {"stall", "dead_letter"})
            String onError,

            @Nullable @Doc(DEAD_LETTERS) String deadLetterSubject,
            @Nullable @Doc(PREFIX) String subjectPrefix,
            @Nullable @Doc(FILTERS) List<String> filterSubjects,
            @Nullable ConnectorTls tls,
            @Nullable ConnectorKafka kafka,
            @Nullable ConnectorRabbitMq rabbitmq,
            @Nullable ConnectorWebhookInput webhook,
            @Nullable ConnectorSecretsInput secrets,
            @Nullable Boolean paused) {}

    /** TLS towards the destination. */
    @Schema(input = true)
    public record ConnectorTls(
            @Nullable
            @Doc("By default true, unless an address has a scheme without TLS. Public destinations require TLS.")
            Boolean enabled,

            @Nullable @Doc("PEM certificates to trust instead of the public authorities.")
            String ca,

            @Nullable @Doc("The client's PEM certificate chain. Its key is `secrets.tls_key`.")
            String certificate) {}

    /** The settings of both Kafka types. */
    @Schema(input = true)
    public record ConnectorKafka(
            @Doc(
                    value = "Required. Stored as `host:port`. An entry may have a scheme, or list several hosts.",
                    examples = "kafka.example.com:9092")
            List<String> bootstrapServers,

            @Doc("Required. It cannot be changed.") String topic,

            @Nullable
            @Doc(
                    value = "By default `PLAIN` with a `username`, and no login without one.",
                    values = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"})
            String saslMechanism,

            @Nullable String username,

            @Nullable @Doc("For `kafka_out`: `subject` (the default), `token:N`, `header:Name`, `original` or `none`.")
            String key,

            @Nullable
            @Doc(
                    value = "For `kafka_out`. By default `exactly_once`.",
                    values = {"exactly_once", "at_least_once"})
            String guarantee,

            @Nullable
            @Doc(
                    value =
                            "For `kafka_out`: the largest request that the brokers accept. By default 9 MiB, or 1,000,000 for Azure Event Hubs.",
                    minimum = Definitions.MIN_REQUEST_BYTES,
                    maximum = Definition.Kafka.MAX_REQUEST_BYTES)
            Integer maxRequestBytes) {}

    /** The settings of both RabbitMQ types. */
    @Schema(input = true)
    public record ConnectorRabbitMq(
            @Doc(
                    value =
                            "Required. Stored as `host:port`. An `amqps://` or `amqp://` URL also sets the user name, password and virtual host that it contains.",
                    examples = "rabbit.example.com:5671")
            List<String> hosts,

            @Nullable @Doc("By default `/`.") String vhost,

            @Nullable @Doc("Required, unless the client's certificate logs in.")
            String username,

            @Nullable @Doc("Required for `rabbitmq_in`.") String queue,

            @Nullable @Doc("For `rabbitmq_out`. Empty or left out means the default exchange.")
            String exchange,

            @Nullable @Doc("For `rabbitmq_out`. By default the message's subject.")
            String routingKey,

            @Nullable @Doc("For `rabbitmq_in`: drops repeats of a `message_id` within the stream's duplicate window.")
            Boolean deduplicate) {}

    /** A webhook as it is shown. */
    @Schema
    public record ConnectorWebhook(
            @Doc("The URL without its path and query, which are kept secret.")
            String origin,

            int concurrency,
            @Nullable @Doc(CONTENT_TYPE) String contentType,
            @Doc(MAX_ATTEMPTS) int maxAttempts,

            @Doc(value = RETRY_DELAYS, format = "duration-go")
            List<String> retryDelays,

            @Doc(value = TIMEOUT, format = "duration-go") String timeout) {}

    /** A webhook as it is written. */
    @Schema(input = true)
    public record ConnectorWebhookInput(
            @Doc(value = "Required at the creation.", writeOnly = true)
            String url,

            @Nullable @Doc(value = "Requests at a time. The default of 1 keeps the order.", minimum = 1, maximum = 16)
            Integer concurrency,

            @Nullable @Doc(value = CONTENT_TYPE, examples = "application/json")
            String contentType,

            @Nullable @Doc(value = MAX_ATTEMPTS, minimum = 2, maximum = Definitions.MAX_ATTEMPTS)
            Integer maxAttempts,

            @Nullable
            @Doc(
                    value = RETRY_DELAYS,
                    format = "duration-go",
                    maxItems = Definitions.MAX_RETRY_DELAYS,
                    examples = "10s")
            List<String> retryDelays,

            @Nullable @Doc(value = TIMEOUT, format = "duration-go", examples = "30s")
            String timeout) {}

    /** Secrets as they are written. */
    @Schema(
            input = true,
            description =
                    "Null removes a secret. After a change of the hosts, `tls.enabled` or `tls.ca`, enter the stored ones again, except `signing_secret`.")
    public record ConnectorSecretsInput(
            @Nullable @Doc(writeOnly = true) String password,

            @Nullable @Doc(value = "The unencrypted PEM key of `tls.certificate`.", writeOnly = true)
            String tlsKey,

            @Nullable @Doc(value = "The value of a webhook's `Authorization` header.", writeOnly = true)
            String authorization,

            @Nullable
            @Doc(
                    value = "`whsec_` and 24 to 64 bytes in base64. A new webhook without it gets a generated one.",
                    writeOnly = true)
            String signingSecret,

            @Nullable
            @Doc(value = "Signs each request too, so that the receiver can change its secret.", writeOnly = true)
            String secondSigningSecret) {}

    /** What a connector is doing. */
    @Schema
    public record ConnectorStatus(
            ConnectorState state,
            @Nullable Cause cause,
            @Nullable @Doc("Why it is not running.") String reason,

            @Nullable
            @Doc("Names the message or the missing records at which it stalls or retries, if `skip` can pass them.")
            String blockedAt,

            @Nullable @Doc("The messages still to copy, when known.")
            Long lag,

            @Nullable Instant lastSuccessAt,

            @Nullable @Doc("The newest failure. It stays after the connector recovers.")
            String lastError,

            @Nullable Instant lastErrorAt,

            @Doc("Since the creation or the last reset. The counts can miss the seconds before a restart.")
            long copied,

            @Doc("Messages left out as loops or repeated ids, or by `skip`.")
            long skipped,

            long deadLettered) {}

    /** What a connector is to skip. */
    @Schema(input = true)
    public record ConnectorSkip(
            @Doc(value = "The status's `blocked_at`.", required = true, minLength = 1, maxLength = 255)
            String position) {}

    /** The result of a connection test. */
    @Schema
    public record ConnectorTest(boolean ok, @Nullable Cause cause, String message) {}
}
