package io.penstock.jetstream.state;

import static io.penstock.jetstream.state.TestingRecords.START;

import io.penstock.jetstream.state.mqtt.MqttOutcome;
import io.penstock.jetstream.state.mqtt.MqttOwner;
import io.penstock.jetstream.state.mqtt.MqttRecord;
import io.penstock.jetstream.state.mqtt.MqttSessionState;
import io.penstock.jetstream.state.mqtt.MqttSessionTable;
import io.penstock.jetstream.state.mqtt.MqttStep;
import io.penstock.jetstream.state.mqtt.MqttSubscription;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.mqtt.TopicFilter;
import io.penstock.storage.StreamStore;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** An MQTT queue to which a test applies records directly. */
final class TestingQueue {
    static final byte[] NONE = {};

    private final String settings;
    StreamMachine machine;
    long now = START;
    int maxSessions = Integer.MAX_VALUE;
    private long connections;

    TestingQueue(String limits) {
        settings = "'retention':'interest'," + limits;
        machine = TestingRecords.stream(settings, true);
    }

    static MqttSubscription subscription(String filter, int qos) {
        return new MqttSubscription(filter, TopicFilter.parse(filter).patterns(), qos, false, false, 0, 0);
    }

    static MqttRecord.Message message(String subject) {
        return MqttRecord.Message.of(subject, NONE, new byte[] {1});
    }

    MqttSessionTable table() {
        return machine.features().mqtt();
    }

    MqttOutcome apply(MqttRecord record) {
        var entry = new TestingRecords.Entry(RecordType.MQTT, record.encode());
        return ((ApplyResult.Mqtt) TestingRecords.apply(machine, now, entry)).outcome();
    }

    /** @param willDelay negative for no will */
    MqttRecord.Attach connect(String client, boolean clean, long expiry, long willDelay) {
        byte[] will = willDelay < 0 ? NONE : new byte[] {7};
        return new MqttRecord.Attach(
                client,
                new MqttOwner("n1", ++connections),
                clean,
                expiry,
                will,
                Math.max(0, willDelay),
                maxSessions,
                connections % 2 == 0 ? "" : "U" + client,
                connections % 3 == 0 ? "" : client);
    }

    MqttSessionState attach(String client, String... filters) {
        MqttSessionState session = ((MqttOutcome.Attached) apply(connect(client, false, 60, -1))).session();
        subscribe(session, filters);
        return session;
    }

    MqttOutcome subscribe(MqttSessionState session, String... filters) {
        var wanted =
                Arrays.stream(filters).map(filter -> subscription(filter, 2)).toList();
        return apply(new MqttRecord.Change(session.id(), session.epoch(), wanted, List.of(), maxSessions));
    }

    MqttOutcome publish(MqttSessionState session, long number, int packetId) {
        return apply(new MqttRecord.Publish(session.id(), session.epoch(), number, packetId, message("a")));
    }

    void step(MqttSessionState session, MqttStep.Kind kind, long sequence) {
        apply(new MqttRecord.Progress(session.id(), session.epoch(), List.of(new MqttStep(kind, sequence, 9))));
    }

    /** Returns how many records the cleanup took. */
    int cleanUp() {
        int records = 0;
        for (; machine.nextCleanup() == 0; records++) {
            TestingRecords.apply(machine, now, TestingRecords.CLEANUP);
        }
        return records;
    }

    List<Long> held() {
        StreamStore store = machine.store();
        return LongStream.iterate(
                        store.nextSequence(SubjectFilter.ALL, 1),
                        at -> at > 0,
                        at -> store.nextSequence(SubjectFilter.ALL, at + 1))
                .boxed()
                .toList();
    }

    /** Replaces the machine by the one that a move to another group makes. */
    void move() {
        StreamMachine target = TestingRecords.stream(settings, true);
        target.place(new StreamPlacement(0, 0, Phase.IMPORTING, 0));
        ByteWriter messages = new ByteWriter(64);
        held().forEach(sequence ->
                StreamCopy.addMessage(messages, machine.store().load(sequence)));
        StreamCopy.takeMessages(target, new ByteReader(messages.toBytes()));
        StreamCopy.takeRest(target, new ByteReader(StreamCopy.rest(machine).get()));
        machine = target;
    }

    static byte[] encoded(Consumer<ByteWriter> frozen) {
        ByteWriter out = new ByteWriter(256);
        frozen.accept(out);
        return out.toBytes();
    }
}
