package io.penstock.jetstream.mqtt.leader;

import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.mqtt.port.Will;
import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.mqtt.retained.RetainedClient;
import io.penstock.jetstream.mqtt.wire.Fields;
import io.penstock.jetstream.state.header.HeaderEdits;
import io.penstock.jetstream.state.mqtt.MqttDrop;
import io.penstock.jetstream.state.mqtt.MqttDueWill;
import io.penstock.jetstream.state.mqtt.MqttOutcome;
import io.penstock.jetstream.state.mqtt.MqttRecord;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.mqtt.MqttHeaders;
import java.util.Iterator;
import java.util.LinkedHashMap;

/** Publishes due wills at least once: each stays in the state until it is retained, queued, routed and stored. */
final class Wills extends QueueTask {
    private static final int MAX_ACTIVE = 256;
    private static final int MAX_ACTIVE_BYTES = 1 << 20;
    private static final int MAX_RETAIN_ATTEMPTS = 5;
    private static final int MAX_STREAM_ATTEMPTS = 9;
    private static final long RETRY_NANOS = 1_000_000_000L;
    private static final long MAX_ATTACH_WAIT_NANOS = 2_000_000_000L;

    private record Follower(long epoch, Runnable action) {}

    private final QueueContext queue;
    private final RetainedClient retained;
    private final LiveCopies copies;
    /** Each with what cancels its time limit. */
    private final LinkedHashMap<Follower, Runnable> followers = new LinkedHashMap<>();

    private long lastStarted;
    private int active;
    private int activeBytes;

    Wills(QueueContext queue, RetainedClient retained) {
        super(queue.stream());
        this.queue = queue;
        this.retained = retained;
        this.copies = new LiveCopies(queue);
    }

    void start() {
        copies.start();
        wake();
    }

    void stop() {
        copies.stop();
    }

    /** Runs an action once the wills that were due before a session's epoch began are published, or take too long. */
    void afterEarlier(long epoch, Runnable action) {
        if (oldest() > epoch) {
            action.run();
        } else {
            Follower follower = new Follower(epoch, action);
            followers.put(follower, queue.later(MAX_ATTACH_WAIT_NANOS, () -> release(follower)));
        }
    }

    /** Will ids and epochs come from one counter. */
    private long oldest() {
        Iterator<MqttDueWill> due = queue.table().dueWills().iterator();
        return due.hasNext() ? due.next().id() : Long.MAX_VALUE;
    }

    private void release(Follower follower) {
        followers.remove(follower).run();
        follower.action.run();
    }

    @Override
    public void run(Allowance allowance) {
        if (!queue.isOpen()) {
            return;
        }
        while (allowance.remains()
                && !followers.isEmpty()
                && followers.firstEntry().getKey().epoch < oldest()) {
            release(followers.firstEntry().getKey());
            allowance.spend(8);
        }
        Iterator<MqttDueWill> wills = queue.table().dueWills().iterator();
        while (allowance.remains()
                && active < MAX_ACTIVE
                && activeBytes < MAX_ACTIVE_BYTES
                && !copies.isFull()
                && wills.hasNext()) {
            MqttDueWill due = wills.next();
            if (due.id() > lastStarted) {
                begin(due);
                allowance.delivered(due.message().length);
            }
        }
        if (!allowance.remains()) {
            wake();
        }
    }

    private void begin(MqttDueWill due) {
        lastStarted = due.id();
        active++;
        activeBytes += due.message().length;
        Will will = Fields.will(new ByteReader(due.message()));
        MqttMessage message = will.message();
        if (will.expirySeconds() >= 0) {
            long expires = queue.stream().group().loop().now() / 1_000_000 + will.expirySeconds() * 1_000;
            message = with(message, MqttHeaders.EXPIRES, Long.toString(expires));
        }
        // A will that is queued already was retained by an earlier leader.
        if (will.retain() && due.sequence() == 0) {
            retain(due, will, message, 1);
        } else {
            enqueue(due, will, message);
        }
    }

    private void retain(MqttDueWill due, Will will, MqttMessage message, int attempt) {
        long ttl = will.expirySeconds() < 0 ? 0 : Math.max(1, will.expirySeconds());
        retained.store(message.subject(), message.headers(), message.payload(), ttl, error -> {
            if (error != null && error.code() == 503 && attempt < MAX_RETAIN_ATTEMPTS) {
                queue.later(RETRY_NANOS, () -> retain(due, will, message, attempt + 1));
            } else if (queue.isOpen()) {
                if (error != null) {
                    queue.countDropped(MqttDrop.PUBLISH_LIMIT, 1);
                }
                enqueue(due, will, message);
            }
        });
    }

    private void enqueue(MqttDueWill due, Will will, MqttMessage message) {
        if (will.qos() == 0) {
            queue.route(message, false, null);
            finish(due, () -> deactivate(due));
            return;
        }
        MqttMessage live = with(message, "Nats-Msg-Id", "mqtt-" + Long.toHexString(queue.id()) + "-will-" + due.id());
        if (due.sequence() != 0) {
            route(due, live, true);
            return;
        }
        MqttRecord.Message stored = MqttRecord.Message.of(message.subject(), message.headers(), message.payload());
        queue.write(new MqttRecord.QueueWill(due.id(), stored), outcome -> {
            boolean refused = outcome instanceof MqttOutcome.Refused;
            if (refused) {
                queue.countDropped(MqttDrop.PUBLISH_LIMIT, 1);
            }
            // A mark that fits no queue still tells leaf links that the will is ours.
            route(due, refused ? with(live, MqttHeaders.QUEUED, "0") : live, !refused);
        });
    }

    /** A will that waits for the tenant's stream makes room for the next, whose subscribers need not wait too. */
    private void route(MqttDueWill due, MqttMessage message, boolean queued) {
        Runnable release = copies.hold(message.size());
        deactivate(due);
        wake();
        Runnable done = () -> finish(due, release);
        copies.route(message, queued, error -> routed(message, 1, error, done));
    }

    private void routed(MqttMessage message, int attempt, ApiError error, Runnable done) {
        if (error != null && isTemporary(error) && attempt < MAX_STREAM_ATTEMPTS) {
            queue.later(
                    RETRY_NANOS << (attempt - 1),
                    () -> copies.repeat(message, next -> routed(message, attempt + 1, next, done)));
            return;
        }
        if (error != null && !error.equals(LiveCopies.NO_CATALOG)) {
            queue.countDropped(MqttDrop.PUBLISH_REJECTED, 1);
        }
        done.run();
    }

    /** A full stream also answers 503, but stays full. */
    private static boolean isTemporary(ApiError error) {
        return error.errCode() != JsError.STREAM_STORE_FAILED.code()
                && (error.code() >= 500 || error.code() == 429 || error.code() == 409);
    }

    private void finish(MqttDueWill due, Runnable release) {
        queue.propose(new MqttRecord.WillDone(due.id()), _ -> {
            release.run();
            wake();
        });
    }

    private void deactivate(MqttDueWill due) {
        active--;
        activeBytes -= due.message().length;
    }

    private static MqttMessage with(MqttMessage message, String header, String value) {
        return new MqttMessage(message.subject(), HeaderEdits.set(message.headers(), header, value), message.payload());
    }
}
