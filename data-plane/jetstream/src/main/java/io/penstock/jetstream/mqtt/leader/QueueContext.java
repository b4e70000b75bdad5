package io.penstock.jetstream.mqtt.leader;

import io.penstock.broker.internal.Authority;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.LimitErrors;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.PublishResult;
import io.penstock.jetstream.state.RecordApplier;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.header.HeaderEdits;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.index.LayoutBound;
import io.penstock.jetstream.state.mqtt.MqttDrop;
import io.penstock.jetstream.state.mqtt.MqttOutcome;
import io.penstock.jetstream.state.mqtt.MqttRecord;
import io.penstock.jetstream.state.mqtt.MqttSessionState;
import io.penstock.jetstream.state.mqtt.MqttSessionTable;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.jetstream.stream.StreamWriter;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.mqtt.MqttHeaders;
import io.penstock.storage.StreamStore;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** The queue's log, timers and memory for one run of the leader. Nothing calls back after {@link #close}. */
final class QueueContext {
    /** Bounds the delivery steps that wait for the log, so that a broadcast leaves room for connects and publishes. */
    private static final int MAX_UNLOGGED_STEPS = 2_048;
    /** Applying a step takes about as long as storing this many bytes. */
    private static final int STEP_WEIGHT_BYTES = 256;

    /** A record that moves a session's cursor or changes its subscriptions visits each of its filters. */
    private static final int FILTER_WEIGHT_BYTES = 64;

    private static final long POLL_NANOS = 1_000_000_000L;

    /** No filter matches this: a level cannot contain {@code #}, and leading wildcards skip {@code $}. */
    private static final String UNMATCHED_SUBJECT = "$#";

    private final StreamLeader stream;
    private final Runnable failed;
    private final Set<GroupLoop.Timer> timers = new HashSet<>();
    private final LayoutBound layouts = new LayoutBound();
    private final WaitList logRoom;
    private final QueueSize size;
    private final QueueStorage storage;
    private final TopicWatches topics;
    private boolean polling;
    private int unloggedSteps;
    private long chargedBytes;
    private boolean open = true;

    /** @param failed runs when a record has no outcome; the context has closed by then */
    QueueContext(StreamLeader stream, Runnable failed) {
        this.stream = stream;
        this.failed = failed;
        this.size = new QueueSize(stream);
        this.storage = new QueueStorage(stream, (excess, then) -> new Eviction(this, excess, then).start());
        this.topics = new TopicWatches(stream);
        this.logRoom = new WaitList(stream, () -> open && unloggedSteps < MAX_UNLOGGED_STEPS);
    }

    StreamLeader stream() {
        return stream;
    }

    AccountContext account() {
        return stream.account();
    }

    /** See {@link LayoutBound#admit}. */
    Runnable admitFilters(List<String> patterns) {
        return layouts.admit(table().layouts(), patterns);
    }

    MqttSessionTable table() {
        return stream.machine().features().mqtt();
    }

    StreamStore store() {
        return stream.machine().store();
    }

    /** Tells this queue from those of other accounts and domains. A move keeps it. */
    long id() {
        return stream.machine().created() * 31 + account().name().hashCode();
    }

    /** Why a new session, subscription or large will of this size is refused; null when it fits. */
    ApiError growthRefusal(long bytes) {
        ApiError refusal = account().memoryRefusal(bytes);
        return refusal != null
                ? refusal
                : sizeRefusal(bytes, stream.group().options().stateLimits().maxSessionBytes());
    }

    /** Why existing sessions and message ids may not add this much to the state; null when they may. */
    ApiError trafficRefusal(long bytes) {
        return sizeRefusal(bytes, stream.group().options().stateLimits().maxQueueBytes());
    }

    private ApiError sizeRefusal(long bytes, long maxBytes) {
        return LimitErrors.sessionState(stream.machine().encodedBytes() + bytes, maxBytes);
    }

