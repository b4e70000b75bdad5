package io.penstock.broker.internal;

import io.penstock.protocol.jetstream.NatsHash;

/**
 * Identifies the user who asked for deliveries on a subject that it may not publish to. They cross only that user's leaf
 * links, because a nats-server's mirror or source stores the deliveries of any consumer with the expected name.
 *
 * <p>An id is eight letters and digits, packed into a long.
 */
public final class Recipient {
    /** The id of a delivery that may cross any link. */
    public static final long ANY = 0;

    /** The header of a pull request that carries the id. */
    public static final String HEADER = "Penstock-Recipient";

    private Recipient() {}

    /** A user keeps its id when its keys change. */
    public static String of(MessageOrigin user) {
        return NatsHash.of(user.nameTag().isEmpty() ? user.user() : user.nameTag());
    }

    /** Returns {@link #ANY} for null and for any other text that is no id. */
    public static long parse(String text) {
        if (text == null || text.length() != Long.BYTES) {
            return ANY;
        }
        long id = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            char letter = text.charAt(i);
            if (letter < '0' || letter > 'z') {
                return ANY;
            }
            id = (id << Byte.SIZE) | letter;
        }
        return id;
    }
}
