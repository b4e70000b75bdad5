package io.penstock.broker.pull;

import io.penstock.broker.pull.PullAction.Status;
import io.penstock.broker.pull.PullTicket.Rest;
import io.penstock.protocol.jetstream.PullRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * Keeps the ordered consumer of nats.js 3 from stalling. At a gap or a repeat, the client moves its subscription from
 * {@code PREFIX.N} to {@code PREFIX.N+1}, but still expects the messages that it had pulled to the old inbox. The broker sends it
 * a 408 status with the number of those messages and bytes, so the client subtracts them and pulls again. Owned by the client's
 * loop.
 */
public final class OrderedRestarts {
    /** The heap of an entry with an inbox of the usual length. */
    private static final int ENTRY_BYTES = 256;

    private static final int MAX_INBOX_BYTES = 128;

    private final LongPredicate tryCharge;
    private final LongConsumer release;

    /** The largest request of each consume loop that has moved and not pulled since, by the prefix. */
    private final Map<String, Rest> moved = new HashMap<>(0);

    /** The inbox that ended since the last new subscription, or null. */
    private String ended;

    private Rest largestOfEnded;

    /** Both arguments take bytes of the account's memory. */
    public OrderedRestarts(LongPredicate tryCharge, LongConsumer release) {
        this.tryCharge = tryCharge;
        this.release = release;
    }

    private static String prefix(String inbox) {
        return inbox.substring(0, inbox.lastIndexOf('.') + 1);
    }

    public void unsubscribed(String inbox, InboxPulls pulls) {
        ended = inbox.length() <= MAX_INBOX_BYTES ? inbox : null;
        largestOfEnded = pulls.largest();
    }

    public void subscribed(String inbox) {
        if (ended != null
                && prefix(inbox).equals(prefix(ended))
                && inbox.matches(".+\\.\\d+")
                && !moved.containsKey(prefix(inbox))
                && tryCharge.test(ENTRY_BYTES)) {
            moved.put(prefix(inbox), largestOfEnded);
        }
        ended = null;
    }

    /** Takes the first request of an inbox. Returns the timeout that the client needs, or null. */
    public Status take(String inbox, PullRequest first, InboxPulls pulls) {
        Rest largest = moved.isEmpty() ? null : moved.remove(prefix(inbox));
        if (largest == null) {
            return null;
        }
        release.accept(ENTRY_BYTES);
        pulls.noteSize(largest.messages(), largest.bytes());
        long messages = Math.max(0L, (long) largest.messages() - first.batch());
        long bytes = Math.max(0L, (long) largest.bytes() - first.maxBytes());
        return messages == 0 && bytes == 0 ? null : Status.timeout(inbox, messages, bytes);
    }

    public void clear() {
        release.accept((long) moved.size() * ENTRY_BYTES);
        moved.clear();
    }
}
