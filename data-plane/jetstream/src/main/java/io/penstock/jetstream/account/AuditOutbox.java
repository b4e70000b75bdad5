package io.penstock.jetstream.account;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.InternalClient;
import io.penstock.jetstream.state.AuditEvent;
import io.penstock.protocol.jetstream.JetStreamJson;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * Publishes one account's audit events. Those of a managed account wait here while nobody subscribes, as when
 * account-service restarts. Any loop.
 */
public final class AuditOutbox {
    /** Each kind has its own bound, so that a program that declares its streams in a loop does not hide a deletion. */
    static final int MAX_EVENTS_OF_A_KIND = 1_000;

    private static final String SUBJECT = "JS.AUDIT";
    private static final String TYPE = "io.penstock.jetstream.v1.audit";
    private static final int OVERHEAD_BYTES = 64;
    private static final int EVENTS_A_TURN = 100;
    private static final long RETRY_NANOS = 1_000_000_000L;
    private static final long TURN_NANOS = 10_000_000L;

    public enum Kind {
        STREAM_DELETION,
        OTHER_REMOVAL,
        OTHER
    }

    @SuppressWarnings("ArrayRecordComponent")
    private record Held(Kind kind, byte[] event) {
        long bytes() {
            return (long) event.length + OVERHEAD_BYTES;
        }
    }

    private final MemoryLedger.Share memory;
    private final ArrayDeque<Held> held = new ArrayDeque<>(0);
    private final Map<Kind, Integer> counts = new HashMap<>();
    private long dropped;

    AuditOutbox(MemoryLedger.Share memory) {
        this.memory = memory;
    }

    /** An event with the fields that all have. */
    public static ObjectNode event(AccountContext account, String action) {
        return Advisories.event(account.loopContext(), TYPE)
                .put("account", account.name())
                .put("action", action);
    }

    /** On the loop of {@code account}. */
    public void publish(AccountContext account, AuditEvent event) {
        publish(account, event.removal() ? Kind.OTHER_REMOVAL : Kind.OTHER, event.json());
    }

    /** On the loop of {@code account}. */
    public synchronized void publish(AccountContext account, Kind kind, byte[] event) {
        InternalClient client = account.client();
        boolean waits = isWaiting();
        if (client == null || (!waits && (send(account, client, event) || !account.isManaged()))) {
            return;
        }
        Held late = new Held(kind, event);
        if (counts.getOrDefault(kind, 0) < MAX_EVENTS_OF_A_KIND && memory.fits(late.bytes())) {
            held.add(late);
            counts.merge(kind, 1, Integer::sum);
            memory.charge(late.bytes());
        } else {
            dropped++;
        }
        if (!waits) {
            retryAfter(RETRY_NANOS, account, client);
        }
    }

    private boolean isWaiting() {
        return !held.isEmpty() || dropped > 0;
    }

    /** It keeps the client, which outlasts the account's use of JetStream. */
    private void retryAfter(long nanos, AccountContext account, InternalClient client) {
        var _ = account.loopContext().loop().schedule(nanos, () -> retry(account, client));
    }

    private synchronized void retry(AccountContext account, InternalClient client) {
        for (int sent = 0; isWaiting(); sent++) {
            if (sent == EVENTS_A_TURN || !sendOldest(account, client)) {
                retryAfter(sent == EVENTS_A_TURN ? TURN_NANOS : RETRY_NANOS, account, client);
                return;
            }
        }
    }

    private boolean sendOldest(AccountContext account, InternalClient client) {
        Held oldest = held.peek();
        byte[] event =
                oldest == null ? JetStreamJson.write(event(account, "dropped").put("dropped", dropped)) : oldest.event;
        if (!send(account, client, event)) {
            return false;
        }
        if (oldest == null) {
            dropped = 0;
        } else {
            held.remove();
            counts.merge(oldest.kind, -1, Integer::sum);
            memory.charge(-oldest.bytes());
        }
        return true;
    }

    private static boolean send(AccountContext account, InternalClient client, byte[] event) {
        account.loopContext().touched(client);
        return client.publishSystemEvent(SUBJECT, event);
    }
}
