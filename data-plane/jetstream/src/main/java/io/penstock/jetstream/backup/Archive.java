package io.penstock.jetstream.backup;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.jetstream.config.ShareSubjects;
import io.penstock.jetstream.config.StateLimits;
import io.penstock.jetstream.state.RestoredStream;
import io.penstock.jetstream.state.feature.FinishedJobs;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.mqtt.MqttStreams;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;

/** An archive that lies somewhere: verified as a whole before anything of it is used. */
final class Archive {
    /** The schedules in the state are one string, which may be longer than Jackson allows by default. */
    private static final ObjectMapper STATE_JSON = new ObjectMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build());

    private static final int MOST_HEADERS = 0xffff;
    private static final int MOST_SUBJECT = 0xffff;
    private static final String FIRST_LINE = "NATS/1.0";

    /** Where the archive lies; read several times. */
    interface Source {
        InputStream open() throws IOException;
    }

    /** Takes the messages, in their order. */
    interface Messages {
        void take(ArchiveEntry message) throws IOException, InterruptedException;
    }

    /** What a stored message counts for. */
    interface Size {
        long of(int subject, int headers, int payload);
    }

    private final Source source;
    private final TarSnapshot.Terms tarTerms;
    private final StateLimits limits;

    /** What a first reading of a tar archive found; null for format 2. */
    private TarSnapshot tar;

    /** Whether the stream is an MQTT queue, whose sessions follow the state. */
    private boolean mqtt;

    private JsonNode state;
    private long firstSequence;
    private long lastSequence;
    private long lastTimestamp;
    private long messages;
    private long bytes;

    Archive(Source source, TarSnapshot.Terms tarTerms, StateLimits limits) {
        this.source = source;
        this.tarTerms = tarTerms;
        this.limits = limits;
    }

    long bytes() {
        return bytes;
    }

    long messages() {
        return messages;
    }

    /**
     * Reads all of it and verifies it.
     *
     * @param into hears of consumers, and of each message's headers
     * @param rules checks a consumer, and is empty for one that is left out
     */
    void verify(
            StreamConfig config,
            RestoredStream into,
            Function<ConsumerConfig, Optional<ConsumerConfig>> rules,
            int limit,
            Size size)
            throws IOException, InterruptedException {
        try (InputStream in = open()) {
            ArchiveEntries reader = entries(in);
            int consumers = state(reader.next(limits.maxRestoredJsonBytes()));
            if (FeatureEntry.hasUnclaimed(state)) {
                into.hadUnclaimed();
            }
            mqtt = config.name().equals(MqttStreams.QUEUE);
            if (mqtt) {
                mqttSessions(reader.next(limits.maxRestoredSessionBytes()), into);
            }
            // The control plane says in its request whether a copy is to be quiet.
            boolean quiet = FeatureEntry.isRenamed(state, config.name())
                    && !config.metadata().containsKey(RestoredStream.RESTORED_FROM);
            for (int i = 0; i < consumers; i++) {
                consumer(reader.nextConsumer(), into, quiet ? rules.compose(QuietCopy::of) : rules, limit);
                checkSize(into);
            }
            FinishedJobs finished = FeatureEntry.finishedJobs(state);
            long stated = lastSequence;
            long[] before = {firstSequence - 1};
            long most = config.maxMsgSize() >= 0 ? config.maxMsgSize() : Long.MAX_VALUE;
            forEach(reader, m -> {
                if (m.sequence() <= before[0] || m.sequence() > stated) {
                    throw new ArchiveException("message " + m.sequence() + " is out of order, or beyond the state's "
                            + firstSequence + " to " + stated);
                }
                message(m, most);
                before[0] = m.sequence();
                into.message(m.sequence(), m.timestampNanos(), m.name(), Arrays.copyOf(m.body(), m.headersLength()));
                if (finished.contains(m.sequence())) {
                    into.finishedJob(m.sequence());
                }
                bytes += size.of(m.name().length(), m.headersLength(), m.body().length - m.headersLength());
                messages++;
                checkSize(into);
                lastTimestamp = Math.max(lastTimestamp, m.timestampNanos());
            });
            FeatureEntry.restore(state, into);
        }
    }

    private void checkSize(RestoredStream state) throws ArchiveException {
        if (state.memoryBytes() > limits.memoryBudget()) {
            throw new ArchiveException(
                    "the stream's consumers, message ids and sessions need a server with more memory");
        }
    }

    /** Reads the messages again. */
    void messages(Messages into) throws IOException, InterruptedException {
        try (InputStream in = open()) {
            ArchiveEntries reader = entries(in);
            int consumers = state(reader.next(limits.maxRestoredJsonBytes()));
            if (mqtt) {
                reader.next(limits.maxRestoredSessionBytes());
            }
            for (int i = 0; i < consumers; i++) {
                reader.nextConsumer();
            }
            forEach(reader, into);
        }
    }

    byte[] end(RestoredStream restored, StreamConfig config) {
        return restored.end(config, firstSequence, lastSequence, lastTimestamp);
    }

    private InputStream open() throws IOException {
        return new BufferedInputStream(new S2Input(new BufferedInputStream(source.open(), 1 << 16)), 1 << 16);
    }

    private ArchiveEntries entries(InputStream in) throws IOException {
        if (!TarFiles.isTar(in)) {
            return new ArchiveReader(in, limits.maxRestoredJsonBytes());
        }
        if (tar == null) {
            try (InputStream first = open()) {
                tar = TarSnapshot.read(first, tarTerms);
            }
        }
        return tar.entries(in);
    }

    private static void forEach(ArchiveEntries reader, Messages into) throws IOException, InterruptedException {
        for (ArchiveEntry entry = reader.next(); !entry.isEnd(); entry = reader.next()) {
            if (entry.sequence() == 0) {
                throw new ArchiveException("\"" + Subjects.toUtf8(entry.name()) + "\" stands where messages should");
            }
            into.take(entry);
        }
        reader.drain();
    }

    private int state(ArchiveEntry entry) throws ArchiveException {
        if (!entry.name().equals(ArchiveEntry.STATE)) {
            throw new ArchiveException(
                    "the archive begins with \"" + Subjects.toUtf8(entry.name()) + "\", not " + ArchiveEntry.STATE);
        }
        try {
            state = STATE_JSON.readValue(entry.body(), JsonNode.class);
        } catch (IOException e) {
            throw new ArchiveException(ArchiveEntry.STATE + ": " + e.getMessage());
        }
        long count = number(state, "messages");
        long consumers = number(state, "consumer_count");
        firstSequence = number(state, "first_seq");
        lastSequence = number(state, "last_seq");
        boolean untouched = firstSequence == 0 && lastSequence == 0;
        boolean empty = firstSequence > 0 && firstSequence - 1 == lastSequence;
        boolean holds = firstSequence > 0 && firstSequence <= lastSequence;
        long room = holds ? lastSequence - firstSequence + 1 : 0;
        if (!(untouched || empty || holds) || count > room || consumers > Integer.MAX_VALUE) {
            throw new ArchiveException(ArchiveEntry.STATE + " contradicts itself: " + count + " messages from "
                    + firstSequence + " to " + lastSequence + ", " + consumers + " consumers");
        }
        firstSequence = Math.max(1, firstSequence);
        lastTimestamp = Math.max(lastTimestamp, time(state.path("last_ts").asText("")));
        return (int) consumers;
    }

    /** When the last message was stored that may be gone; 0 when that is not told. */
    private static long time(String text) {
        try {
            return text.isEmpty() ? 0 : GoTime.nanos(GoTime.parse(text));
        } catch (DateTimeParseException e) {
            return 0;
        }
    }

    static long number(JsonNode state, String field) throws ArchiveException {
        JsonNode value = state.path(field);
        boolean known = value.isMissingNode() || (value.isIntegralNumber() && value.canConvertToLong());
        // Above this a sequence could not be followed by others.
        if (!known || value.asLong() < 0 || value.asLong() > Long.MAX_VALUE / 2) {
            throw new ArchiveException(ArchiveEntry.STATE + ": " + field + " is " + value);
        }
        return value.asLong();
    }

    private static void mqttSessions(ArchiveEntry entry, RestoredStream into) throws ArchiveException {
        if (!entry.name().equals(ArchiveEntry.MQTT_SESSIONS) || entry.sequence() != 0) {
            throw new ArchiveException("this is not the backup of an MQTT queue: it has no sessions");
        }
        try {
            into.features().mqtt().decode(new ByteReader(entry.body()));
        } catch (IllegalArgumentException | IllegalStateException | IndexOutOfBoundsException e) {
            throw new ArchiveException("the MQTT sessions cannot be read: " + e.getMessage());
        }
    }

    private void consumer(
            ConsumerEntry entry,
            RestoredStream into,
            Function<ConsumerConfig, Optional<ConsumerConfig>> rules,
            int limit)
            throws ArchiveException {
        // The restored stream may not be the shared one. If it is, its mirrors make their consumers again.
        if (ShareSubjects.isDelivery(entry.config().deliverSubject())) {
            return;
        }
        try {
            rules.apply(entry.config()).ifPresent(config -> {
                into.consumer(config.name(), config, entry.progress(), lastSequence, limit);
                if (entry.exact() != null) {
                    into.lookBack(
                            config.name(),
                            entry.exact().progress(),
                            entry.exact().earlier(),
                            lastSequence);
                }
            });
        } catch (JsException | IllegalArgumentException e) {
            throw new ArchiveException("consumer " + entry.name() + ": " + e.getMessage());
        }
    }

    static void message(ArchiveEntry m, long most) throws ArchiveException {
        String fault = null;
        if (!Subjects.isValidLiteral(m.name()) || m.name().length() > MOST_SUBJECT) {
            fault = "has no valid subject: \"" + Subjects.toUtf8(m.name()) + "\"";
        } else if (m.timestampNanos() < 0) {
            fault = "has a time before 1970";
        } else if (m.body().length > most) {
            fault = "exceeds maximum message size";
        } else if (m.headersLength() > MOST_HEADERS) {
            fault = "has " + m.headersLength() + " bytes of headers; the most is " + MOST_HEADERS;
        } else if (m.headersLength() > 0 && !headers(m)) {
            fault = "has headers that are none";
        }
        if (fault != null) {
            throw new ArchiveException("message sequence " + m.sequence() + " " + fault);
        }
    }

    private static boolean headers(ArchiveEntry m) {
        String block = new String(m.body(), 0, m.headersLength(), StandardCharsets.ISO_8859_1);
        return block.startsWith(FIRST_LINE) && block.endsWith("\r\n\r\n");
    }
}
