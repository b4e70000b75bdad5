package io.penstock.connectorapi;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/**
 * A connector's validated settings, with defaults filled in and without secrets. A field that does not apply to the
 * type is null.
 *
 * @param filterSubjects never null; empty for the whole stream
 * @param tls never null
 */
public record Definition(
        ConnectorType type,
        String stream,
        Start start,
        OnError onError,
        String deadLetterSubject,
        String subjectPrefix,
        List<String> filterSubjects,
        Tls tls,
        Kafka kafka,
        RabbitMq rabbitmq,
        Webhook webhook) {

    /** Where a new or reset connector begins. */
    public enum Start implements WireName {
        ALL,
        NEW
    }

    /** What happens to a message that can never pass. */
    public enum OnError implements WireName {
        STALL,
        DEAD_LETTER
    }

    /** Whether Kafka is written in transactions. */
    public enum Guarantee implements WireName {
        EXACTLY_ONCE,
        AT_LEAST_ONCE
    }

    /**
     * TLS towards the destination.
     *
     * @param ca PEM certificates to trust, or null for the system's
     * @param certificate the client's PEM chain, or null
     */
    public record Tls(boolean enabled, String ca, String certificate) {}

    /**
     * A Kafka topic.
     *
     * @param bootstrapServers each is {@code host:port}, with an IPv6 address in brackets
     * @param saslMechanism {@code PLAIN}, {@code SCRAM-SHA-256}, {@code SCRAM-SHA-512}, or null for no login
     * @param key {@code subject}, {@code token:N} (from 1), {@code header:Name}, {@code original} or {@code none}
     * @param maxRequestBytes the largest request that the brokers accept, or null for the worker's default
     */
    public record Kafka(
            List<String> bootstrapServers,
            String topic,
            String saslMechanism,
            String username,
            String key,
            Guarantee guarantee,
            Integer maxRequestBytes) {
        /** The upper limit of {@code maxRequestBytes}: a payload of 8 MiB, and headers. */
        public static final int MAX_REQUEST_BYTES = 9 << 20;
    }

    /**
     * A RabbitMQ queue or exchange.
     *
     * @param hosts each is {@code host:port}, with an IPv6 address in brackets
     * @param exchange empty for the default exchange
     * @param routingKey null for the message's subject
     */
    public record RabbitMq(
            List<String> hosts,
            String vhost,
            String username,
            String queue,
            String exchange,
            String routingKey,
            boolean deduplicate) {}

    /**
     * An HTTP endpoint.
     *
     * @param origin scheme, host and port; the whole URL is {@link ConnectorSecrets#url}
     * @param contentType for messages without one, or null for {@code application/octet-stream}
     * @param retryDelays durations such as {@code 1m30s}, like {@code timeout}; the last one repeats
     */
    public record Webhook(
            String origin,
            int concurrency,
            String contentType,
            Integer maxAttempts,
            List<String> retryDelays,
            String timeout) {
        public static final int DEFAULT_MAX_ATTEMPTS = 10;
        public static final List<String> DEFAULT_RETRY_DELAYS = List.of("10s", "1m", "5m");
        public static final String DEFAULT_TIMEOUT = "10s";

        /** Earlier releases stored and sent none of the last three settings. */
        public Webhook {
            maxAttempts = Objects.requireNonNullElse(maxAttempts, DEFAULT_MAX_ATTEMPTS);
            retryDelays = Objects.requireNonNullElse(retryDelays, DEFAULT_RETRY_DELAYS);
            timeout = Objects.requireNonNullElse(timeout, DEFAULT_TIMEOUT);
        }

        public Webhook(String origin, int concurrency, String contentType) {
            this(origin, concurrency, contentType, null, null, null);
        }
    }

    /** Whether later messages pass a failed one. That needs dead letters, and a webhook that promises no order. */
    public boolean retriesEachMessage() {
        return webhook != null && webhook.concurrency() > 1 && onError == OnError.DEAD_LETTER;
    }

    /**
     * A digest of the settings that decide who receives the secrets. Secrets are sealed with it, so its computation
     * must never change.
     */
    public String destination() {
        List<String> hosts = switch (type) {
            case KAFKA_IN, KAFKA_OUT -> kafka.bootstrapServers();
            case RABBITMQ_IN, RABBITMQ_OUT -> rabbitmq.hosts();
            case WEBHOOK_OUT -> List.of(webhook.origin());
        };
        String text = String.join(
                "\n",
                type.wire(),
                String.join(",", new TreeSet<>(hosts)),
                Boolean.toString(tls.enabled()),
                Objects.toString(tls.ca(), "").replaceAll("\\s", ""));
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JDK offers no SHA-256", e);
        }
    }
}
