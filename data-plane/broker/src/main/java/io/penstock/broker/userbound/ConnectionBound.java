package io.penstock.broker.userbound;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;

/**
 * How many connections a user may have in the cluster.
 *
 * @param user the same for all credentials of the user, and for nobody else in the account
 * @param most -1 for any number
 */
public record ConnectionBound(String user, int most) {
    public static final ConnectionBound NONE = new ConnectionBound("", -1);

    private static final int DIGEST_CHARS = 22;

    /** @param identity any text that tells the user from all others */
    public static ConnectionBound of(String identity, int most) {
        return new ConnectionBound(digest(identity), most);
    }

    public boolean isNone() {
        return most < 0;
    }

    /** End users may choose their names, so the digest is long enough that none can find another's. */
    public static String digest(String text) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return Base64.getUrlEncoder().encodeToString(digest).substring(0, DIGEST_CHARS);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