    TopicWatches topics() {
        return topics;
    }

    WaitList logRoom() {
        return logRoom;
    }

    boolean isOpen() {
        return open;
    }

    /** Logs a record that stores no message, so no limit applies. */
    void propose(MqttRecord record, Consumer<MqttOutcome> done) {
        if (!open) {
            return;
        }
        int steps = record instanceof MqttRecord.Progress progress
                ? progress.steps().size()
                : 0;
        unloggedSteps += steps;
        Consumer<MqttOutcome> applied = outcome -> {
            unloggedSteps -= steps;
            logRoom.wake();
            done.accept(outcome);
        };
        stream.group()
                .propose(
                        account().name(),
                        RecordApplier.encode(stream.id(), record),
                        new Pending(false, (long) steps * STEP_WEIGHT_BYTES + filterWeight(record), applied));
    }

    private long filterWeight(MqttRecord record) {
        MqttSessionState session = record instanceof MqttRecord.OfSession change ? table().get(change.session()) : null;
        return session == null
                ? 0
                : (long) FILTER_WEIGHT_BYTES
                        * (session.subscriptions().size() + session.ended().size());
    }

    /** Logs a record with a message, under the limits of a publish. A refusal may come before this returns. */
    void write(MqttRecord record, Consumer<MqttOutcome> done) {
        switch (record) {
            case MqttRecord.Publish p ->
                write(
                        p.message(),
                        message -> RecordApplier.encode(
                                stream.id(),
                                new MqttRecord.Publish(p.session(), p.epoch(), p.number(), p.packetId(), message)),
                        done);
            case MqttRecord.QueueWill will ->
                write(
                        will.message(),
                        message -> RecordApplier.encode(stream.id(), new MqttRecord.QueueWill(will.will(), message)),
                        done);
            default -> throw new IllegalArgumentException("the record has no message: " + record);
        }
    }

    /** Queues a message that comes from no session. */
    void write(MqttMessage message, Consumer<MqttOutcome> done) {
        topics.published(message.subject());
        ApiError full = Headers.value(message.headers(), "Nats-Msg-Id") == null ? null : trafficRefusal(0);
        if (full != null && open) {
            done.accept(new MqttOutcome.Refused(full));
            return;
        }
        write(
                MqttRecord.Message.of(message.subject(), message.headers(), message.payload()),
                this::publishRecord,
                done);
    }

    private byte[] publishRecord(MqttRecord.Message message) {
        ByteWriter out = new ByteWriter(message.subject().length() + message.end() + 24);
        message.encode(out.u8(RecordType.PUBLISH_V2.code()).varint(stream.id()));
        return out.toBytes();
    }

    private void write(
            MqttRecord.Message message, Function<MqttRecord.Message, byte[]> encoder, Consumer<MqttOutcome> done) {
        if (!open) {
            return;
        }
        byte[] record = encoder.apply(message);
        int cost = record.length + StreamWriter.STORING_OVERHEAD;
        Pending pending = new Pending(true, 0, outcome -> {
            done.accept(outcome);
            storage.written(cost);
            if (storage.mayDrop()) {
                pollLater();
            }
        });
        if (storage.makesRoomFor(cost)) {
            stream.writeBeyondStorageLimit(record, cost, pending);
        } else if (!table().needs(Long.MAX_VALUE, message.subject())) {
            byte[] empty = encoder.apply(emptied(message));
            stream.writeBeyondStorageLimit(empty, empty.length + StreamWriter.STORING_OVERHEAD, pending);
        } else if (size.refuses(cost) || storage.refuses(cost)) {
            done.accept(new MqttOutcome.Refused(JsError.STREAM_STORE_FAILED.of("maximum bytes exceeded")));
        } else {
            stream.write(record, cost, pending);
        }
    }

