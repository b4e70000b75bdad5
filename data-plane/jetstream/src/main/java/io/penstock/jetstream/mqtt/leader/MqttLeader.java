package io.penstock.jetstream.mqtt.leader;

import io.penstock.jetstream.mqtt.link.LinkServer;
import io.penstock.jetstream.mqtt.retained.RetainedClient;
import io.penstock.jetstream.stream.StreamFeature;
import io.penstock.jetstream.stream.StreamLeader;
import java.util.function.Consumer;

/**
 * Serves MQTT sessions from an account's queue. When a record's outcome is unknown, it drops all that it holds and starts
 * again from the log's state, as a new leader would.
 */
public final class MqttLeader implements StreamFeature {
    private static final long RETRY_NANOS = 100_000_000L;

    private record Run(
            QueueContext queue,
            Watches watches,
            Connections connections,
            LinkServer links,
            Sends sends,
            Wills wills,
            RetainedClient retained) {}

    private final StreamLeader stream;
    /** Null while stopped or starting. */
    private Run run;
    /** Counts the stops, each of which cancels a start that is under way. */
    private long stops;

    public MqttLeader(StreamLeader stream) {
        this.stream = stream;
    }

    @Override
    public void start() {
        stream.afterPending(unlessStopped(() -> {
            if (stream.group().writable()) {
                begin();
            } else {
                restartLater();
            }
        }));
    }

    private Runnable unlessStopped(Runnable action) {
        long before = stops;
        return () -> {
            if (stops == before) {
                action.run();
            }
        };
    }

    private void restartLater() {
        var _ = stream.group().loop().schedule(RETRY_NANOS, unlessStopped(() -> {
            stop();
            start();
        }));
    }

    private void begin() {
        QueueContext queue = new QueueContext(stream, this::restartLater);
        RetainedClient retained = new RetainedClient(stream.account());
        Watches watches = new Watches(queue);
        Wills wills = new Wills(queue, retained);
        Expiries expiries = new Expiries(queue, wills);
        Connections connections = new Connections(queue, watches, wills, expiries);
        Nodes nodes = new Nodes(queue, connections);
        run = new Run(queue, watches, connections, new LinkServer(stream, nodes), new Sends(queue), wills, retained);
        queue.limitsChanged();
        nodes.start();
        wills.start();
        expiries.schedule();
        run.links.start();
        run.sends.start();
    }

    @Override
    public void stop() {
        stops++;
        if (run != null) {
            run.queue.close();
            run.links.stop();
            run.sends.stop();
            run.wills.stop();
            run.retained.close();
            run = null;
        }
    }

    @Override
    public void reconfigured() {
        limitsChanged();
    }

    public void limitsChanged() {
        if (run != null) {
            run.queue.limitsChanged();
        }
    }

    @Override
    public void stored(long sequence, String subject) {
        if (run != null) {
            run.watches.stored(sequence, subject);
        }
    }

    /**
     * Ends a session, closes its connection and publishes its will.
     *
     * @param done is told whether the session existed; it is not called if the outcome is unknown
     * @return false if the leader does not serve now, so that nothing happens
     */
    public boolean remove(String clientId, Consumer<Boolean> done) {
        if (run == null || !run.queue.isOpen()) {
            return false;
        }
        run.connections.remove(clientId, done);
        return true;
    }
}
