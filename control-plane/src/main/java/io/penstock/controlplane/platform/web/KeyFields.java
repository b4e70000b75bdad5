package io.penstock.controlplane.platform.web;

import io.penstock.claims.KeyType;
import io.penstock.claims.NKeys;
import io.penstock.claims.PostQuantum;
import io.penstock.support.problem.ProblemException;
import java.util.Locale;
import java.util.regex.Pattern;

/** Checks the fields that take a public nkey. No refusal repeats the value, since it may be a seed. */
public final class KeyFields {
    private static final Pattern SEED = Pattern.compile("S[OAUNCX][A-Z2-7]{56,59}", Pattern.CASE_INSENSITIVE);

    /** No public key starts like this, so it also finds a seed that was cut short. */
    private static final Pattern SEED_START = Pattern.compile("S[OAUNCX][A-Z2-7]{20}", Pattern.CASE_INSENSITIVE);

    private static final Pattern SPACE = Pattern.compile("[\\s\\p{Z}\\p{Cf}]");

    private KeyFields() {}

    /** Returns the key without surrounding spaces, or null for null. */
    public static String publicKey(KeyType type, String field, String text) {
        if (text == null) {
            return null;
        }
        String key = text.strip();
        if (!NKeys.isPublicKey(type, key)) {
            throw ProblemException.invalid(
                    field,
                    "nkey",
                    "must be a public key: 56 upper-case characters that start with " + type.letter()
                            + " and end in a valid checksum");
        }
        return key;
    }

    static boolean isKeyField(String field) {
        return field.endsWith("public_key") || field.equals("xkey");
    }

    static void refuseSeed(String field, String text) {
        String joined = SPACE.matcher(text).replaceAll("");
        // A long post-quantum public key has the look of a seed somewhere inside it.
        boolean isPublic = PostQuantum.isKey(joined.toUpperCase(Locale.ROOT));
        if (SEED_START.matcher(joined).lookingAt()
                || (!isPublic && SEED.matcher(joined).find())) {
            throw ProblemException.invalid(
                    field,
                    "seed",
                    "this is a secret seed, not a public key. It was not stored, but it has left your machine: replace the key pair and send only the new public key");
        }
    }

    static void refusePostQuantum(String field, String text) {
        if (PostQuantum.isKey(SPACE.matcher(text).replaceAll("").toUpperCase(Locale.ROOT))) {
            throw ProblemException.invalid(field, "nkey", PostQuantum.REFUSAL);
        }
    }

    /** A revocation's address ends in a key, which problems and logs would otherwise repeat. */
    static String withoutSeed(String path) {
        return path == null || !path.contains("/revocations/")
                ? path
                : SEED.matcher(path).replaceAll("SEED");
    }
}
