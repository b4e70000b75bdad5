package io.penstock.jetstream.sourcing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.source.Source;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StreamSource;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** The requests by which a stream gets and removes its consumer on an origin, as nats-server sends them. Pure. */
final class ConsumerRequest {
    /** The API level that tells an origin from an earlier one of its name. */
    static final int IDENTITY_LEVEL = 5;

    /** The API level of sourcing consumers. An origin below it gets an ordinary consumer with a name of its own. */
    static final int SOURCING_LEVEL = 4;

    static final String IDENTITY = "Nats-Stream-Identity";

    private static final String API = "$JS.API";
    private static final long SECOND = 1_000_000_000L;
    private static final long ACK_WAIT = 22 * 3600 * SECOND;
    private static final long INACTIVE_THRESHOLD = 10 * SECOND;
    private static final Pattern TOKEN = Pattern.compile("[!-~]{0,64}");

    /** The stream that copies. */
    record Target(String stream, String account, String domain, Source.CopyId id) {
        Target(String stream, String account, String domain) {
            this(stream, account, domain, Source.CopyId.of(stream, account, domain));
        }
    }

    /** Where a consumer begins: at a sequence, at a time, or with neither at the first message. */
    record Start(long sequence, Instant time) {}

    record Message(String subject, byte[] headers, byte[] body) {}

    /**
     * What the origin says of the consumer. Names are wire bytes.
     *
     * @param acknowledged whether answers to flow control acknowledge its messages, which makes it durable
     * @param streamSequence it delivers what follows this one
     * @param identity empty when the origin tells none
     */
    record Created(
            String name,
            String deliverSubject,
            boolean acknowledged,
            long streamSequence,
            long consumerSequence,
            long pending,
            long heartbeatNanos,
            String identity) {}

    private final Source source;
    private final StreamSource config;
    private final Target target;
    private final String name;

    /** The filters that an external origin is asked to apply; empty for all subjects, and for any other origin. */
    private final List<String> checkedFilters;

    private final String requestSubject;

    /** @param shared whether another source of the stream has an origin of the same name */
    ConsumerRequest(Source source, Target target, boolean shared) {
        this.source = source;
        this.config = source.config();
        this.target = target;
        this.name = source.consumerName(target.id, shared);
        this.checkedFilters = config.external() == null || config.consumer() != null
                ? List.of()
                : source.filters().stream().map(Subjects::fromUtf8).toList();
        this.requestSubject = createSubject(name);
    }

    /** Whether a delivery is one that was asked for. An origin behind a link can send any subject. */
    boolean asksFor(String subject) {
        for (int i = 0; i < checkedFilters.size(); i++) {
            if (Subjects.matches(checkedFilters.get(i), subject)) {
                return true;
            }
        }
        return checkedFilters.isEmpty();
    }

    /** Whether this is a mirror of every message of an external origin. */
    boolean mirrorsAll() {
        return source.isMirror() && config.external() != null && config.consumer() == null && checkedFilters.isEmpty();
    }

    /**
     * Creates the consumer, or resets the one that the configuration names.
     *
     * @param identity the origin that is expected; empty for any
     * @param token a random token for the deliver subject
     */
    Message create(Start start, int level, String identity, String token) {
        String lines = "Nats-Required-Api-Level: " + level + "\r\n"
                + (level < IDENTITY_LEVEL ? "" : IDENTITY + ": " + identity + "\r\n");
        byte[] headers = level < SOURCING_LEVEL ? Headers.NONE : Headers.of(lines);
        if (config.consumer() != null) {
            return new Message(requestSubject, source.isMirror() ? Headers.NONE : headers, Headers.NONE);
        }
        String consumer = level < SOURCING_LEVEL ? name + "_" + token : name;
        ObjectNode request = JetStreamJson.object().put("stream_name", config.name());
        ObjectNode wanted = consumerConfig(request.putObject("config").put("name", consumer), start, token);
        if (level >= SOURCING_LEVEL) {
            wanted.put("sourcing", true);
        }
        request.put("action", "");
        List<String> filters = source.filters();
        if (filters.size() == 1) {
            wanted.put("filter_subject", filters.getFirst());
        } else if (filters.size() > 1) {
            filters.forEach(wanted.putArray("filter_subjects")::add);
        }
        return new Message(createSubject(consumer), headers, JetStreamJson.write(request));
    }

    private String createSubject(String consumer) {
        if (config.consumer() != null) {
            return subject("RESET", "." + config.consumer().name());
        }
        List<String> filters = source.filters();
        return subject("CREATE", filters.size() == 1 ? "." + consumer + "." + filters.getFirst() : "");
    }

    /** A request that every origin refuses. It has the subject of {@link #create}, so it needs no further permission. */
    Message probe() {
        ObjectNode body = JetStreamJson.object();
        if (config.consumer() == null) {
            body.put("stream_name", "").putObject("config");
        } else {
            body.put("seq", -1);
        }
        return new Message(requestSubject, Headers.NONE, JetStreamJson.write(body));
    }

