package io.penstock.jetstream.state;

import io.penstock.jetstream.state.consumer.ConsumerProgress;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.feature.StateKind;
import io.penstock.jetstream.state.index.ExpiryIndex;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** All that a promoted stream must share with its origin, part by part. It uses none of the code of cuts. */
public final class TestingPicture {
    /** Every other kind is compared, whatever it declares. */
    private static final Set<StateKind> OF_THE_PLACE = EnumSet.of(
            // Only a promotion begins these, so the origin of a first one has none.
            StateKind.RESENDS,
            StateKind.OUTBOX,
            StateKind.EPOCHS,
            StateKind.STANDBY,
            StateKind.RECENT_PUBLISHES,
            StateKind.IMPORT_PARTS,
            StateKind.MQTT_SESSIONS,
            StateKind.ARCHIVE);

    private TestingPicture() {}

    /** A part is empty when the stream has none of it. */
    public static Map<String, String> of(StreamMachine stream, boolean withContents) {
        Map<String, String> parts = new TreeMap<>();
        parts.put(
                "configuration",
                stream.config().toBuilder()
                        .name("")
                        .numReplicas(0)
                        .metadata(null)
                        .build()
                        .toString());
        parts.put("messages", messages(stream, withContents));
        parts.put("last id", stream.messages().lastMessageId());
        parts.put("ids", ids(stream));
        parts.put("ends of life", ends(stream));
        parts.put("consumers", consumers(stream));
        for (StateKind kind : StateKind.values()) {
            if (!OF_THE_PLACE.contains(kind)) {
                parts.put(
                        kind.name(),
                        stream.features().has(kind)
                                ? hex(stream.features().of(kind).freeze())
                                : "");
            }
        }
        parts.put(StateKind.SCHEDULES.name(), schedules(stream));
        return parts;
    }

    /**
     * What a promoted standby must be that has kept the messages of a later cut.
     *
     * @param last the last sequence of the committed cut
     * @param laterLast that of the later one
     */
    public static Map<String, String> withKept(
            Map<String, String> committed,
            long last,
            Map<String, String> later,
            long laterLast,
            StreamMachine promoted) {
        StreamStore store = promoted.store();
        LongPredicate kept = sequence -> sequence > last && store.storedSize(sequence) > 0;
        Map<String, String> parts = new TreeMap<>(committed);
        parts.put("last id", later.get("last id"));
        parts.put("ids", committed.get("ids") + rows(later.get("ids"), kept));
        parts.put(
                "SCHEDULES",
                rows(
                                committed.get("SCHEDULES"),
                                sequence -> promoted.messages().lastOn(store.subjectOf(sequence)) == sequence)
                        + rows(later.get("SCHEDULES"), kept));
        if (LongStream.rangeClosed(last + 1, laterLast).allMatch(kept)) {
            List.of("PRODUCERS", "POSITIONS").forEach(part -> parts.put(part, later.get(part)));
        }
        return parts;
    }

    public static boolean isTtlUnread(StreamMachine stream, long sequence) {
        return stream.messages().expiry().isUnread(sequence);
    }

    /** Selects from a part whose lines begin with a sequence. */
    public static String rows(String part, LongPredicate sequences) {
        return part.lines()
                .filter(row -> sequences.test(Long.parseLong(row.substring(0, row.indexOf(' ')))))
                .map(row -> row + "\n")
                .collect(Collectors.joining());
    }

    private static String ids(StreamMachine stream) {
        ByteReader in = new ByteReader(
                HexFormat.of().parseHex(hex(stream.intake().dedupe().freeze())));
        StringBuilder text = new StringBuilder();
        for (long left = in.varint(), time = 0; left > 0; left--) {
            String id = in.text();
            long sequence = in.varint();
            time += in.varint();
            text.append(sequence + " " + id + " " + time + "\n");
        }
        return text.toString();
    }

    private static String schedules(StreamMachine stream) {
        StringBuilder text = new StringBuilder();
        stream.features().schedules().forEachFrom(0, (sequence, due) -> {
            text.append(sequence + " " + due + "\n");
            return true;
        });
        return text.toString();
    }

    private static String hex(Consumer<ByteWriter> frozen) {
        ByteWriter out = new ByteWriter(256);
        frozen.accept(out);
        return HexFormat.of().formatHex(out.toBytes());
    }

    private static String messages(StreamMachine stream, boolean withContents) {
        StreamStore store = stream.store();
        StringBuilder text = new StringBuilder();
        for (long s = store.nextSequence(SubjectFilter.ALL, 1);
                s != 0;
                s = store.nextSequence(SubjectFilter.ALL, s + 1)) {
            text.append(s + " " + List.of(store.timestampOf(s), store.subjectOf(s), store.storedSize(s)));
            if (withContents) {
                StoredMessage message = store.load(s);
                text.append(List.of(Arrays.hashCode(message.headers()), Arrays.hashCode(message.payload())));
            }
            text.append('\n');
        }
        return text.toString();
    }

    private static String ends(StreamMachine stream) {
        ExpiryIndex index = new ExpiryIndex();
        index.decode(new ByteReader(
                HexFormat.of().parseHex(hex(stream.messages().expiry().freeze()))));
        StringBuilder text = new StringBuilder();
        while (index.next() != Long.MAX_VALUE) {
            text.append(List.of(index.next(), index.poll(Long.MAX_VALUE)));
        }
        StreamStore store = stream.store();
        for (long s = store.nextSequence(SubjectFilter.ALL, 1);
                s != 0;
                s = store.nextSequence(SubjectFilter.ALL, s + 1)) {
            text.append(stream.messages().expiry().isEndless(s) ? List.of("never", s) : "");
        }
        return text.toString();
    }

    private static String consumers(StreamMachine stream) {
        StringBuilder text = new StringBuilder();
        for (ConsumerState consumer : stream.consumers()) {
            if (consumer.config().durableName().isEmpty()) {
                continue;
            }
            ConsumerProgress at = consumer.progress();
            text.append(List.of(
                    consumer.name(),
                    consumer.created(),
                    consumer.config().hashCode(),
                    consumer.epoch(),
                    consumer.startSequence()));
            text.append(List.of(at.deliveredConsumer(), at.deliveredStream(), at.floorConsumer(), at.floorStream()));
            text.append(List.of(at.pending(), at.exhausted(), at.initial(), at.dead()));
            at.redriven().forEach(message -> text.append(hex(message::write)));
            text.append(
                    consumer.deadLetters() == null
                            ? null
                            : consumer.deadLetters().progress());
        }
        return text.toString();
    }
}
