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
 * account-service confirms that it has stored them, on every node that has applied their change. Events from before a
 * start wait until the account is enabled or closed. Any loop.
 */
public final class AuditOutbox {
    static final String SUBJECT = "JS.AUDIT";

    /** Waiting and unconfirmed ones together. The audit log takes no more in an hour. */
    static final int MAX_EVENTS_OF_A_KIND = 1_000;

    /** How long an answer waits for its event. Account-service confirms once a second, and a client may give up after two. */
    static final long SAVE_NANOS = 1_500_000_000L;

    /** A batch takes events for this long, so that its last one still has time to be confirmed. */
    static final long BATCH_NANOS = 100_000_000L;

    /** Room beyond the account's share of memory, since an account at its bound is refused a lot. */
    private static final int RESERVE_BYTES = 16 << 10;

    private static final String TYPE = "io.penstock.jetstream.v1.audit";
    private static final int OVERHEAD_BYTES = 256;
    private static final int EVENTS_A_TURN = 100;
    private static final long RETRY_NANOS = 1_000_000_000L;
    private static final long TURN_NANOS = 10_000_000L;

    /** Events that no other node has and that share a write. */
    private static final class Batch {
        final CompletableFuture<Boolean> written;
        final long began;

        /** Completes when the answers behind the batch may go. */
        final CompletableFuture<Void> safe = new CompletableFuture<>();

        int unconfirmed;

        Batch(CompletableFuture<Boolean> written, long began) {
            this.written = written;
            this.began = began;
        }

        boolean takes(CompletableFuture<Boolean> write, long now) {
            return written == write && !safe.isDone() && now - began < BATCH_NANOS;
        }
    }

    private final MemoryLedger.Share memory;
    private final AuditSpool spool;

    /** The events that nobody has heard, by id. A start can find one both in the spool and in a log. */
    private final SequencedMap<String, AuditEvent> held = new LinkedHashMap<>();

    private final UnconfirmedEvents unconfirmed;

    private final Map<Kind, Integer> counts = new HashMap<>();
    private long charged;
    private long dropped;
    private boolean retrying;

    /** Whether the account was managed when the retries began. Another account's events get one attempt. */
    private boolean managed;

    private final IdentityHashMap<AuditEvent, Batch> awaited = new IdentityHashMap<>();

    /** The newest, or null. */
    private Batch batch;

    /** Completes when the answers that wait for batches were released, in their order. */
    private CompletableFuture<Void> answers = CompletableFuture.completedFuture(null);

    AuditOutbox(MemoryLedger.Share memory, AuditSpool spool) {
        this.memory = memory;
        this.spool = spool;
        this.unconfirmed = new UnconfirmedEvents(this, spool, this::release);
    }

    /** An event with the fields that all have. */
    public static ObjectNode event(AccountContext account, String action) {
        return Advisories.event(account.loopContext(), TYPE)
                .put("account", account.name())
                .put("action", action);
    }

    /** Whether an event of this account would have to wait for a subscriber now. */
    private static boolean lacksSubscriber(AccountContext account) {
        return account.client() != null
                && account.isManaged()
                && !account.client().hasSystemInterest(SUBJECT);
    }

    /** Publishes an event that no other node has. On the loop of {@code account}, before {@link #afterSaving}. */
    public void publish(AccountContext account, AuditEvent event) {
        publish(account, event, false);
    }

    /** Takes the event of a change that a replicated log has applied on this node. On the loop of {@code account}. */
    public void applied(AccountContext account, AuditEvent event, boolean leading) {
        if (leading) {
            publish(account, event, true);
        } else if (account.client() == null || account.isManaged()) {
            keepCopy(account, event);
        }
    }

    /**
     * A follower takes the event as sent, so it repeats it only if no confirmation comes. The leader counts the events that
     * are beyond the bounds.
     */
    private synchronized void keepCopy(AccountContext account, AuditEvent event) {
        String id = event.id();
        if (!has(id) && fits(event)) {
            count(event, 1);
            spool.addForLater(event);
            unconfirmed.add(account, id, event);
            watchCopies(account);
        }
    }

    /** Copies from before the account was enabled wait for this, since only a managed account's are ever confirmed. */
    private void watchCopies(AccountContext account) {
        if (account.client() == null) {
            return;
        }
        if (!account.isManaged()) {
            unconfirmed.forgetUnwatched();
            return;
        }
        unconfirmed.watch(account, account.client());
        if (lacksSubscriber(account)) {
            spool.flush();
        }
    }

    /** @param replicated whether other nodes repeat the event if this one fails */
    private synchronized void publish(AccountContext account, AuditEvent event, boolean replicated) {
        InternalClient client = account.client();
        boolean direct = client != null && !isWaiting();
        boolean sent = direct && send(account, client, event.json());
        if (direct && !account.isManaged()) {
            return;
        }
        String id = event.id();
        if (has(id)) {
            return;
        }
        if (fits(event)) {
            count(event, 1);
            if (account.isManaged()) {
                save(account, event, replicated);
            }
            if (sent) {
                unconfirmed.add(account, id, event);
                unconfirmed.watch(account, client);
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
        long now = account.loopContext().loop().steady();
        if (batch == null || !batch.takes(written, now)) {
            beginBatch(account, written, now);
        }
        batch.unconfirmed++;
        awaited.put(event, batch);
    }

    private void beginBatch(AccountContext account, CompletableFuture<Boolean> written, long now) {
        batch = new Batch(written, now);
        CompletableFuture<Void> safe = batch.safe;
        boolean nobodyConfirms = lacksSubscriber(account);
        var _ = written.thenAccept(saved -> {
            if (saved || nobodyConfirms) {
                safe.complete(null);
            }
        });
        var _ = account.loopContext().loop().schedule(SAVE_NANOS, () -> safe.complete(null));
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
        unconfirmed.forgetUnwatched();
        if (!retrying) {
            held.values().forEach(this::release);
            held.clear();
            dropped = 0;
        }
    }

    /** On the loop of {@code account}. */
    synchronized void accountEnabled(AccountContext account) {
        watchCopies(account);
        beginRetries(account);
    }

    /** Does nothing unless events wait and the account is enabled. */
    private void beginRetries(AccountContext account) {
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
            unconfirmed.add(account, oldest.getKey(), oldest.getValue());
            unconfirmed.watch(account, client);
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
        Batch its = awaited.remove(event);
        if (its != null && --its.unconfirmed == 0) {
            its.safe.complete(null);
        }
    }

    private boolean has(String id) {
        return held.containsKey(id) || unconfirmed.has(id);
    }

    private boolean fits(AuditEvent event) {
        return counts.getOrDefault(event.kind(), 0) < MAX_EVENTS_OF_A_KIND && hasRoom(bytes(event));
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
