package io.penstock.jetstream.state;

import io.penstock.jetstream.state.ApplyResult.Status;
import io.penstock.jetstream.state.archive.ArchiveRecord;
import io.penstock.jetstream.state.consumer.ConsumerOrigin;
import io.penstock.jetstream.state.consumer.ProducerSequence;
import io.penstock.jetstream.state.consumer.ProducerSequences;
import io.penstock.jetstream.state.consumer.Replacement;
import io.penstock.jetstream.state.index.SequenceBitmap;
import io.penstock.jetstream.state.mqtt.MqttApplier;
import io.penstock.jetstream.state.mqtt.MqttOutcome;
import io.penstock.jetstream.state.mqtt.MqttRecord;
import io.penstock.jetstream.state.mqtt.MqttSessionTable;
import io.penstock.jetstream.state.olddata.FailoverRecord;
import io.penstock.jetstream.state.part.StatePart;
import io.penstock.jetstream.state.resend.MoveArrival;
import io.penstock.jetstream.state.resend.RecentPublishes;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ConsumerAction;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.DamagedMessageException;
import io.penstock.storage.StreamState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;

/** Decodes the records that change one stream, and applies them to it. */
public final class RecordApplier {
    private final boolean replicated;
    private final BiConsumer<StreamMachine, long[]> messagesLost;
    private final PublishResult published = new PublishResult();

    RecordApplier(boolean replicated, BiConsumer<StreamMachine, long[]> messagesLost) {
        this.replicated = replicated;
        this.messagesLost = messagesLost;
    }

    /** Applies a whole record to a stream in memory, whose messages do not pass the log. */
    public static ApplyResult applyUnlogged(StreamMachine stream, long now, byte[] record) {
        ByteReader in = new ByteReader(record);
        RecordType type = RecordType.of(in.u8());
        in.varint();
        return new RecordApplier(false, (_, _) -> {}).apply(type, stream, now, in);
    }

    /** The whole log record for a change to the MQTT sessions of a stream. */
    public static byte[] encode(long stream, MqttRecord change) {
        ByteWriter out = new ByteWriter(256).u8(RecordType.MQTT.code()).varint(stream);
        change.encode(out);
        return out.toBytes();
    }

    /** @param in at the record's body */
    ApplyResult apply(RecordType type, StreamMachine stream, long now, ByteReader in) {
        if (type == RecordType.DEFERRED) {
            RecordType inner = RecordType.of(in.u8());
            return stream.retention().deferring(() -> apply(inner, stream, now, in));
        }
        if (!stream.phase().takes(type)) {
            return Status.MOVING;
        }
        StreamConsumers consumers = stream.consumerRecords();
        return switch (type) {
            case PUBLISH, PUBLISH_V2 -> publish(stream, type == RecordType.PUBLISH, now, in);
            case PUBLISH_BATCH, PUBLISH_BATCH_V2 ->
                stream.publishBatch(now, BatchRecord.read(in, type == RecordType.PUBLISH_BATCH));
            case PUBLISH_FAST -> FastBatchRecord.apply(stream, now, in);
            case PUBLISH_ONCE -> publishOnce(stream, now, in);
            case NUMBERED -> numbered(stream, now, in);
            case MQTT -> mqtt(stream, now, MqttRecord.decode(in));
            case SOURCED -> SourcedRecord.apply(stream, now, in);
            case SOURCE_RESET -> SourcedRecord.applyReset(stream, in);
            case FAILOVER -> copyWithoutCuts(stream, now, in);
            case CUT -> CutRecord.apply(stream, now, in);
            case SCHEDULED -> ScheduleRecord.apply(stream, now, in);
            case STREAM_UPDATE -> update(stream, in);
            case PURGE -> purge(stream, in);
            case MESSAGE_DELETE -> DeleteRecord.read(in).apply(stream);
            case CONSUMER_PUT -> putConsumer(consumers, now, in);
            case CONSUMER_DELETE -> Status.found(consumers.remove(in.text()));
            case CONSUMER_RESET -> reset(consumers, in);
            case CONSUMER_PAUSE -> pause(consumers, in.text(), in.varint());
            case TICK, TICK_V2 -> expire(stream, now, type == RecordType.TICK, in.hasMore() ? (int) in.varint() : 0);
            case MESSAGES_LOST -> lose(stream, in);
            case ARCHIVE -> {
                boolean accepted = ArchiveRecord.apply(stream.archive(), in);
                stream.messages().touched();
                stream.listener().archiveChanged();
                yield Status.found(accepted);
            }
            case ADOPT -> {
                stream.place(stream.placement().adopted(in.varint(), in.varint()));
                yield new ApplyResult.Stream(stream);
            }
            default -> {
                run(type, stream, now, in);
                yield Status.DONE;
            }
        };
    }

