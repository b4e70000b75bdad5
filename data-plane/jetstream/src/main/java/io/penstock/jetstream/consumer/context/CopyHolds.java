package io.penstock.jetstream.consumer.context;

import io.penstock.jetstream.state.resend.Outbox;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The backups and exports that have yet to copy one stream. Meanwhile the stream keeps its redriven dead letters, because
 * the copy of their receiver may be older. Only this leader knows the holds, so their owners check that none has lapsed.
 * Times are by the steady clock. Owned by the loop.
 */
public final class CopyHolds {
    /** The cause that a waiting redrive or dead letter shows. */
    public static final String CAUSE = "it waits until a backup or export has copied stream ";

    private static final class Hold {
        final String id;
        long until;
        boolean deadLetters;
        boolean sourced;

        /** Null unless a stream that this one republishes to was copied first. */
        RepublishTail tail;

        Hold(String id) {
            this.id = id;
        }
    }

    private final List<Hold> holds = new ArrayList<>(0);

    /**
     * Begins, renews or ends a hold, and returns whether it was in force until now.
     *
     * @param deadLetters whether the stream also keeps the messages that its own consumers have stored as dead letters
     * @param sourced whether the stream also keeps the messages that its sources and mirrors have stored
     */
    public boolean set(String id, long now, long nanos, boolean deadLetters, boolean sourced) {
        expire(now);
        Hold hold = find(id);
        boolean held = hold != null && (hold.tail == null || hold.tail.isWhole());
        if (hold == null) {
            hold = new Hold(id);
            holds.add(hold);
        }
        hold.until = now + nanos;
        hold.deadLetters = deadLetters;
        hold.sourced = sourced;
        expire(now);
        return held;
    }

    private Hold find(String id) {
        return holds.stream().filter(hold -> hold.id.equals(id)).findAny().orElse(null);
    }

    /** The tail of a hold that is in force. The first call begins it. */
    public RepublishTail tail(String id, Supplier<RepublishTail> begin) {
        Hold hold = find(id);
        if (hold.tail == null) {
            hold.tail = begin.get();
        }
        return hold.tail;
    }

    /** The tails that lack nothing. */
    public List<RepublishTail> tails() {
        return holds.stream()
                .map(hold -> hold.tail)
                .filter(tail -> tail != null && tail.isWhole())
                .toList();
    }

    /** The stream has stored a message that it republishes. */
    public void republished(Outbox.Entry entry) {
        for (int i = 0; i < holds.size(); i++) {
            if (holds.get(i).tail != null) {
                holds.get(i).tail.add(entry);
            }
        }
    }

    /** Whether the stream's sources and mirror must wait, because a tail has no room for their messages. */
    public boolean pausesSources() {
        return hasFullTail(_ -> true);
    }

    /** The same for the streams that republish to this one. */
    public boolean pausesRepublishers() {
        return hasFullTail(RepublishTail::takesRepublished);
    }

    private boolean hasFullTail(Predicate<RepublishTail> matters) {
        for (int i = 0; i < holds.size(); i++) {
            RepublishTail tail = holds.get(i).tail;
            if (tail != null && tail.isFull() && matters.test(tail)) {
                return true;
            }
        }
        return false;
    }

    public void erased(long sequence) {
        tails().forEach(tail -> tail.erased(sequence));
    }

    public void expire(long now) {
        holds.removeIf(hold -> hold.until - now <= 0 && end(hold));
    }

    private static boolean end(Hold hold) {
        if (hold.tail != null) {
            hold.tail.drop();
        }
        return true;
    }

    public boolean keepsRedriven(long now) {
        return holds.stream().anyMatch(hold -> hold.until - now > 0);
    }

    public boolean keepsDeadLetters(long now) {
        return holds.stream().anyMatch(hold -> hold.deadLetters && hold.until - now > 0);
    }

    public boolean keepsSourced(long now) {
        return holds.stream().anyMatch(hold -> hold.sourced && hold.until - now > 0);
    }

    /** Another leader may act before this one does again. */
    public void clear() {
        holds.removeIf(CopyHolds::end);
    }
}
