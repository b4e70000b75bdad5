package io.penstock.jetstream.consumer.ack;

import io.penstock.jetstream.state.consumer.RedrivenMessage;

/** The pending messages of one key. Owned by the loop. */
final class Lane {
    /** The lane with its entries in the maps and queues of a {@link KeyOrder}. */
    private static final int FIXED_BYTES = 290;

    final long id;
    final String key;

    /** Messages that were never delivered. */
    final Sequences waiting = new Sequences();

    /** Messages that were naked or have timed out. */
    final Sequences returned = new Sequences();

    /** The returned messages whose delay is over. */
    final Sequences due = new Sequences();

    /** How many messages are with workers. */
    int running;

    /** The lane's place in the turns; 0 while none of its messages may go. */
    long ticket;

    /** The bytes that {@link KeyOrder} has counted for the lane. */
    long counted;

    Lane(long id, String key) {
        this.id = id;
        this.key = key;
    }

    /** The waiting message that goes next. Redriven ones come first, or a key's backlog would hold up the whole redrive. */
    long nextWaiting() {
        long redriven = waiting.ceiling(RedrivenMessage.FIRST_KEY);
        return redriven == 0 ? waiting.first() : redriven;
    }

    /** The returned message that may go now, or 0. */
    long nextRetry(KeyRules rules) {
        boolean inOrder = !rules.isStrict() || due.first() == returned.first();
        return running < rules.mostRunning() && inOrder ? due.first() : 0;
    }

    /** Whether a message may go for the first time. */
    boolean mayStart(KeyRules rules) {
        return running < rules.mostRunning() && returned.size() < rules.mostRetries();
    }

    boolean isEmpty() {
        return running == 0 && waiting.size() == 0 && returned.size() == 0;
    }

    long memoryBytes() {
        return FIXED_BYTES + key.length() + waiting.memoryBytes() + returned.memoryBytes() + due.memoryBytes();
    }
}
