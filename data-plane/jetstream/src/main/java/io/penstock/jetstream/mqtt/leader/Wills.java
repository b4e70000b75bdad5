package io.penstock.jetstream.mqtt.leader;

import io.penstock.broker.mqtt.port.DeadLetter;
import io.penstock.broker.mqtt.port.Loss;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.mqtt.port.Will;
import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.mqtt.deadletter.DeadLetterClient;
import io.penstock.jetstream.mqtt.deadletter.DeadLetterClient.Outcome;
import io.penstock.jetstream.mqtt.retained.RetainedClient;
import io.penstock.jetstream.state.header.HeaderEdits;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.mqtt.MqttDrop;
import io.penstock.jetstream.state.mqtt.MqttDueWill;
import io.penstock.jetstream.state.mqtt.MqttOutcome;
import io.penstock.jetstream.state.mqtt.MqttRecord;
import io.penstock.jetstream.state.mqtt.MqttSessionState;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.mqtt.MqttHeaders;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.function.Consumer;

/** Publishes due wills at least once: each stays in the state until it is retained, queued, routed and stored, or replaced. */
final class Wills extends QueueTask {
    private static final int MAX_ACTIVE = 256;
    private static final int MAX_ACTIVE_BYTES = 1 << 20;
    private static final int MAX_RETAIN_ATTEMPTS = 5;
    private static final int MAX_STREAM_ATTEMPTS = 9;
    private static final int MAX_KEEP_ATTEMPTS = 5;
    private static final long RETRY_NANOS = 1_000_000_000L;
    private static final long MAX_ATTACH_WAIT_NANOS = 2_000_000_000L;

    /** Shorter than the wait of an attach, so that a silent stream cannot put a will behind its device's next message. */
    private static final long MAX_RETAIN_WAIT_NANOS = 1_000_000_000L;

    private static final long RECHECK_NANOS = 250_000_000L;

    private static final ApiError REPLACED = new ApiError(
            503,
            JsError.CLUSTER_NOT_AVAIL.code(),
            "a newer message on its topic came before the stream had confirmed this will");

    private record Follower(String clientId, long epoch, Runnable action) {}

