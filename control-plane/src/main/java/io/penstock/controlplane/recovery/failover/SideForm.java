package io.penstock.controlplane.recovery.failover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.FailoverMetadata;
import io.penstock.controlplane.clients.broker.Messaging;
import io.penstock.controlplane.clients.broker.RawMessage;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.platform.web.SubjectPatterns;
import io.penstock.controlplane.streams.stream.Messages;
import io.penstock.controlplane.streams.stream.StreamAccess.Found;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.text.FirstStored;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** How a side stream is named, and how it holds messages and redriven jobs. Pure. */
final class SideForm {
    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyyMMddHHmmss").withZone(ZoneOffset.UTC);

    private static final int STAMP_DIGITS = 14;
    private static final String PREFIX = "UNCOPIED_";
    private static final Pattern NAME = Pattern.compile(PREFIX + ".+_[0-9]{" + STAMP_DIGITS + "}", Pattern.DOTALL);

    private static final String SUBJECTS = "$PENSTOCK.uncopied.";
    private static final String JOB_SUBJECT = "Penstock-Uncopied-Subject";
    private static final String JOB_CONSUMER = "Penstock-Uncopied-Consumer";
    private static final String LETTER = "Penstock-Dead-";
    private static final String EXPECTED_STREAM = "Nats-Expected-Stream";
    private static final String SOURCE = "Nats-Stream-Source";
    private static final Pattern SOURCE_FORM = Pattern.compile("([^ ]+) ([0-9]{1,18})( .*)?", Pattern.DOTALL);
    private static final String MESSAGE_ID = "Nats-Msg-Id";

    /** They were about the first publish. A second one would be refused with them, or would remove newer messages. */
    private static final Pattern OF_FIRST_PUBLISH = Pattern.compile(
            "Nats-(Expected-.*|Batch-.*|Trace-.*|Rollup|Scheduler|Schedule-(Next|Sequence))|Penstock-(Producer.*|Resent)",
            Pattern.CASE_INSENSITIVE);

    private SideForm() {}

    static String name(String stream, Instant now) {
        return prefix(stream) + STAMP.format(now);
    }

    /** Whether an attempt to fail back to the stream would give its side stream that name. */
    static boolean isNameFor(String stream, String name) {
        return isName(name) && prefixOfName(name).equals(prefix(stream));
    }

    static String prefix(String stream) {
        String name = MirrorForm.fitted(PREFIX, stream, "_" + "0".repeat(STAMP_DIGITS));
        return name.substring(0, name.length() - STAMP_DIGITS);
    }

    /** Whether the name is that of some stream's side stream. */
    static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    /** The {@link #prefix} in a side stream's name. */
    static String prefixOfName(String side) {
        return side.substring(0, side.length() - STAMP_DIGITS);
    }

    /** It begins as a mirror of the superseded stream, if that has messages to keep. */
    static ObjectNode config(String name, StreamInfo old, StreamInfo live, Uncopied uncopied) {
        String region = old.region().orElseThrow();
        ObjectNode config =
                JsonNodeFactory.instance.objectNode().put("name", name).put("num_replicas", old.replicas());
        config.put("description", "Messages of " + old.name() + " that " + live.name() + " may never have had");
        config.putObject("placement").put("cluster", region);
        if (uncopied.messages() == 0) {
            return withoutMirror(config);
        }
        ObjectNode metadata =
                config.putObject("metadata").put(FailoverMetadata.UNCOPIED_AFTER, Long.toString(uncopied.copiedSeq()));
        if (!uncopied.identity().isEmpty()) {
            metadata.put(FailoverMetadata.UNCOPIED_FROM, uncopied.identity());
        }
        // Without the region's prefix the name leads to the live stream.
        config.putObject("mirror")
                .put("name", old.name())
                .put("opt_start_seq", uncopied.firstSeq())
                .putObject("external")
                .put("api", "$JS.region-" + region + ".API");
        return config;
    }

    static ObjectNode withoutMirror(JsonNode mirror) {
        ObjectNode config = mirror.deepCopy();
        config.remove(List.of("mirror", "mirror_direct"));
        String subject = SUBJECTS + config.path("name").asText();
        config.putArray("subjects").add(subject).add(subject + ".*");
        return config;
    }

    /** Whether a stream with a side stream's name is one. */
    static boolean isSide(StreamInfo stream) {
        return stream.subjects().contains(SUBJECTS + stream.name())
                || stream.mirror().at("/external/api").asText().startsWith("$JS.region-");
    }

    /** A job of the broker's list as a message of the side stream. Each job has a subject of its own. */
    static Messaging.Outgoing job(String side, JsonNode job) {
        Map<String, List<String>> headers =
                headers(Base64.getDecoder().decode(job.path("hdrs").asText("")));
        // The message was stored once, so its id would make the job a duplicate.
        headers.keySet().removeIf(name -> name.regionMatches(true, 0, "Nats-", 0, "Nats-".length()));
        headers.put(JOB_SUBJECT, List.of(job.path("subject").asText()));
        headers.put(JOB_CONSUMER, List.of(job.path("consumer").asText()));
        if (job.has("seq")) {
            // As a dead letter it can be redriven.
            Map.of("Stream", "stream", "Consumer", "consumer", "Subject", "subject", "Sequence", "seq")
                    .forEach((header, field) ->
                            headers.put(LETTER + header, List.of(job.path(field).asText())));
        }
        headers.put(EXPECTED_STREAM, List.of(side));
        UUID id = UUID.nameUUIDFromBytes(job.path("id").asText().getBytes(StandardCharsets.UTF_8));
        return new Messaging.Outgoing(
                SUBJECTS + side + "." + id,
                headers,
                Base64.getDecoder().decode(job.path("data").asText("")));
    }

