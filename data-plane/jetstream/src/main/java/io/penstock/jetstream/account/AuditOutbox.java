package io.penstock.jetstream.account;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.InternalClient;
import io.penstock.jetstream.state.AuditEvent;
import io.penstock.jetstream.state.AuditEvent.Kind;
import io.penstock.protocol.jetstream.JetStreamJson;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * Publishes one account's audit events. Those of a managed account wait here while nobody subscribes, as when
 * account-service restarts. Events that a log repeats at a start wait until the account is enabled. Any loop.
 */
public final class AuditOutbox {
    static final int MAX_EVENTS_OF_A_KIND = 1_000;

    private static final String SUBJECT = "JS.AUDIT";
    private static final String TYPE = "io.penstock.jetstream.v1.audit";
    private static final int OVERHEAD_BYTES = 64;
    private static final int EVENTS_A_TURN = 100;
    private static final long RETRY_NANOS = 1_000_000_000L;
    private static final long TURN_NANOS = 10_000_000L;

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
    private boolean retrying;

    /** Whether the account was managed when the retries began. Another account's events get one attempt. */
    private boolean managed;

    AuditOutbox(MemoryLedger.Share memory) {
        this.memory = memory;
    }

    /** An event with the fields that all have. */
    public static ObjectNode event(AccountContext account, String action) {
        return Advisories.event(account.loopContext(), TYPE)
                .put("account", account.name())
                .put("action", action);
    }

    /** Whether an event of this account would have to wait for a subscriber now. */
    static boolean lacksSubscriber(AccountContext account) {
        return account.client() != null
                && account.isManaged()
                && !account.client().hasSystemInterest(SUBJECT);
    }

    /** On the loop of {@code account}. */
    public synchronized void publish(AccountContext account, AuditEvent event) {
        InternalClient client = account.client();
        if (client != null && !isWaiting() && (send(account, client, event.json()) || !account.isManaged())) {
            return;
        }
        Kind kind = event.kind();
        Held late = new Held(kind, event.json());
        if (counts.getOrDefault(kind, 0) < MAX_EVENTS_OF_A_KIND && memory.fits(late.bytes())) {
            held.add(late);
            counts.merge(kind, 1, Integer::sum);
            memory.charge(late.bytes());
        } else {
            dropped++;
        }
        beginRetries(account);
    }

    /** Does nothing unless events wait and the account is enabled. On the loop of {@code account}. */
    synchronized void beginRetries(AccountContext account) {
        if (!retrying && isWaiting() && account.client() != null) {
            retrying = true;
            managed = account.isManaged();
            retryAfter(RETRY_NANOS, account, account.client());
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
        retrying = false;
    }

    private boolean sendOldest(AccountContext account, InternalClient client) {
        Held oldest = held.peek();
        byte[] event =
                oldest == null ? JetStreamJson.write(event(account, "dropped").put("dropped", dropped)) : oldest.event;
        if (!send(account, client, event) && managed) {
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