    /** The records that have nothing to report. */
    private static void run(RecordType type, StreamMachine stream, long now, ByteReader in) {
        if (stream.phase() == Phase.IMPORTING && stream.generation() != 0) {
            stream.arrival = new MoveArrival(now);
        }
        switch (type) {
            case CONSUMER_OPS -> stream.consumerOps(in, now);
            case SCHEMAS -> {
                stream.features().schemas().apply(in);
                stream.messages().touched();
                stream.listener().schemasChanged();
            }
            case STORED_TTLS -> MessageExpiry.noteStored(stream.messages(), in);
            case REPUBLISHED -> stream.messages().republished(in);
            case SKIP -> stream.messages().skip(in.varint());
            case CLEANUP -> stream.cleanUp(now);
            case IMPORT -> StreamCopy.takeMessages(stream, in);
            case IMPORT_PART -> StreamCopy.takePart(stream, StatePart.decode(in));
            case IMPORT_END -> StreamCopy.takeRest(stream, in);
            case FENCE -> stream.fence(in.varint());
            case UNFENCE -> {
                stream.unfence(in.varint());
                if (!in.hasMore()) {
                    stream.arrival = null;
                } else if (stream.arrival != null) {
                    stream.arrival.apply(in);
                }
            }
            default -> throw new IllegalStateException("record " + type + " in the wrong place");
        }
    }

    private static ApplyResult copyWithoutCuts(StreamMachine stream, long now, ByteReader in) {
        if (!StreamRole.of(stream.config()).isStandby()
                || stream.features().standby().takesCuts()) {
            return Status.ABSENT;
        }
        stream.messages().touched();
        var standby = new FailoverRecord.Standby(
                stream.config(),
                stream.store(),
                stream.consumerTable(),
                stream.features().positions(),
                stream.listener()::consumerAdded,
                stream.consumerRecords()::remove,
                below -> stream.purge(SubjectFilter.ALL, below, 0),
                sequence -> stream.remove(sequence, null, false));
        FailoverRecord.apply(standby, now, in);
        return Status.DONE;
    }

    private ApplyResult mqtt(StreamMachine stream, long now, MqttRecord record) {
        MqttSessionTable sessions = stream.features().mqtt();
        boolean sweeping = sessions.sweepUnfinished();
        stream.messages().touched();
        MqttOutcome outcome = new MqttApplier(sessions, now, message -> enqueue(stream, now, message)).apply(record);
        if (!sweeping && sessions.sweepUnfinished()) {
            stream.listener().cleanupDeferred();
        }
        return new ApplyResult.Mqtt(outcome);
    }

    private MqttOutcome enqueue(StreamMachine stream, long now, MqttRecord.Message message) {
        int payload = message.offset() + message.headersLength();
        stream.publish(
                now,
                message.subject(),
                message.bytes(),
                message.offset(),
                message.headersLength(),
                payload,
                message.end() - payload,
                published);
        return published.error == null
                ? new MqttOutcome.Published(published.sequence, published.duplicate)
                : new MqttOutcome.Refused(published.error);
    }

    /** Answers {@link Status#ABSENT} for a publish that is not new; {@link RecentPublishes} has its outcome. */
    private ApplyResult numbered(StreamMachine stream, long now, ByteReader in) {
        long sender = in.int64();
        long number = in.varint();
        long oldestOpen = number - in.varint();
        RecentPublishes recent = stream.features().recentPublishes();
        if (recent.find(sender, number) != RecentPublishes.Unrecorded.NEW) {
            return Status.ABSENT;
        }
        RecordType type = RecordType.of(in.u8());
        PublishResult result = type == RecordType.PUBLISH_ONCE
                ? publishOnce(stream, now, in)
                : publish(stream, type == RecordType.PUBLISH, now, in);
        recent.note(
                sender,
                number,
                oldestOpen,
                now,
                new RecentPublishes.Outcome(result.sequence, result.duplicate, result.total, result.error));
        stream.messages().touched();
        return result;
    }

    private PublishResult publishOnce(StreamMachine stream, long now, ByteReader in) {
        ProducerSequence produced = ProducerSequence.read(in);
        ProducerSequences producers = stream.features().producers();
        published.clear();
        switch (producers.check(produced)) {
            case STORED_BEFORE -> published.duplicate = true;
            case OUT_OF_ORDER -> published.refuse(JsError.STREAM_WRONG_LAST_SEQUENCE_CONSTANT.of());
            case NEW -> {
                if (publish(stream, false, now, in).error == null) {
                    producers.note(produced, now);
                    stream.messages().touched();
                }
            }
        }
        return published;
    }

