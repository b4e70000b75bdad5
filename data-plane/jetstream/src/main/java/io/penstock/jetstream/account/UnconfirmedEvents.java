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
 * Repeats one account's sent audit events until account-service confirms their ids. Each pause is twice the last, so a
 * subscriber that never confirms gets few repeats. Guarded by its {@link AuditOutbox}.
 */
final class UnconfirmedEvents {
    static final long FIRST_PAUSE_NANOS = 30_000_000_000L;

    private static final long LONGEST_PAUSE_NANOS = 24 * 3_600_000_000_000L;
    private static final long LOOK_NANOS = 10_000_000_000L;

    /** A message on it has ids with spaces between them. */
    private static final String CONFIRMED = AuditOutbox.SUBJECT + ".STORED";

    private record Sent(AuditEvent event, long at, long pause) {}

    private final AuditOutbox outbox;
    private final Consumer<AuditEvent> onConfirmed;
    private final Map<String, Sent> byId = new LinkedHashMap<>();

    /** Null unless a look is scheduled. */
    private InternalSubscription confirmations;

    UnconfirmedEvents(AuditOutbox outbox, Consumer<AuditEvent> onConfirmed) {
        this.outbox = outbox;
        this.onConfirmed = onConfirmed;
    }

    boolean has(String id) {
        return byId.containsKey(id);
    }

    /** Takes an event that a subscriber was just sent. On the loop of {@code account}. */
    void add(AccountContext account, InternalClient client, String id, AuditEvent event) {
        GroupLoop loop = account.loopContext().loop();
        byId.put(id, new Sent(event, loop.steady(), FIRST_PAUSE_NANOS));
        if (confirmations == null) {
            confirmations = client.subscribeSystem(CONFIRMED, message -> {
                byte[] ids = new byte[message.payloadLength()];
                message.copyPayload(ids, 0);
                loop.execute(() -> confirm(new String(ids, StandardCharsets.UTF_8)));
            });
            var _ = loop.schedule(LOOK_NANOS, () -> look(account, client));
        }
    }

    private void confirm(String ids) {
        synchronized (outbox) {
            for (String id : ids.split(" ", -1)) {
                Sent sent = byId.remove(id);
                if (sent != null) {
                    onConfirmed.accept(sent.event);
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
            long now = loop.steady();
            byId.replaceAll(
                    (_, sent) -> now - sent.at >= sent.pause && AuditOutbox.send(account, client, sent.event.json())
                            ? new Sent(sent.event, now, Math.min(2 * sent.pause, LONGEST_PAUSE_NANOS))
                            : sent);
        }
        var _ = loop.schedule(LOOK_NANOS, () -> look(account, client));
    }
}
