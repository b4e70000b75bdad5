package io.penstock.jetstream.mqtt.leader;

import io.penstock.broker.mqtt.port.Attach;
import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.mqtt.link.Peer;
import io.penstock.jetstream.mqtt.wire.Reply;
import io.penstock.jetstream.mqtt.wire.Request;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.mqtt.MqttAttachment;
import io.penstock.jetstream.state.mqtt.MqttOutcome;
import io.penstock.jetstream.state.mqtt.MqttRecord;
import io.penstock.jetstream.state.mqtt.MqttSessionState;
import io.penstock.protocol.jetstream.ApiError;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Attaches connections to sessions, and ends those that lose theirs. */
final class Connections {
    private static final int CONNECTION_BYTES = 1_200;
    /** An account that is out of memory may still resume its sessions, with wills up to this size. */
    private static final int MAX_WILL_BYTES_WITHOUT_MEMORY = 1_024;

    private final QueueContext queue;
    private final Watches watches;
    private final SharedGroups groups;
    private final Wills wills;
    private final Expiries expiries;
    private final Map<String, Connection> byClientId = new HashMap<>();
    private final Map<Peer, Map<Long, Connection>> byLink = new HashMap<>();

    Connections(QueueContext queue, Watches watches, Wills wills, Expiries expiries) {
        this.queue = queue;
        this.watches = watches;
        this.groups = new SharedGroups(queue, watches);
        this.wills = wills;
        this.expiries = expiries;
    }

    /** Null unless the connection is attached over this link. */
    Connection get(Peer peer, long number) {
        return byLink.getOrDefault(peer, Map.of()).get(number);
    }

    void attach(Recipient recipient, Request.Connect request, Consumer<Reply> reply) {
        Attach attach = request.attach();
        if (isForeign(attach)) {
            reply.accept(Replies.FOREIGN_SESSION);
            return;
        }
        byte[] will = attach.will() == null ? Headers.NONE : new StoredWill(attach.will(), attach.clientId()).encode();
        boolean grows = queue.table().session(attach.clientId()) == null
                || will.length - attach.clientId().length() > MAX_WILL_BYTES_WITHOUT_MEMORY;
        ApiError noMemory = grows ? queue.growthRefusal((long) CONNECTION_BYTES + will.length) : null;
        if (!grows && will.length > 0) {
            noMemory = queue.trafficRefusal(will.length);
        }
        if (noMemory != null) {
            reply.accept(Replies.refused(noMemory));
            return;
        }
        Connection previous = byClientId.get(attach.clientId());
        if (previous != null) {
            previous.outbox().flush();
        }
        long willDelay = attach.will() == null ? 0 : attach.will().delaySeconds();
        MqttRecord record = new MqttRecord.Attach(
                attach.clientId(),
                recipient.owner(),
                attach.cleanStart(),
                attach.expirySeconds(),
                will,
                willDelay,
                request.maxSessions(),
                attach.userKey(),
                queue.stream().group().supports(ClusterFeature.SAFE_DEFAULTS)
                        ? attach.userName().current()
                        : "");
        change(attach.clientId(), record, Replies.TAKEN_OVER, outcome -> {
            if (outcome instanceof MqttOutcome.Attached attached) {
                attached(recipient, attached.session(), attach.window(), reply);
            } else if (outcome == MqttOutcome.Status.STALE) {
                reply.accept(Replies.TAKEN_OVER);
            } else {
                reply.accept(Replies.of(
                        outcome, "the account has reached its limit of " + request.maxSessions() + " MQTT sessions"));
            }
        });
    }

    /** Whether the client would erase or drain a session that another user has stored. */
    private boolean isForeign(Attach attach) {
        MqttSessionState session = queue.table().session(attach.clientId());
        if (session == null) {
            return false;
        }
        MqttAttachment last = session.attachment();
        return last.expirySeconds() > 0
                && last.expiresAt() > queue.stream().group().loop().now()
                && attach.userName().differsFrom(last.userName())
                && (attach.userKey().isEmpty() || !attach.userKey().equals(last.userKey()));
    }