    private final QueueContext queue;
    private final RetainedClient retained;
    private final LiveCopies copies;
    private final WillOrder order;
    private final DeadLetterClient deadLetters;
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
        this.order = new WillOrder(queue);
        this.deadLetters = new DeadLetterClient(queue.account(), queue.stream().group()::assignments);
    }

    void start() {
        copies.start();
        wake();
    }

    void stop() {
        copies.stop();
        deadLetters.close();
    }

    /**
     * Runs an action once the wills that were due before a session's epoch began are done. If they take too long, it waits
     * only until the client's own are published.
     */
    void afterEarlier(String clientId, long epoch, Runnable action) {
        order.clientIsBack(clientId);
        if (oldest() > epoch) {
            action.run();
        } else {
            await(new Follower(clientId, epoch, action), MAX_ATTACH_WAIT_NANOS);
        }
    }

    private void await(Follower follower, long nanos) {
        followers.put(follower, queue.later(nanos, () -> {
            MqttSessionState session = queue.table().session(follower.clientId);
            if (session != null && session.epoch() == follower.epoch && order.holdsBack(follower.clientId)) {
                await(follower, RECHECK_NANOS);
            } else {
                release(follower);
            }
        }));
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
        while (allowance.remains()) {
            MqttDueWill added = order.addNext();
            if (added == null) {
                break;
            }
            allowance.delivered(added.message().length);
        }
        while (allowance.remains() && active < MAX_ACTIVE && activeBytes < MAX_ACTIVE_BYTES && !copies.isFull()) {
            MqttDueWill due = queue.table().dueWillAfter(lastStarted);
            if (due == null) {
                break;
            }
            begin(due);
            allowance.delivered(due.message().length);
        }
        if (!allowance.remains()) {
            wake();
        }
    }

    private void begin(MqttDueWill due) {
        lastStarted = due.id();
        active++;
        activeBytes += due.message().length;
        Will will = StoredWill.decode(due.message()).will();
        MqttMessage message = withExpiry(will);
        // A will that is queued already was retained by an earlier leader.
        if (!will.retain() || due.sequence() != 0) {
            enqueue(due, will, message);
        } else if (removesRetained(message) || !hasStream(message)) {
            retain(will, message, 1, () -> enqueue(due, will, message));
        } else {
            retained.delayReads(null, (resume, _) -> {
                if (queue.isOpen()) {
                    new RetainedAfterStream(due, will, message, resume).start();
                }
            });
        }
    }

    private MqttMessage withExpiry(Will will) {
        long expires = queue.stream().group().loop().now() / 1_000_000 + will.expirySeconds() * 1_000;
        return will.expirySeconds() < 0
                ? will.message()
                : with(will.message(), MqttHeaders.EXPIRES, Long.toString(expires));
    }

    private static boolean removesRetained(MqttMessage message) {
        return message.payload().length == 0 && Headers.value(message.headers(), MqttHeaders.RETAIN) != null;
    }

    private boolean hasStream(MqttMessage message) {
        return queue.account().node().catalog().acknowledges(queue.account().shared(), message.subject());
    }

    private void retain(Will will, MqttMessage message, int attempt, Runnable then) {
        long ttl = will.expirySeconds() < 0 ? 0 : Math.max(1, will.expirySeconds());
        retained.store(message.subject(), message.headers(), message.payload(), ttl, error -> {
            if (error != null && error.code() == 503 && attempt < MAX_RETAIN_ATTEMPTS) {
                queue.later(RETRY_NANOS, () -> retain(will, message, attempt + 1, then));
            } else if (queue.isOpen()) {
                if (error != null) {
                    queue.countDropped(MqttDrop.PUBLISH_LIMIT, 1);
                }
                then.run();
            }
        });
    }

    private void enqueue(MqttDueWill due, Will will, MqttMessage message) {
        if (will.qos() == 0 && !hasStream(message)) {
            queue.route(message, false, null);
            finish(due, () -> deactivate(due));
            return;
        }
        MqttMessage live = liveCopy(due, will, message);
        if (will.qos() == 0) {
            route(due, will, live, false);
        } else if (due.sequence() != 0) {
            route(due, will, QueueContext.withSequence(live, due.sequence()), true);
        } else {
            store(due, message, outcome -> {
                if (outcome instanceof MqttOutcome.Published published) {
                    route(due, will, QueueContext.withSequence(live, published.sequence()), true);
                } else {
                    // A mark that fits no queue still tells leaf links that the will is ours.
                    route(due, will, with(live, MqttHeaders.QUEUED, "0"), false);
                }
            });
        }
    }

    private MqttMessage liveCopy(MqttDueWill due, Will will, MqttMessage message) {
        return will.qos() == 0
                ? message
                : with(message, "Nats-Msg-Id", "mqtt-" + Long.toHexString(queue.id()) + "-will-" + due.id());
    }

    private void store(MqttDueWill due, MqttMessage message, Consumer<MqttOutcome> done) {
        MqttRecord.Message stored = MqttRecord.Message.of(message.subject(), message.headers(), message.payload());
        queue.write(new MqttRecord.QueueWill(due.id(), stored), outcome -> {
            if (outcome instanceof MqttOutcome.Refused) {
                queue.countDropped(MqttDrop.PUBLISH_LIMIT, 1);
            }
            done.accept(outcome);
        });
    }

    private void route(MqttDueWill due, Will will, MqttMessage message, boolean queued) {
        Runnable done = awaitStream(due, will, message);
        order.get(due).published();
        copies.route(message, queued, error -> routed(due, will, message, 1, error, done));
    }

    /**
     * A will that waits for the tenant's stream makes room for the next, whose subscribers need not wait too.
     *
     * @return what finishes the will
     */
    private Runnable awaitStream(MqttDueWill due, Will will, MqttMessage message) {
        if (will.qos() > 0 && hasStream(message)) {
            order.get(due).awaitsStream(message.subject());
        }
        Runnable release = copies.hold(message.size());
        deactivate(due);
        wake();
        return () -> finish(due, release);
    }

    private void routed(MqttDueWill due, Will will, MqttMessage message, int attempt, ApiError error, Runnable done) {
        if (error != null && isTemporary(error) && will.qos() > 0 && attempt < MAX_STREAM_ATTEMPTS) {
            order.get(due).awaitsStream(message.subject());
            order.get(due)
                    .repeatLater(
                            RETRY_NANOS << (attempt - 1),
                            () -> copies.repeat(message, next -> routed(due, will, message, attempt + 1, next, done)),
                            () -> routed(due, will, message, MAX_STREAM_ATTEMPTS, REPLACED, done));
        } else if (error == null
                || (will.qos() == 0 && error.equals(LiveCopies.NO_CATALOG))
                || removesRetained(message)) {
            done.run();
        } else {
            queue.countDropped(MqttDrop.PUBLISH_REJECTED, 1);
            keep(new DeadLetter(Loss.PUBLISH_REJECTED, error.description(), null, null, message), 1, done);
        }
    }

    private void keep(DeadLetter letter, int attempt, Runnable done) {
        deadLetters.keep(letter, outcome -> {
            if (outcome == Outcome.UNKNOWN && attempt < MAX_KEEP_ATTEMPTS) {
                queue.later(RETRY_NANOS, () -> keep(letter, attempt + 1, done));
                return;
            }
            if (outcome == Outcome.UNKNOWN || outcome == Outcome.DISCARDED) {
                queue.countDropped(MqttDrop.DEAD_LETTER_DISCARDED, 1);
            }
            done.run();
        });
    }

    /**
     * Publishes a retained will that the tenant's stream may refuse. It is routed first, then retained unless the stream
     * refused it, and queued last, since the next leader takes a queued will for a retained one.
     */
    private final class RetainedAfterStream {
        private final MqttDueWill due;
        private final Will will;
        private final MqttMessage message;

        /** Null if reads could not be delayed. */
        private final Runnable resumeReads;

        private Runnable finish;
        private boolean decided;

        /** The tenant's stream, and the MQTT streams. */
        private int partsLeft = 2;

        RetainedAfterStream(MqttDueWill due, Will will, MqttMessage message, Runnable resumeReads) {
            this.due = due;
            this.will = will;
            this.message = message;
            this.resumeReads = resumeReads;
        }

        void start() {
            MqttMessage live = liveCopy(due, will, message);
            finish = awaitStream(due, will, live);
            Runnable cancel = queue.later(MAX_RETAIN_WAIT_NANOS, () -> decide(true));
            copies.route(live, will.qos() > 0, error -> {
                cancel.run();
                decide(error == null || isTemporary(error));
                routed(due, will, live, 1, error, this::partDone);
            });
        }

        private void decide(boolean retains) {
            if (decided) {
                return;
            }
            decided = true;
            if (retains) {
                retain(will, message, 1, this::queueIfNeeded);
            } else {
                queueIfNeeded();
            }
            if (resumeReads != null) {
                resumeReads.run();
            }
        }

        private void queueIfNeeded() {
            if (will.qos() == 0) {
                published();
            } else {
                store(due, message, _ -> published());
            }
        }

        private void published() {
            order.get(due).published();
            partDone();
        }

        private void partDone() {
            if (--partsLeft == 0) {
                finish.run();
            }
        }
    }

    /** A full stream also answers 503, but stays full. */
    private static boolean isTemporary(ApiError error) {
        return error.errCode() != JsError.STREAM_STORE_FAILED.code()
                && (error.code() >= 500 || error.code() == 429 || error.code() == 409);
    }

    private void finish(MqttDueWill due, Runnable release) {
        queue.propose(new MqttRecord.WillDone(due.id()), _ -> {
            order.remove(due);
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
