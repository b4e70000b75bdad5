package io.penstock.jetstream.state;

import static io.penstock.jetstream.state.TestingRecords.START;
import static io.penstock.jetstream.state.TestingStates.assertRecorded;
import static io.penstock.jetstream.state.TestingStates.recorded;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.penstock.jetstream.state.feature.StateKind;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StreamStore;
import io.penstock.storage.store.MemoryStreamStore;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checkpoints, moves and digests keep their recorded bytes, because nodes of other releases read and compare them. */
class StateFormatsTest {
    /** The kinds of format 7. A later kind must not change their bytes. */
    private static final List<StateKind> ALL = List.copyOf(EnumSet.range(StateKind.IMPORT_PARTS, StateKind.PRODUCERS));

    static Stream<Arguments> streams() {
        return Stream.concat(
                Stream.of(StateKind.values()).map(kind -> arguments(kind.name(), List.of(kind))),
                Stream.of(arguments("none", List.of()), arguments("all", ALL)));
    }

    static Stream<Arguments> streamsInMemory() {
        return Stream.of(
                arguments("producers", List.of(StateKind.PRODUCERS)),
                arguments("schemas-and-producers", List.of(StateKind.SCHEMAS, StateKind.PRODUCERS)),
                arguments("all", ALL));
    }

    private static StreamMachine empty(List<StateKind> kinds) {
        String fields = kinds.stream().map(TestingStates::config).collect(Collectors.joining());
        return TestingRecords.stream(fields + "'subjects':['s.*'],'duplicate_window':5000000000", true);
    }

    private static StreamMachine filled(StreamMachine stream, List<StateKind> kinds) {
        TestingRecords.apply(stream, START, TestingRecords.consumer("c", "'ack_policy':'explicit'"));
        kinds.forEach(kind -> TestingStates.add(kind, stream));
        return stream;
    }

    private static byte[] digest(StreamMachine stream) {
        return new ByteWriter(8).int64(stream.digest()).toBytes();
    }

    @ParameterizedTest
    @MethodSource("streams")
    void checkpointsAndDigests(String name, List<StateKind> kinds) throws IOException {
        StreamMachine stream = filled(empty(kinds), kinds);
        assertRecorded("checkpoint." + name, stream.freeze().get());
        assertRecorded("digest." + name, digest(stream));

        stream.store().beginCheckpoint(1, () -> recorded("checkpoint." + name)).write();
        StreamMachine recovered = StreamMachine.recover(1, "A", stream.store(), null);
        assertRecorded("checkpoint." + name, recovered.freeze().get());
        assertRecorded("digest." + name, digest(recovered));
    }

    @ParameterizedTest
    @MethodSource("streamsInMemory")
    void checkpointsWithoutMessages(String name, List<StateKind> kinds) throws IOException {
        StreamConfig config =
                empty(kinds).config().toBuilder().storage(StorageType.MEMORY).build();
        StreamStore file = new MemoryStreamStore();
        StreamMachine stream = new StreamMachine(1, "A", START, config, new MemoryStreamStore(), file, false);
        assertRecorded("memory." + name, filled(stream, kinds).freeze().get());

        file.beginCheckpoint(1, () -> recorded("memory." + name)).write();
        StreamMachine recovered = StreamMachine.recover(1, "A", file, MemoryStreamStore::new);
        assertRecorded("memory." + name, recovered.freeze().get());
    }

    @ParameterizedTest
    @MethodSource("streams")
    void moves(String name, List<StateKind> kinds) {
        StreamMachine source = filled(empty(kinds), kinds);
        assertRecorded("move." + name, StreamCopy.rest(source).get());

        StreamMachine target = empty(List.of());
        target.place(new StreamPlacement(0, 0, Phase.IMPORTING, 0));
        ByteWriter messages = new ByteWriter(64);
        for (long sequence = 1; sequence <= source.store().state().lastSequence(); sequence++) {
            if (source.store().storedSize(sequence) > 0) {
                StreamCopy.addMessage(messages, source.store().load(sequence));
            }
        }
        StreamCopy.takeMessages(target, new ByteReader(messages.toBytes()));
        StreamCopy.takeRest(target, new ByteReader(recorded("move." + name)));
        assertRecorded("move." + name, StreamCopy.rest(target).get());
    }
}
