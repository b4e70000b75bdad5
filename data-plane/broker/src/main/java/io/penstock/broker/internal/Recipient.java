package io.penstock.broker.internal;

import io.penstock.protocol.jetstream.NatsHash;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Identifies the user who asked for deliveries on a subject that it may not publish to. An edge site's mirror or source stores the
 * deliveries of any consumer with the expected name, so other users' leaf links pass them on as redeliveries, which it skips.
 *
 * <p>An id is eight letters and digits, packed into a long.
 */
public final class Recipient {
    /** The id of a delivery that crosses any link unchanged. */
    public static final long ANY = 0;

    /** The header of a pull request that carries the id. */
    public static final String HEADER = "Penstock-Recipient";

    private Recipient() {}

    /** A user keeps its id when its keys change. A tenant's key or callout can repeat any name, so there the signer counts too. */
    public static String of(MessageOrigin user) {
        String signer = user.tenantSigned() ? "/" + user.issuerKey() : "";
        return NatsHash.of(user.account() + signer + " " + (user.nameTag().isEmpty() ? user.user() : user.nameTag()));
    }

    public static String text(long id) {
        return new String(ByteBuffer.allocate(Long.BYTES).putLong(id).array(), StandardCharsets.US_ASCII);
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
