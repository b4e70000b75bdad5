package io.penstock.jetstream.account;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.InternalClient;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.state.AuditEvent;
import io.penstock.jetstream.state.AuditEvent.Kind;
import io.penstock.protocol.jetstream.JetStreamJson;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;

/**
 * Publishes one account's audit events. Those of a managed account stay here and in the {@link AuditSpool} until
 * account-service confirms that it has stored them. Events from before a start wait until the account is enabled or
 * closed. Any loop.
 */
public final class AuditOutbox {
    static final String SUBJECT = "JS.AUDIT";

    /** Waiting and unconfirmed ones together. The audit log takes no more in an hour. */
    static final int MAX_EVENTS_OF_A_KIND = 1_000;

    /** How long an answer waits for its event. Account-service confirms once a second, and a client may give up after two. */
    static final long SAVE_NANOS = 1_500_000_000L;

    /** Room beyond the account's share of memory, since an account at its bound is refused a lot. */
    private static final int RESERVE_BYTES = 16 << 10;

    private static final String TYPE = "io.penstock.jetstream.v1.audit";
    private static final int OVERHEAD_BYTES = 256;
    private static final int EVENTS_A_TURN = 100;
    private static final long RETRY_NANOS = 1_000_000_000L;
    private static final long TURN_NANOS = 10_000_000L;

    private final MemoryLedger.Share memory;
    private final AuditSpool spool;

    /** The events that nobody has heard, by id. A start can find one both in the spool and in a log. */
    private final SequencedMap<String, AuditEvent> held = new LinkedHashMap<>();

    private final UnconfirmedEvents unconfirmed = new UnconfirmedEvents(this, this::release);

    private final Map<Kind, Integer> counts = new HashMap<>();
    private long charged;
    private long dropped;
    private boolean retrying;

    /** Whether the account was managed when the retries began. Another account's events get one attempt. */
    private boolean managed;

    /** For each event that no other node has: completes when the answers behind it may go. */
    private final IdentityHashMap<AuditEvent, CompletableFuture<Void>> awaited = new IdentityHashMap<>();

    /** Completes when the answers that wait for those events were released, in their order. */
    private CompletableFuture<Void> answers = CompletableFuture.completedFuture(null);

    AuditOutbox(MemoryLedger.Share memory, AuditSpool spool) {
        this.memory = memory;
        this.spool = spool;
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

    /** Publishes an event that no other node has. On the loop of {@code account}, before {@link #afterSaving}. */
    public void publish(AccountContext account, AuditEvent event) {
        publish(account, event, false);
    }

    /** @param replicated whether other nodes repeat the event if this one fails */
    synchronized void publish(AccountContext account, AuditEvent event, boolean replicated) {
        InternalClient client = account.client();
        boolean direct = client != null && !isWaiting();
        boolean sent = direct && send(account, client, event.json());
        if (direct && !account.isManaged()) {
            return;
        }
        String id = event.id();
        if (held.containsKey(id) || unconfirmed.has(id)) {
            return;
        }
        if (counts.getOrDefault(event.kind(), 0) < MAX_EVENTS_OF_A_KIND && hasRoom(bytes(event))) {
            count(event, 1);
            if (account.isManaged()) {
                save(account, event, replicated);
            }
            if (sent) {
                unconfirmed.add(account, client, id, event);
            } else {
                held.put(id, event);
            }
        } else if (!sent) {
            dropped++;
        }
        beginRetries(account);
    }

    private void save(AccountContext account, AuditEvent event, boolean replicated) {
        CompletableFuture<Boolean> written = spool.add(event);
        if (replicated || written.getNow(false)) {
            return;
        }
        boolean nobodyConfirms = lacksSubscriber(account);
        CompletableFuture<Void> safe = new CompletableFuture<>();
        var _ = written.thenAccept(saved -> {
            if (saved || nobodyConfirms) {
                safe.complete(null);
            }
        });
        var _ = account.loopContext().loop().schedule(SAVE_NANOS, () -> safe.complete(null));
        awaited.put(event, safe);
        answers = CompletableFuture.allOf(answers, safe);
    }

    /**
     * Runs {@code answer} on the loop once the account's events so far are on disk or confirmed. It also runs when neither
     * happens in time, since a full disk must not stop deletions.
     */
    public void afterSaving(GroupLoop loop, int answerBytes, Runnable answer) {
        if (!delay(loop, (long) answerBytes + OVERHEAD_BYTES, answer)) {
            answer.run();
        }
    }

    private synchronized boolean delay(GroupLoop loop, long bytes, Runnable answer) {
        if (answers.isDone() || !hasRoom(bytes)) {
            return false;
        }
        charge(bytes);
        answers = answers.thenRun(() -> loop.execute(() -> {
            charge(-bytes);
            answer.run();
        }));
        return true;
    }

    /** Takes an event that the spool had at the start. */
    synchronized void recovered(AuditEvent event) {
        if (held.putIfAbsent(event.id(), event) == null) {
            count(event, 1);
        } else {
            spool.remove(event);
        }
    }

    /** The operator has closed the account. Events that are being retried still go out; the others have no way to. */
    synchronized void accountClosed() {
        if (!retrying) {
            held.values().forEach(this::release);
            held.clear();
            dropped = 0;
        }
    }

    /** Does nothing unless events wait and the account is enabled. On the loop of {@code account}. */
    synchronized void beginRetries(AccountContext account) {
        if (!retrying && isWaiting() && account.client() != null) {
            retrying = true;
            managed = account.isManaged();
            retryAfter(RETRY_NANOS, account, account.client());
        }
    }

    /** Whether events are yet to be sent. */
    public synchronized boolean isWaiting() {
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
        if (held.isEmpty()) {
            holdCountOfDropped(account);
        }
        Map.Entry<String, AuditEvent> oldest = held.firstEntry();
        if (!send(account, client, oldest.getValue().json()) && managed) {
            return false;
        }
        held.pollFirstEntry();
        if (managed) {
            unconfirmed.add(account, client, oldest.getKey(), oldest.getValue());
        } else {
            release(oldest.getValue());
        }
        return true;
    }

    /** This event may pass the bounds, which are full when it is due. Each absence of subscribers gives one. */
    private void holdCountOfDropped(AccountContext account) {
        byte[] json = JetStreamJson.write(event(account, "dropped").put("dropped", dropped));
        AuditEvent event = new AuditEvent(account.name(), Kind.OTHER, json);
        dropped = 0;
        count(event, 1);
        held.put(event.id(), event);
        var _ = spool.add(event);
    }

    private synchronized void release(AuditEvent event) {
        count(event, -1);
        spool.remove(event);
        CompletableFuture<Void> safe = awaited.remove(event);
        if (safe != null) {
            safe.complete(null);
        }
    }

    private void count(AuditEvent event, int sign) {
        counts.merge(event.kind(), sign, Integer::sum);
        charge(sign * bytes(event));
    }

    private synchronized void charge(long bytes) {
        charged += bytes;
        memory.charge(bytes);
    }

    private boolean hasRoom(long bytes) {
        return charged + bytes <= RESERVE_BYTES || memory.fits(bytes);
    }

    private static long bytes(AuditEvent event) {
        return (long) event.json().length + OVERHEAD_BYTES;
    }

    static boolean send(AccountContext account, InternalClient client, byte[] event) {
        account.loopContext().touched(client);
        return client.publishSystemEvent(SUBJECT, event);
    }
}