    private ObjectNode consumerConfig(ObjectNode wanted, Start start, String token) {
        if (start.time != null) {
            wanted.put("deliver_policy", "by_start_time").put("opt_start_time", GoTime.format(start.time));
        } else if (start.sequence > 0) {
            wanted.put("deliver_policy", "by_start_sequence").put("opt_start_seq", start.sequence);
        } else {
            wanted.put("deliver_policy", "all");
        }
        String prefix = config.external() == null || config.external().deliver().isEmpty()
                ? "$JS"
                : config.external().deliver();
        wanted.put("ack_policy", "none")
                .put("ack_wait", ACK_WAIT)
                .put("max_deliver", 1)
                .put("replay_policy", "instant")
                .put("flow_control", true)
                .put("deliver_subject", prefix + (source.isMirror() ? ".M." : ".S.") + token)
                .put("idle_heartbeat", SECOND)
                .put("inactive_threshold", INACTIVE_THRESHOLD)
                .put("num_replicas", 0)
                .put("direct", true);
        String key = source.isMirror() ? "_nats.mirror." : "_nats.src.";
        ObjectNode metadata =
                wanted.putObject("metadata").put(key + "acc", target.account).put(key + "stream", target.stream);
        if (!target.domain.isEmpty()) {
            metadata.put(key + "domain", target.domain);
        }
        return wanted;
    }

    /**
     * Whether the origin has ignored {@code sourcing}, as nats-server 2.10 and 2.11 do. It takes a second request of this name for an
     * update, and answers with a consumer that has delivered messages already.
     */
    boolean ignoredSourcing(Created consumer) {
        return config.consumer() == null && !consumer.acknowledged && consumer.name.equals(name);
    }

    /** The subject that deletes the durable consumer; null for one that the configuration names, which is its owner's. */
    String deleteSubject() {
        return config.consumer() == null ? subject("DELETE", "." + name) : null;
    }

    /**
     * The subject that deletes an ephemeral consumer before its time, so that reconnecting does not use up the origin's bound on
     * them. Null for any other, and for an external origin, which need not export the request.
     */
    String discardSubject(Created consumer) {
        return consumer.acknowledged || config.external() != null
                ? null
                : subject("DELETE", "." + Subjects.toUtf8(consumer.name));
    }

    /** The subject of a request for the consumer. Nobody listens on it while the link to an external origin is down. */
    String requestSubject() {
        return requestSubject;
    }

    private String subject(String verb, String rest) {
        return Subjects.fromUtf8(api() + ".CONSUMER." + verb + "." + config.name() + rest);
    }

    private String api() {
        return config.external() == null || config.external().api().isEmpty()
                ? API
                : config.external().api();
    }

    /**
     * Whether an answer to flow control may go to this subject. Whoever can publish to the deliver subject chooses it, and
     * must not be able to send requests in the server's name.
     */
    boolean isFlowReply(String subject) {
        return Subjects.isValidLiteral(subject)
                && (subject.startsWith("$JS.FC.") || subject.startsWith(Subjects.fromUtf8(api()) + ".CONSUMER.FC."));
    }

    /**
     * Reads the origin's answer.
     *
     * @throws JsException with the origin's error, or when the answer is of no use
     */
    Created read(byte[] headers, byte[] body) {
        JsonNode answer;
        try {
            answer = JetStreamJson.read(body, JsonNode.class, false);
        } catch (InvalidJsonException e) {
            throw new JsException(failure("invalid consumer create response"));
        }
        JsonNode error = answer.path("error");
        if (error.isObject()) {
            throw new JsException(new ApiError(
                    error.path("code").asInt(),
                    error.path("err_code").asInt(),
                    error.path("description").asText()));
        }
        boolean acknowledged = answer.path("config").path("ack_policy").asText().equals("flow_control");
        if (config.consumer() != null && !acknowledged) {
            throw (source.isMirror()
                            ? JsError.MIRROR_CONSUMER_REQUIRES_ACK_FC
                            : JsError.SOURCE_CONSUMER_REQUIRES_ACK_FC)
                    .raise();
        }
        String deliver = config.consumer() == null
                ? answer.path("config").path("deliver_subject").asText()
                : config.consumer().deliverSubject();
        Created created = new Created(
                Subjects.fromUtf8(answer.path("name").asText()),
                Subjects.fromUtf8(deliver),
                acknowledged,
                answer.path("delivered").path("stream_seq").asLong(),
                answer.path("delivered").path("consumer_seq").asLong(),
                Math.max(0, answer.path("num_pending").asLong()),
                Math.clamp(answer.path("config").path("idle_heartbeat").asLong(), SECOND, 60 * SECOND),
                Objects.requireNonNullElse(Headers.value(headers, IDENTITY), ""));
        if (created.name.isEmpty()
                || !Subjects.isValidLiteral(created.deliverSubject)
                || !DeliveryReply.isSequence(created.streamSequence + 1)
                || !TOKEN.matcher(created.identity).matches()) {
            throw new JsException(failure("invalid consumer create response"));
        }
        return created;
    }

    ApiError failure(String text) {
        return (source.isMirror() ? JsError.MIRROR_CONSUMER_SETUP_FAILED : JsError.SOURCE_CONSUMER_SETUP_FAILED)
                .of(text);
    }
}
