package io.penstock.jetstream.account;

import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.state.AuditEvent;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Repeats the audit events of one account that this node or a leader has sent, until account-service confirms their ids.
 * Each pause is twice the last, so a subscriber that never confirms gets few repeats. Guarded by its {@link AuditOutbox}.
 */
final class UnconfirmedEvents {
    static final long FIRST_PAUSE_NANOS = 30_000_000_000L;
    static final long LOOK_NANOS = 10_000_000_000L;

    private static final long LONGEST_PAUSE_NANOS = 24 * 3_600_000_000_000L;

    /** A message on it has ids with spaces between them. */
    private static final String CONFIRMED = AuditOutbox.SUBJECT + ".STORED";

    private record Sent(AuditEvent event, long at, long pause) {}

    private final AuditOutbox outbox;
    private final AuditSpool spool;
    private final Consumer<AuditEvent> release;
    private final Map<String, Sent> byId = new LinkedHashMap<>();

    /** Null unless a look is scheduled. */
    private InternalSubscription confirmations;

    UnconfirmedEvents(AuditOutbox outbox, AuditSpool spool, Consumer<AuditEvent> release) {
        this.outbox = outbox;
        this.spool = spool;
        this.release = release;
    }

    boolean has(String id) {
        return byId.containsKey(id);
    }

    /** Nothing happens to the event before {@link #watch}. On the loop of {@code account}. */
    void add(AccountContext account, String id, AuditEvent event) {
        byId.put(id, new Sent(event, account.loopContext().loop().steady(), FIRST_PAUSE_NANOS));
    }

    /** Takes confirmations and repeats events until none is left. On the loop of {@code account}. */
    void watch(AccountContext account, InternalClient client) {
        GroupLoop loop = account.loopContext().loop();
        if (confirmations == null && !byId.isEmpty()) {
            confirmations = client.subscribeSystem(CONFIRMED, message -> {
                byte[] ids = new byte[message.payloadLength()];
                message.copyPayload(ids, 0);
                loop.execute(() -> confirm(new String(ids, StandardCharsets.UTF_8)));
            });
            var _ = loop.schedule(LOOK_NANOS, () -> look(account, client));
        }
    }

    void forgetUnwatched() {
        if (confirmations == null) {
            byId.values().forEach(sent -> release.accept(sent.event));
            byId.clear();
        }
    }

    private void confirm(String ids) {
        synchronized (outbox) {
            for (String id : ids.split(" ", -1)) {
                Sent sent = byId.remove(id);
                if (sent != null) {
                    release.accept(sent.event);
                }
            }
        }
    }

    private void look(AccountContext account, InternalClient client) {
        GroupLoop loop = account.loopContext().loop();
        synchronized (outbox) {
            if (byId.isEmpty()) {
                confirmations.close();
                confirmations = null;
                return;
            }
            // A follower's copies are mostly confirmed before a look, and then cost no write.
            spool.flush();
            long now = loop.steady();
            if (client.hasSystemInterest(AuditOutbox.SUBJECT)) {
                byId.replaceAll(
                        (_, sent) -> now - sent.at >= sent.pause && AuditOutbox.send(account, client, sent.event.json())
                                ? new Sent(sent.event, now, Math.min(2 * sent.pause, LONGEST_PAUSE_NANOS))
                                : sent);
            } else {
                // The pauses begin anew, so that a subscriber that returns can confirm the leader's events first.
                byId.replaceAll((_, sent) -> new Sent(sent.event, now, FIRST_PAUSE_NANOS));
            }
        }
        var _ = loop.schedule(LOOK_NANOS, () -> look(account, client));
    }
}
