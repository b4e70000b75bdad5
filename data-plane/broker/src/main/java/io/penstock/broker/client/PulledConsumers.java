package io.penstock.broker.client;

import io.penstock.broker.Connection;
import io.penstock.broker.hold.LostPulls;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.SubscriptionEntry;
import io.penstock.broker.transport.Slice;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * The last pull of each of a client's subscriptions from each consumer, charged to the account.
 * Owned by the connection's loop; any thread may read the names.
 */
final class PulledConsumers {
    /** So many consumers are shown, also after their subscriptions have ended. */
    private static final int MAX_CONSUMERS = 16;

    private static final int MAX_PULLS = 256;

    private static final byte[] PULL = Connection.PULL_PREFIX.getBytes(StandardCharsets.US_ASCII);
    private static final Pull[] NONE = {};
    private static final int MAX_REPLY_BYTES = 128;
    private static final int ENTRY_BYTES = 160 + MAX_REPLY_BYTES;

    /** The names of a stream and a consumer, and the dot between them. */
    private static final int MAX_NAME_BYTES = 511;

    /** The Java client pulls again only after a status with counts. These exceed any batch; -1 works only from 2.25.2. */
    private static final String JAVA_RESET =
            "Nats-Pending-Messages: 2000000000\r\nNats-Pending-Bytes: 1000000000000000000\r\n";

    private final UserConnection connection;
    private volatile Pull[] pulls = NONE;

    /** Null until a pull is lost. */
    private LostPulls<Pull> lost;

    private static final class Pull {
        final byte[] subject;
        final String name;
        final byte[] reply = new byte[MAX_REPLY_BYTES];

        int replyLength;

        /** Null if the subscription has ended or is unknown, or the reply subject did not fit. */
        SubscriptionEntry inbox;

        /** Whether a Java client asked for idle heartbeats. */
        boolean heartbeats;

        /** Whether the client may still count on an earlier pull, as a continuous consumer does. */
        boolean overlaps;

        Pull(Slice subject) {
            this.subject = Arrays.copyOfRange(subject.bytes(), subject.offset(), subject.offset() + subject.length());
            this.name = subject.text().substring(PULL.length);
        }

        boolean isFrom(Slice asked) {
            return subject.length == asked.length() && asked.startsWith(subject);
        }

        /** Compares up to the first wildcard, which is enough to tell inboxes apart. */
        boolean receives(Slice asked) {
            if (inbox == null || asked.length() > MAX_REPLY_BYTES) {
                return false;
            }
            String pattern = inbox.pattern();
            for (int i = 0; i < pattern.length() && i < asked.length(); i++) {
                char c = pattern.charAt(i);
                if ((byte) c != asked.at(i)) {
                    return c == '*' || c == '>';
                }
            }
            return pattern.length() == asked.length();
        }

        boolean hasReply(Slice asked) {
            return Arrays.equals(reply, 0, replyLength, asked.bytes(), asked.offset(), asked.offset() + asked.length());
        }

        String reply() {
            return new String(reply, 0, replyLength, StandardCharsets.ISO_8859_1);
        }
    }

    PulledConsumers(UserConnection connection) {
        this.connection = connection;
    }

    /** Remembers the message if it is a pull request. */
    void note(Envelope message) {
        Slice subject = message.subjectSlice();
        Slice reply = message.replySlice();
        int length = subject.length() - PULL.length;
        if (length <= 0 || length > MAX_NAME_BYTES || subject.at(0) != '$' || !subject.startsWith(PULL)) {
            return;
        }
        Pull pull = find(subject, reply);
        boolean overlaps = pull != null && (pull.heartbeats || pull.hasReply(reply));
        if (pull == null) {
            pull = unusedOrNew(subject);
            if (pull == null) {
                return;
            }
            pull.inbox = reply.length() > MAX_REPLY_BYTES
                    ? null
                    : connection.publisher.account().graph().plainMatch(connection, message.reply());
        }
        pull.overlaps = overlaps;
        pull.replyLength = reply.length() > MAX_REPLY_BYTES ? 0 : reply.length();
        System.arraycopy(reply.bytes(), reply.offset(), pull.reply, 0, pull.replyLength);
        pull.heartbeats = connection instanceof ClientConnection client
                && client.isJava()
                && new String(message.payload(), StandardCharsets.ISO_8859_1).contains("idle_heartbeat");
        if (lost != null) {
            lost.pulledAgain(pull);
        }
    }