    private void attached(Recipient recipient, MqttSessionState session, int window, Consumer<Reply> reply) {
        if (!recipient.peer().isOpen()) {
            return;
        }
        Connection connection = add(recipient, session, window);
        Reply answer = Replies.attached(session, queue.id());
        // A device's "offline" will must not overwrite the "online" that it publishes once it is connected.
        wills.afterEarlier(session.name(), session.epoch(), () -> {
            if (byClientId.get(connection.clientId()) == connection) {
                connection.outbox().start(0, List.of());
                reply.accept(answer);
            } else {
                reply.accept(Replies.DETACHED);
            }
        });
    }

    Reply resume(Recipient recipient, Request.Resume request) {
        MqttSessionState session = queue.table().session(request.clientId());
        if (session == null || session.owner() == null) {
            return Replies.DETACHED;
        }
        if (!session.owner().equals(recipient.owner())) {
            return Replies.TAKEN_OVER;
        }
        if (get(recipient.peer(), recipient.connection()) == null) {
            add(recipient, session, request.window()).outbox().start(request.lastSequence(), request.shared());
        }
        return Replies.DONE;
    }

    void detach(Connection connection, Request.Detach request, Consumer<Reply> reply) {
        close(connection);
        MqttRecord record = new MqttRecord.Detach(
                connection.session(), connection.epoch(), request.publishWill(), request.expirySeconds());
        // Publishes that wait for the account's pooled limit go first.
        queue.stream()
                .quota()
                .afterWaiting(
                        () -> change(connection.clientId(), record, Replies.DETACHED, _ -> reply.accept(Replies.DONE)));
    }

    /** Detaches a session that this node owns but has not resumed. */
    void detachIfAbandoned(long id, String node) {
        MqttSessionState session = queue.table().get(id);
        if (session == null
                || session.owner() == null
                || !session.owner().node().equals(node)) {
            return;
        }
        Connection connection = byClientId.get(session.name());
        if (connection == null || !connection.recipient().peer().isOpen()) {
            change(session.name(), new MqttRecord.Detach(id, session.epoch(), true, -1), Replies.DETACHED, _ -> {});
        }
    }

    /** @param done is told whether the session existed */
    void remove(String clientId, Consumer<Boolean> done) {
        change(
                clientId,
                new MqttRecord.Remove(clientId),
                Replies.REMOVED,
                outcome -> done.accept(outcome instanceof MqttOutcome.Removed));
    }

    /** Logs a change of a session's owner. A connection that loses the session by it is ended with {@code notice}. */
    private void change(String clientId, MqttRecord record, Reply.Failed notice, Consumer<MqttOutcome> done) {
        queue.propose(record, outcome -> {
            Connection previous = byClientId.get(clientId);
            if (previous != null && !previous.ownsSession()) {
                close(previous);
                previous.recipient().end(notice.failure(), notice.reason());
            }
            wills.wake();
            expiries.schedule();
            done.accept(outcome);
        });
    }

    private Connection add(Recipient recipient, MqttSessionState session, int window) {
        Connection onEarlierLink = byClientId.get(session.name());
        if (onEarlierLink != null) {
            close(onEarlierLink);
        }
        Outbox outbox = new Outbox(queue, watches, groups, recipient, session, window);
        Connection connection = new Connection(queue, recipient, outbox, session.name(), session.id(), session.epoch());
        byClientId.put(session.name(), connection);
        byLink.computeIfAbsent(recipient.peer(), _ -> new HashMap<>()).put(recipient.connection(), connection);
        queue.charge(CONNECTION_BYTES);
        return connection;
    }

    /** Forgets a closed link, and returns its connections for {@link #close}. */
    Collection<Connection> takeAll(Peer peer) {
        return byLink.containsKey(peer) ? byLink.remove(peer).values() : List.of();
    }

    /** Stops serving a connection. Its session does not change. */
    void close(Connection connection) {
        if (byClientId.remove(connection.clientId(), connection)) {
            Map<Long, Connection> link = byLink.get(connection.recipient().peer());
            if (link != null) {
                link.remove(connection.recipient().connection());
            }
            connection.outbox().close();
            queue.charge(-CONNECTION_BYTES);
        }
    }
}
