package io.penstock.controlplane.streams.message;

import io.penstock.controlplane.clients.broker.Messaging;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.streams.message.SubjectMessagesResource.MessageSend;
import io.penstock.controlplane.streams.stream.PublishChecks;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.tenants.account.SubjectMapping;
import io.penstock.protocol.Subjects;
import io.penstock.support.problem.ProblemException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/** Fits the messages of one import to their stream, and notes the headers that it leaves out. Not thread-safe. */
final class MessageImport {
    /** Headers that told the first stream what to do. Here they would refuse the message, purge others or start a schedule. */
    private static final Pattern INSTRUCTION = Pattern.compile(
            "Nats-(Expected-.*|Batch-.*|Rollup|Incr|Schedule.*|Stream-Source|Trace-.*|Required-Api-Level)"
                    + "|Penstock-(Producer.*|If-Stream|Resent)",
            Pattern.CASE_INSENSITIVE);

    private static final int MAX_DROPPED_NAMES = 32;

    /** A stream refuses a larger header block. */
    private static final int MAX_HEADER_BYTES = 65_535;

    private final StreamAccess.Found stream;
    private final List<SubjectMapping> mappings;
    private final long maxPayloadBytes;
    private final String prefix;
    private final Set<String> dropped = new TreeSet<>();

    /**
     * @param maxPayloadBytes the account's limit; -1 for none
     * @param prefix tokens to put before each subject; may be null
     */
    MessageImport(StreamAccess.Found stream, List<SubjectMapping> mappings, long maxPayloadBytes, String prefix) {
        requireOpen(stream.info());
        this.stream = stream;
        this.mappings = mappings;
        this.maxPayloadBytes = maxPayloadBytes;
        String tokens = prefix == null ? "" : prefix.strip();
        this.prefix = tokens.isEmpty() || tokens.endsWith(".") ? tokens : tokens + ".";
    }

    private static void requireOpen(StreamInfo info) {
        if (info.isSealed() || info.subjects().isEmpty() || info.isSuperseded()) {
            throw ProblemException.conflict(
                    "The stream is sealed, superseded or without subjects, and takes no messages.");
        }
        if (info.noAck()) {
            throw ProblemException.conflict("The stream has no_ack set, so the result could not be known.");
        }
    }

    Messaging.Outgoing prepare(MessageSend line) {
        if (stream.info().isCounter() && line.headers().containsKey("Nats-Incr")) {
            throw ProblemException.invalid("counters cannot be imported; restore a snapshot instead");
        }
        Map<String, List<String>> headers = new LinkedHashMap<>(line.headers());
        headers.keySet().removeIf(this::drops);
        Messaging.Outgoing message = Publisher.checked(
                new MessageSend(prefix + line.subject(), headers, line.payload(), line.encoding()), mappings);
        if (!stream.takes(message.subject())) {
            throw ProblemException.invalid(
                    "subject",
                    "the stream does not take " + message.subject() + ", only "
                            + String.join(", ", stream.info().subjects()) + "; a subject prefix may help");
        }
        if (mappings.stream().anyMatch(mapping -> Subjects.matches(mapping.subject(), message.subject()))) {
            throw ProblemException.invalid("subject", "a mapping of the account would redirect " + message.subject());
        }
        PublishChecks.requireFits(message.payload().length, maxPayloadBytes);
        PublishChecks.requireAcceptedBy(stream.info(), message.payload().length);
        return message;
    }

    private boolean drops(String header) {
        boolean refusedTtl = "Nats-TTL".equals(header)
                && !stream.info().config().path("allow_msg_ttl").asBoolean();
        boolean drops = refusedTtl || INSTRUCTION.matcher(header).matches();
        if (drops && dropped.size() < MAX_DROPPED_NAMES) {
            dropped.add(header.substring(0, Math.min(header.length(), 100)));
        }
        return drops;
    }

    /** The size, with headers, up to which no limit refuses a message. */
    long safeMessageBytes() {
        return LongStream.of(maxPayloadBytes, stream.info().maxMsgSize())
                .filter(limit -> limit > 0)
                .reduce(MAX_HEADER_BYTES, Math::min);
    }

    List<String> droppedHeaders() {
        return List.copyOf(dropped);
    }
}
