package io.penstock.jetstream.mqtt.leader;

import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.loop.ArchiveFetch;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.mqtt.MqttSessionState;
import io.penstock.protocol.mqtt.MqttHeaders;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;
import java.util.List;

/** Finds and reads the messages of one session or shared group, and wakes its task when it can go on. */
final class QueueCursor {
    /** A match is looked for this far ahead before a search in slices begins. */
    private static final int NEARBY = 64;

    /** @param qos the lower of the message's and that of the highest matching subscription */
    record Match(long sequence, int qos) {}

    private final QueueContext queue;
    private final Watches watches;
    private final QueueTask task;
    private List<Watches.Watch> watched = List.of();
    /** Every match below this sequence has been returned. */
    private long from;

    /** The last search found no further match. */
    private boolean atEnd;

    private boolean reading;
    private long lastRead;

    QueueCursor(QueueContext queue, Watches watches, QueueTask task) {
        this.queue = queue;
        this.watches = watches;
        this.task = task;
    }

    /** Follows the session's present subscriptions. New ones start after the last message, so the position stays. */
    void follow(MqttSessionState session) {
        watch(session.filter() == null ? List.of() : session.filter().patterns());
    }

    void close() {
        watch(List.of());
    }

    /** Whether every match up to a sequence that the queue has reached has been returned. Valid after {@link #next}. */
    boolean hasPassed(long sequence) {
        return atEnd || from > sequence;
    }

    private void watch(List<String> patterns) {
        atEnd = false;
        List<Watches.Watch> before = watched;
        watched = patterns.stream().map(watches::acquire).toList();
        before.forEach(watch -> watches.release(watch, task));
    }

    /** Returns the next message and moves past it; null if there is none, it is being read or the allowance is spent. */
    Match next(MqttSessionState session, Allowance allowance) {
        atEnd = false;
        while (allowance.remains()) {
            long position = Math.max(from, session.nextSequence());
            long first = Long.MAX_VALUE;
            long last = 0;
            for (Watches.Watch watch : watched) {
                first = Math.min(first, watch.firstFrom(position));
                last = Math.max(last, watch.last());
            }
            allowance.spend(1);
            allowance.scanned(watched.size());
            if (first > last) {
                atEnd = true;
                watched.forEach(watch -> watches.await(watch, task));
                return null;
            }
            Match match = search(session, first, last, allowance);
            if (match != null || reading) {
                return match;
            }
        }
        task.wake();
        return null;
    }

    private Match search(MqttSessionState session, long first, long last, Allowance allowance) {
        StreamStore store = queue.store();
        long to = Math.min(last, first + NEARBY);
        long found = store.nextSequence(session.filter(), first, to);
        if (found == 0 && to < last) {
            int most = Math.max(NEARBY, allowance.scannable() / watched.size());
            to = Math.min(last, store.sliceEnd(first, most));
            found = store.nextSequence(session.filter(), first, to);
            allowance.scanned(Math.min(most, (found == 0 ? to : found) - first) * watched.size());
        }
        int qos = found == 0 ? 0 : session.qosOf(found, store.subjectOf(found));
        if (qos == 2) {
            if (!isLoadable(found)) {
                from = found;
                return null;
            }
            qos = "2".equals(Headers.value(load(found, allowance).headers(), MqttHeaders.QOS)) ? 2 : 1;
        }
        from = (found == 0 ? to : found) + 1;
        return qos == 0 ? null : new Match(found, qos);
    }

    /** Whether {@link #load} would not wait for the disk. If it would, the message is read off the loop first. */
    boolean isLoadable(long sequence) {
        Runnable read = reading || sequence == lastRead ? null : ArchiveFetch.diskRead(queue.store(), sequence);
        if (read != null) {
            reading = true;
            queue.stream().ledConsumers().readCold(read, () -> {
                reading = false;
                lastRead = sequence;
                if (queue.isOpen()) {
                    task.wake();
                }
            });
        }
        return !reading;
    }

    /** Null if the queue has dropped the message. */
    MqttMessage load(long sequence, Allowance allowance) {
        StoredMessage stored = queue.store().load(sequence);
        MqttMessage message =
                stored == null ? null : new MqttMessage(stored.subject(), stored.headers(), stored.payload());
        allowance.delivered(message == null ? 0 : message.size());
        return message;
    }
}
