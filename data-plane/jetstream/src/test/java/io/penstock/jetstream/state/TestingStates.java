package io.penstock.jetstream.state;

import static io.penstock.jetstream.state.TestingRecords.START;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.state.TestingRecords.Entry;
import io.penstock.jetstream.state.archive.ArchiveRecord;
import io.penstock.jetstream.state.consumer.ProducerSequence;
import io.penstock.jetstream.state.cut.CutHead;
import io.penstock.jetstream.state.cut.Epochs;
import io.penstock.jetstream.state.cut.OriginTerm;
import io.penstock.jetstream.state.cut.StandbyState;
import io.penstock.jetstream.state.feature.Resends;
import io.penstock.jetstream.state.feature.StateKind;
import io.penstock.jetstream.state.feature.UnclaimedMessages;
import io.penstock.jetstream.state.header.MessageBytes;
import io.penstock.jetstream.state.mqtt.MqttDrop;
import io.penstock.jetstream.state.mqtt.MqttOwner;
import io.penstock.jetstream.state.mqtt.MqttRecord;
import io.penstock.jetstream.state.part.StatePart;
import io.penstock.jetstream.state.resend.Outbox;
import io.penstock.jetstream.state.schema.StoredSchemas;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.schema.Binding;
import io.penstock.schema.Bundle;
import io.penstock.schema.Definition;
import io.penstock.schema.SchemaType;
import io.penstock.schema.Version;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;

/** A sample of each kind of optional state, and the bytes that were recorded for the samples. */
public final class TestingStates {
    private static final Properties RECORDED = load();

    private TestingStates() {}

    /** The fields of the configuration that a kind needs, each followed by a comma. JSON with single quotes. */
    public static String config(StateKind kind) {
        return switch (kind) {
            case POSITIONS -> "'sources':[{'name':'O'}],";
            case SCHEDULES -> "'allow_msg_schedules':true,";
            default -> "";
        };
    }

    /** Gives a stream one message and the sample. The log is bypassed, so a replay cannot bring the state back. */
    public static void add(StateKind kind, StreamMachine stream) {
        String subject =
                stream.config().subjects().stream().findFirst().orElse("s.*").replace("*", "");
        apply(stream, TestingRecords.publish(subject + "a", "Nats-Msg-Id: " + kind + "\r\n"));
        sample(kind, subject).accept(stream);
    }

    private static Consumer<StreamMachine> sample(StateKind kind, String subject) {
        return switch (kind) {
            case ERASURES ->
                stream -> {
                    apply(stream, TestingRecords.publish(subject + "i", ""));
                    var _ = new DeleteRecord(stream.store().state().lastSequence(), true, 0).apply(stream);
                };
            case FINISHED_JOBS ->
                stream -> {
                    stream.features().finishedJobs().add(1);
                    stream.messages().touched();
                };
            case RESENDS ->
                stream -> {
                    MessageBytes payload = new MessageBytes().of(new byte[0], new byte[] {1, -1});
                    stream.features().resends().add(Resends.fingerprint("id", "s.a", payload));
                    stream.messages().touched();
                };
            case OUTBOX ->
                stream -> {
                    Outbox outbox = stream.features().outbox();
                    outbox.apply(new ByteReader(Outbox.begin(7)), 0);
                    outbox.add(new Outbox.Entry(stream.store().load(1), 0), Outbox.Keep.WHILE_NEW);
                    stream.messages().touched();
                };
            case RECENT_PUBLISHES -> applying(RecordType.NUMBERED, numbered(subject));
            case IMPORT_PARTS ->
                stream -> StreamCopy.takePart(stream, new StatePart(7, 5, 0, ByteBuffer.wrap(new byte[] {1, 2, 3})));
            case MQTT_SESSIONS ->
                mqtt(new MqttRecord.Attach("c", new MqttOwner("n1", 1), false, 3600, new byte[] {7}, 5, 10))
                        .andThen(mqtt(new MqttRecord.Dropped(MqttDrop.DEAD_LETTER_DISCARDED, 3)));
            case EPOCHS ->
                stream -> {
                    stream.features().epochs().begin(new Epochs.Epoch(7, new Epochs.Position(1, 2)));
                    apply(stream, TestingRecords.publish(subject + "h", ""));
                };
            case UNCLAIMED -> stream -> unclaimEveryThird(stream, 70);
            case RECEIVERS ->
                stream -> {
                    stream.features().receivers().add("DEAD", false);
                    apply(stream, TestingRecords.publish(subject + "g", ""));
                };
            case DELETIONS ->
                stream -> {
                    stream.features().deletions().begin();
                    apply(stream, TestingRecords.publish(subject + "f", ""));
                    stream.remove(stream.store().state().lastSequence(), null, false);
                };
            case STANDBY ->
                stream -> {
                    StandbyState standby = stream.features().standby();
                    standby.follow("origin", new OriginTerm(2, 3, 4), false);
                    standby.took(new CutHead(7, 2, 1, START, 0), START, TestingRecords.config("'max_msgs':5"));
                    standby.history().add(stream.store(), 1, 1);
                    standby.count(stream.store());
                    standby.putDormant("kind", new byte[] {1, 2});
                    standby.missConsumer("c", "no room");
                };
            case SCHEMAS -> applying(RecordType.SCHEMAS, StoredSchemas.change(0, 4, bundle()));
            case ARCHIVE -> applying(RecordType.ARCHIVE, ArchiveRecord.begin("folder/"));
            case POSITIONS -> stream -> apply(stream, position(stream));
            case SCHEDULES -> stream -> apply(stream, schedule(subject));
            case PRODUCERS -> applying(RecordType.PUBLISH_ONCE, produced(subject));
        };
    }