    static boolean isJob(RawMessage message) {
        return message.subject().startsWith(SUBJECTS)
                && header(message, JOB_SUBJECT).isPresent();
    }

    /** The consumer to which a job can be redriven; empty for any other message. */
    static Optional<String> consumerOf(RawMessage message) {
        return isJob(message) ? header(message, LETTER + "Consumer") : Optional.empty();
    }

    static Optional<String> header(RawMessage message, String name) {
        return Messages.headers(message.headers()).getOrDefault(name, List.of()).stream()
                .findFirst();
    }

    /** Where the superseded stream had a message of its side stream. A side stream keeps sequences and times. */
    static FirstStored firstStored(String identity, RawMessage message) {
        return new FirstStored(identity, message.seq(), GoTime.nanos(message.time()));
    }

    static String identityOfOrigin(StreamInfo side) {
        return side.metadata().path(FailoverMetadata.UNCOPIED_FROM).asText(FirstStored.NO_STREAM);
    }

    /** Whether the broker stored the message in the place of an expired one. It is no job. */
    static boolean isMarker(RawMessage message) {
        return message.payload().length == 0 && headers(message.headers()).containsKey("Nats-Marker-Reason");
    }

    /** Whether it is a firing of a schedule that the standby had copied, and so has fired or cancelled itself. */
    static boolean isRepeatedFiring(RawMessage message, StreamInfo side, StreamInfo live) {
        long copied = side.metadata().path(FailoverMetadata.UNCOPIED_AFTER).asLong();
        // A stream without schedules has such headers from its sources, or from clients that pass a job on.
        return header(message, "Nats-Schedule-Sequence")
                        .filter(sequence -> sequence.matches("[0-9]{1,18}") && Long.parseLong(sequence) <= copied)
                        .isPresent()
                && header(message, "Nats-Scheduler").isPresent()
                && live.config().path("allow_msg_schedules").asBoolean();
    }

    record Position(String stream, long sequence) {}

    /** Where a message came from, if that is a stream of the account which the live stream reads too. */
    static Optional<Position> positionInSource(RawMessage message, StreamInfo live) {
        List<String> values = headers(message.headers()).getOrDefault(SOURCE, List.of(""));
        Matcher parts = SOURCE_FORM.matcher(values.getFirst());
        boolean read = parts.matches()
                && live.config()
                        .path("sources")
                        .valueStream()
                        .anyMatch(source -> !source.hasNonNull("external")
                                && source.path("name").asText().equals(parts.group(1)));
        return read ? Optional.of(new Position(parts.group(1), Long.parseLong(parts.group(2)))) : Optional.empty();
    }

    /**
     * A message of a side stream as it is published to the live one. Its id is the same in every attempt. Throws 422 for a
     * message that the stream would not store as it was.
     *
     * @param identity of the stream that first stored it; mirrors and sources skip what they have copied from that one
     */
    static Messaging.Outgoing republished(RawMessage message, Found live, String identity) {
        Map<String, List<String>> headers = headers(message.headers());
        boolean job = isJob(message);
        String subject = job ? headers.remove(JOB_SUBJECT).getFirst() : message.subject();
        headers.remove(JOB_CONSUMER);
        if (job) {
            headers.keySet().removeIf(name -> name.startsWith(LETTER));
        } else {
            headers.put(
                    FirstStored.HEADER, List.of(firstStored(identity, message).value()));
        }
        if (headers.containsKey(SOURCE)) {
            throw refused("It came from a source, where it was not found. " + live.name() + " may have read it too.");
        }
        if (!live.takes(subject)) {
            throw refused(live.name() + " does not take its subject.");
        }
        JsonNode transform = live.info().config().path("subject_transform");
        String source = transform.path("src").asText();
        if (transform.isObject() && (source.isEmpty() || SubjectPatterns.isWithin(subject, source))) {
            throw refused(live.name() + " would transform its subject a second time.");
        }
        String id = job
                ? message.subject().substring(message.subject().lastIndexOf('.') + 1)
                : message.time() + "-" + message.seq();
        headers.putIfAbsent(MESSAGE_ID, List.of("uncopied-" + id));
        headers.put(EXPECTED_STREAM, List.of(live.name()));
        return new Messaging.Outgoing(subject, headers, message.payload());
    }

    private static Map<String, List<String>> headers(byte[] block) {
        Map<String, List<String>> headers = Messages.headers(block);
        headers.keySet().removeIf(OF_FIRST_PUBLISH.asMatchPredicate());
        return headers;
    }

    static ProblemException refused(String reason) {
        return ProblemException.of(ErrorCode.BROKER_REJECTED, reason);
    }
}