    private PublishResult publish(StreamMachine stream, boolean legacy, long now, ByteReader in) {
        String subject = in.latin();
        int headersLength = in.length();
        int headersOffset = in.position();
        int payloadOffset = headersOffset + headersLength;
        stream.intake()
                .publish(
                        legacy,
                        now,
                        subject,
                        in.array(),
                        headersOffset,
                        headersLength,
                        payloadOffset,
                        in.end() - payloadOffset,
                        published);
        return published;
    }

    /** Without replicas there is no other copy to wait for, so a damaged message that expiry meets is lost at once. */
    private ApplyResult expire(StreamMachine stream, long now, boolean legacy, int limit) {
        LongStream.Builder lost = LongStream.builder();
        try {
            while (true) {
                try {
                    MessageExpiry.expire(stream.messages(), now, legacy, limit);
                    return Status.DONE;
                } catch (DamagedMessageException e) {
                    if (replicated || !stream.store().isDamaged(e.sequence())) {
                        throw e;
                    }
                    stream.messages().lose(e.sequence());
                    lost.add(e.sequence());
                }
            }
        } finally {
            reportLost(stream, lost);
        }
    }

    private ApplyResult lose(StreamMachine stream, ByteReader in) {
        LongStream.Builder lost = LongStream.builder();
        while (in.hasMore()) {
            long sequence = in.varint();
            if (stream.messages().lose(sequence)) {
                lost.add(sequence);
            }
        }
        reportLost(stream, lost);
        return Status.DONE;
    }

    private void reportLost(StreamMachine stream, LongStream.Builder lost) {
        long[] sequences = lost.build().toArray();
        if (sequences.length > 0) {
            messagesLost.accept(stream, sequences);
        }
    }

    private static ApplyResult update(StreamMachine stream, ByteReader in) {
        StreamConfig config = JetStreamJson.readOwn(in.block(), StreamConfig.class);
        long version = in.hasMore() ? in.varint() : 0;
        boolean readsTtls =
                in.hasMore() && in.bool() && !stream.features().standby().takesCuts();
        if (version == 0 || version > stream.version()) {
            if (readsTtls && !stream.config().allowMsgTtl() && stream.store().bytes() > 0) {
                StreamState state = stream.store().state();
                stream.messages().expiry().unread(state.firstSequence(), state.lastSequence());
            }
            stream.reconfigure(config);
            stream.place(stream.placement().assigned(stream.generation(), version));
        }
        return new ApplyResult.Stream(stream);
    }

    private static ApplyResult purge(StreamMachine stream, ByteReader in) {
        long count = in.varint();
        List<String> patterns = new ArrayList<>();
        for (long i = 0; i < count; i++) {
            patterns.add(in.latin());
        }
        long below = in.varint();
        long keep = in.varint();
        long from = in.hasMore() ? in.varint() : 0;
        return new ApplyResult.Count(stream.purge(SubjectFilter.of(patterns), below, keep, from));
    }

    private static ApplyResult putConsumer(StreamConsumers consumers, long now, ByteReader in) {
        String name = in.text();
        ConsumerAction action = ConsumerAction.fromWire(in.text());
        int limit = (int) in.varint();
        ConsumerConfig config = JetStreamJson.readOwn(in.block(), ConsumerConfig.class);
        if (action == ConsumerAction.REPLACE) {
            consumers.replace(name, config, now, Replacement.read(in));
        } else {
            consumers.put(name, config, action, now, limit, in.hasMore() ? new ConsumerOrigin(in.text(), "") : null);
        }
        return Status.DONE;
    }

    private static ApplyResult reset(StreamConsumers consumers, ByteReader in) {
        int id = (int) in.varint();
        long sequence = in.varint();
        SequenceBitmap unfinished = new SequenceBitmap();
        while (in.hasMore()) {
            unfinished.add(in.varint());
        }
        long from = consumers.reset(id, sequence, unfinished);
        return from == 0 ? Status.ABSENT : new ApplyResult.Count(from);
    }

    private static ApplyResult pause(StreamConsumers consumers, String name, long until) {
        if (!consumers.pause(name, until == 0 ? null : GoTime.instant(until))) {
            return new ApplyResult.Refused(JsError.CONSUMER_NOT_FOUND.of());
        }
        return Status.DONE;
    }
}