    /** Lists the sequences 1, 4, 7 and so on, as a restore would. The log is bypassed. */
    public static void unclaimEveryThird(StreamMachine stream, long last) {
        UnclaimedMessages.Builder list = new UnclaimedMessages.Builder();
        for (long sequence = 1; sequence <= last; sequence++) {
            list.add(sequence, sequence % 3 != 1);
        }
        list.fill(stream.features().unclaimed());
        stream.messages().touched();
    }

    private static Consumer<StreamMachine> mqtt(MqttRecord record) {
        return applying(RecordType.MQTT, record.encode());
    }

    private static Consumer<StreamMachine> applying(RecordType type, byte[] body) {
        return stream -> apply(stream, new Entry(type, body));
    }

    private static void apply(StreamMachine stream, Entry record) {
        ApplyResult result = TestingRecords.apply(stream, START, record);
        assertThat(result).isNotInstanceOf(ApplyResult.Refused.class);
        if (result instanceof PublishResult published) {
            assertThat(published.error).isNull();
        }
    }

    private static byte[] bundle() {
        Binding binding = new Binding("x", "n", Binding.LATEST, null, Binding.Framing.PLAIN, Binding.Mode.REJECT);
        return new Bundle(
                        List.of(binding),
                        List.of(new Version("n", 1, 7)),
                        Map.of(7, new Definition(SchemaType.JSON, "{}", List.of())))
                .encode();
    }

    private static Entry position(StreamMachine stream) {
        String key = stream.sources().keySet().iterator().next();
        ByteWriter out = new ByteWriter(64).text(key).text("origin").varint(42).varint(START);
        return new Entry(RecordType.SOURCE_RESET, out.toBytes());
    }

    private static Entry schedule(String subject) {
        return TestingRecords.publish(
                subject + "b", "Nats-Schedule: @at 2100-01-01T00:00:00Z\r\nNats-Schedule-Target: " + subject + "c\r\n");
    }

    private static byte[] numbered(String subject) {
        ByteWriter out = new ByteWriter(64).int64(21).varint(22).varint(1).u8(RecordType.PUBLISH.code());
        byte[] publish = TestingRecords.publish(subject + "e", "").body();
        return out.raw(publish, 0, publish.length).toBytes();
    }

    private static byte[] produced(String subject) {
        ByteWriter out = new ByteWriter(64);
        new ProducerSequence(11, 12, 0).write(out);
        byte[] publish = TestingRecords.publish(subject + "d", "").body();
        return out.raw(publish, 0, publish.length).toBytes();
    }

    /** Compares bytes with those recorded under a name. A failure shows the line to add for a new name. */
    public static void assertRecorded(String name, byte[] actual) {
        assertThat(name + "=" + HexFormat.of().formatHex(actual)).isEqualTo(name + "=" + RECORDED.getProperty(name));
    }

    public static byte[] recorded(String name) {
        return HexFormat.of().parseHex(RECORDED.getProperty(name, ""));
    }

    private static Properties load() {
        try (InputStream in = TestingStates.class.getResourceAsStream("recorded.properties")) {
            Properties recorded = new Properties();
            recorded.load(in);
            return recorded;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