    /** Keeps only the message's id. The queue stores nothing for it, but notes what it needs to recognise a repeat. */
    private static MqttRecord.Message emptied(MqttRecord.Message message) {
        String id = Headers.value(
                Arrays.copyOfRange(message.bytes(), message.offset(), message.offset() + message.headersLength()),
                "Nats-Msg-Id");
        byte[] headers = id == null ? Headers.NONE : HeaderEdits.set(Headers.NONE, "Nats-Msg-Id", id);
        return MqttRecord.Message.of(UNMATCHED_SUBJECT, headers, Headers.NONE);
    }

    /** Call at the start, and when the account's limits or the queue's settings have changed. */
    void limitsChanged() {
        if (open) {
            storage.configure();
            if (size.follow() || storage.mayDrop()) {
                pollLater();
            }
        }
    }

    private void pollLater() {
        if (polling) {
            return;
        }
        polling = true;
        var _ = later(POLL_NANOS, () -> {
            polling = false;
            storage.poll();
            if (size.follow() || storage.mayDrop()) {
                pollLater();
            }
        });
    }

    void countDropped(MqttDrop reason, long messages) {
        propose(new MqttRecord.Dropped(reason, messages), _ -> {});
    }

    /** Adds a queued message's sequence to its live copy. */
    static MqttMessage withSequence(MqttMessage message, long sequence) {
        byte[] headers = HeaderEdits.set(message.headers(), MqttHeaders.SEQUENCE, Long.toString(sequence));
        return new MqttMessage(message.subject(), headers, message.payload());
    }

    /** Routes a message to live subscribers and the tenant's streams. Sessions skip it if it was queued for them. */
    void route(MqttMessage message, boolean queued, String reply) {
        byte[] headers = queued
                ? HeaderEdits.set(
                        message.headers(), MqttHeaders.QUEUED, MqttHeaders.queuedMark(id(), message.subject()))
                : message.headers();
        account().send(Authority.DATA, message.subject(), reply, headers, message.payload());
    }

    /** Runs an action after a delay, and returns what cancels it. */
    Runnable later(long nanos, Runnable action) {
        if (!open) {
            return () -> {};
        }
        GroupLoop.Timer[] timer = {null};
        timer[0] = stream.group().loop().schedule(Math.max(0, nanos), () -> {
            if (timers.remove(timer[0])) {
                action.run();
            }
        });
        timers.add(timer[0]);
        return () -> {
            timers.remove(timer[0]);
            timer[0].cancel();
        };
    }

    /** Charges the account's memory; a negative amount gives some back. */
    void charge(long bytes) {
        if (open) {
            chargedBytes += bytes;
            account().shared().memory().charge(bytes);
        }
    }

    void close() {
        charge(-chargedBytes);
        open = false;
        storage.close();
        topics.close();
        timers.forEach(GroupLoop.Timer::cancel);
        timers.clear();
    }

    private void fail() {
        if (open) {
            close();
            failed.run();
        }
    }

    private final class Pending implements Waiter {
        private final boolean refusable;
        private final long weight;
        private final Consumer<MqttOutcome> done;

        Pending(boolean refusable, long weight, Consumer<MqttOutcome> done) {
            this.refusable = refusable;
            this.weight = weight;
            this.done = done;
        }

        @Override
        public void applied(ApplyResult result) {
            if (!open) {
                return;
            }
            switch (result) {
                case ApplyResult.Mqtt(MqttOutcome outcome) -> done.accept(outcome);
                case PublishResult stored ->
                    done.accept(
                            stored.error == null
                                    ? new MqttOutcome.Published(stored.sequence, stored.duplicate)
                                    : new MqttOutcome.Refused(stored.error));
                case ApplyResult.Refused(ApiError error)
                when refusable && result != ApplyResult.GONE -> done.accept(new MqttOutcome.Refused(error));
                default -> fail();
            }
        }

        @Override
        public long storedBytes() {
            return weight;
        }

        @Override
        public void unknown(Throwable cause) {
            fail();
        }
    }
}
