package io.penstock.broker.client;

import io.penstock.broker.Connection;
import io.penstock.broker.hold.LostPulls;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.transport.Slice;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * The consumers that one client pulled from last, each with the reply subject of its last pull, charged to the account.
 * Owned by the connection's loop; any thread may read the names.
 */
final class PulledConsumers {
    static final int MAX_CONSUMERS = 16;

    private static final byte[] PULL = Connection.PULL_PREFIX.getBytes(StandardCharsets.US_ASCII);
    private static final Pull[] NONE = {};
    private static final int MAX_REPLY_BYTES = 128;
    private static final int ENTRY_BYTES = 160 + MAX_REPLY_BYTES;

    /** The names of a stream and a consumer, and the dot between them. */
    private static final int MAX_NAME_BYTES = 511;

    /** The Java client pulls again only after a status with counts, and reads -1 as all. Others may not parse that. */
    private static final String JAVA_RESET = "Nats-Pending-Messages: -1\r\nNats-Pending-Bytes: -1\r\n";

    private final UserConnection connection;
    private volatile Pull[] pulls = NONE;

    /** Null until a pull is lost. */
    private LostPulls lost;

    private static final class Pull {
        final byte[] subject;
        final String name;
        final byte[] reply = new byte[MAX_REPLY_BYTES];

        /** Zero if the reply subject did not fit. */
        int replyLength;

        /** Whether a Java client asked for idle heartbeats. */
        boolean heartbeats;

        Pull(Slice subject) {
            this.subject = Arrays.copyOfRange(subject.bytes(), subject.offset(), subject.offset() + subject.length());
            this.name = subject.text().substring(PULL.length);
        }

        String reply() {
            return new String(reply, 0, replyLength, StandardCharsets.ISO_8859_1);
        }
    }

    PulledConsumers(UserConnection connection) {
        this.connection = connection;
    }

    /** Remembers the consumer if the subject is a pull request; the oldest one makes room. */
    void note(Envelope message) {
        Slice subject = message.subjectSlice();
        Slice reply = message.replySlice();
        int length = subject.length() - PULL.length;
        if (length <= 0 || length > MAX_NAME_BYTES || subject.at(0) != '$' || !subject.startsWith(PULL)) {
            return;
        }
        Pull pull = find(subject);
        if (pull == null) {
            if (!connection.memory.tryCharge(cost(subject.length()))) {
                return;
            }
            pull = add(subject);
        }
        pull.replyLength = reply.length() > MAX_REPLY_BYTES ? 0 : reply.length();
        System.arraycopy(reply.bytes(), reply.offset(), pull.reply, 0, pull.replyLength);
        pull.heartbeats = connection instanceof ClientConnection client
                && client.isJava()
                && new String(message.payload(), StandardCharsets.ISO_8859_1).contains("idle_heartbeat");
        if (lost != null) {
            lost.pulledAgain(pull.name);
        }
    }

    /** Takes note of a request that reached nobody, as a pull does during an election. */
    void unrouted(Slice subject) {
        Pull pull = find(subject);
        if (pull != null) {
            markLost(pull);
        }
    }

    void leadersLost(Set<String> patterns) {
        for (Pull pull : pulls) {
            if (patterns.contains(leaderPattern(pull.name))) {
                markLost(pull);
            }
        }
    }

    private void markLost(Pull pull) {
        if (lost == null) {
            lost = new LostPulls(connection.lane.loop, this::hasLeader, this::askToPullAgain);
        }
        lost.add(pull.name);
    }

    private boolean hasLeader(String name) {
        return connection.publisher.account().graph().hasSubscription(leaderPattern(name));
    }

    /** The pattern on which the leader of a consumer's stream takes pulls. */
    private static String leaderPattern(String name) {
        return Connection.PULL_PREFIX + name.substring(0, name.indexOf('.') + 1) + "*";
    }

    private void askToPullAgain(String name) {
        for (Pull pull : pulls) {
            if (pull.name.equals(name) && pull.replyLength > 0 && connection instanceof ClientConnection client) {
                String counts = client.isJava() ? JAVA_RESET : "";
                client.sendStatus(pull.reply(), "NATS/1.0 409 Leadership Change\r\n" + counts + "\r\n");
            }
        }
    }

    void sendHeartbeats(ClientConnection client) {
        for (Pull pull : pulls) {
            if (pull.heartbeats && pull.replyLength > 0 && client.workerHolds.mayHold(pull.name)) {
                client.sendStatus(pull.reply(), "NATS/1.0 100 Idle Heartbeat\r\n\r\n");
            }
        }
    }

    private Pull find(Slice subject) {
        for (Pull pull : pulls) {
            if (pull.subject.length == subject.length() && subject.startsWith(pull.subject)) {
                return pull;
            }
        }
        return null;
    }

    private Pull add(Slice subject) {
        Pull[] known = pulls;
        int dropped = known.length == MAX_CONSUMERS ? 1 : 0;
        if (dropped == 1) {
            release(known[0]);
        }
        Pull pull = new Pull(subject);
        Pull[] next = Arrays.copyOfRange(known, dropped, known.length + 1);
        next[next.length - 1] = pull;
        pulls = next;
        return pull;
    }

    private static long cost(int subjectBytes) {
        return ENTRY_BYTES + 2L * subjectBytes;
    }

    private void release(Pull pull) {
        connection.memory.release(cost(pull.subject.length));
        if (lost != null) {
            lost.remove(pull.name);
        }
    }

    void clear() {
        for (Pull pull : pulls) {
            release(pull);
        }
        pulls = NONE;
    }

    List<String> names() {
        return Arrays.stream(pulls).map(pull -> pull.name).toList();
    }
}