    /** Takes note of a request that reached nobody, as a pull does during an election. */
    void unrouted(Slice subject, Slice reply) {
        Pull pull = find(subject, reply);
        if (pull != null) {
            markLost(pull);
        }
    }

    /** A pull that this node resends to the next leader is not lost. */
    void resent(Slice subject, Slice reply) {
        Pull pull = lost == null ? null : find(subject, reply);
        if (pull != null && !pull.overlaps && pull.hasReply(reply)) {
            lost.remove(pull);
        }
    }

    /** Whether one of these leaders may have a pull. Any thread. */
    boolean pullsFrom(Set<String> patterns) {
        for (Pull pull : pulls) {
            if (patterns.contains(leaderPattern(pull.name))) {
                return true;
            }
        }
        return false;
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
            lost = new LostPulls<>(connection.lane.loop, this::hasLeader, this::askToPullAgain);
        }
        lost.add(pull);
    }

    private boolean hasLeader(Pull pull) {
        return connection.publisher.account().graph().hasSubscription(leaderPattern(pull.name));
    }

    /** The pattern on which the leader of a consumer's stream takes pulls. */
    private static String leaderPattern(String name) {
        return Connection.PULL_PREFIX + name.substring(0, name.indexOf('.') + 1) + "*";
    }

    private void askToPullAgain(Pull pull) {
        if (pull.inbox != null && connection instanceof ClientConnection client) {
            String counts = client.isJava() ? JAVA_RESET : "";
            client.sendStatus(pull.reply(), "NATS/1.0 409 Leadership Change\r\n" + counts + "\r\n");
        }
    }

    /** A completed pull gets no heartbeats from the leader. The Java client would then discard messages that stay held. */
    void sendHeartbeats(ClientConnection client) {
        for (Pull pull : pulls) {
            if (pull.heartbeats && pull.inbox != null && client.workerHolds.holdsFor(pull.inbox.sid())) {
                client.sendStatus(pull.reply(), "NATS/1.0 100 Idle Heartbeat\r\n\r\n");
            }
        }
    }

    /** The subscription's messages stay held, because a fetch unsubscribes before its work begins. */
    void unsubscribed(String sid) {
        for (Pull pull : pulls) {
            if (pull.inbox != null && pull.inbox.sid().equals(sid)) {
                pull.inbox = null;
            }
        }
    }

    private Pull find(Slice subject, Slice reply) {
        for (Pull pull : pulls) {
            if (pull.isFrom(subject) && pull.receives(reply)) {
                return pull;
            }
        }
        return null;
    }

    /** Returns null if the account has no memory for another entry. */
    private Pull unusedOrNew(Slice subject) {
        Pull unused = null;
        for (Pull pull : pulls) {
            if (pull.inbox == null && pull.isFrom(subject)) {
                return pull;
            }
            if (pull.inbox == null && unused == null) {
                unused = pull;
            }
        }
        if (!connection.memory.tryCharge(cost(subject.length()))) {
            return null;
        }
        List<Pull> next = new ArrayList<>(Arrays.asList(pulls));
        if (next.size() >= (unused == null ? MAX_PULLS : MAX_CONSUMERS)) {
            release(next.remove(unused == null ? 0 : next.indexOf(unused)));
        }
        next.add(new Pull(subject));
        pulls = next.toArray(NONE);
        return next.getLast();
    }

    private static long cost(int subjectBytes) {
        return ENTRY_BYTES + 2L * subjectBytes;
    }

    private void release(Pull pull) {
        connection.memory.release(cost(pull.subject.length));
        if (lost != null) {
            lost.remove(pull);
        }
    }

    void clear() {
        for (Pull pull : pulls) {
            release(pull);
        }
        pulls = NONE;
    }

    List<String> names() {
        List<String> names =
                Arrays.stream(pulls).map(pull -> pull.name).distinct().toList();
        return names.subList(Math.max(0, names.size() - MAX_CONSUMERS), names.size());
    }
}
