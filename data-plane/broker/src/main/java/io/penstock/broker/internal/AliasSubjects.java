package io.penstock.broker.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * The form of a reply subject that a node has tied to a user: {@code _INBOX.abc.1} becomes {@code _INBOX._user_HASH_abc.1}. It keeps
 * its number of tokens, because responders' permissions such as {@code _INBOX.*.*} count them, on edge sites too.
 */
public final class AliasSubjects {
    public static final String START = "_INBOX._user_";

    /** Users may choose their keys, so the hash is long enough that none can find another's. */
    private static final int HASH_BYTES = 10;

    /** The length of an alias before the inbox's own tokens. */
    public static final int PREFIX_LENGTH = START.length() + 2 * HASH_BYTES + 1;

    private AliasSubjects() {}

    /** What replaces {@code _INBOX.} for this user. A key that a tenant holds can sign another user's key, so the issuer counts too. */
    public static String prefix(String issuer, String user) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest((issuer + " " + user).getBytes(UTF_8));
            return START + HexFormat.of().formatHex(hash, 0, HASH_BYTES) + "_";
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The subject or pattern that an alias stands for. Any other is returned as it is. */
    public static String plain(String subject) {
        return subject.length() > PREFIX_LENGTH
                        && subject.startsWith(START)
                        && subject.indexOf('.', START.length(), PREFIX_LENGTH + 1) < 0
                ? Authority.SHARED_INBOX_PREFIX + subject.substring(PREFIX_LENGTH)
                : subject;
    }
}
