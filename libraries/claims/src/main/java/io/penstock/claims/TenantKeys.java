package io.penstock.claims;

import java.time.Duration;
import java.util.Locale;

/**
 * Marks the signing keys whose seeds a tenant holds. Each is an ordinary entry of `signing_keys` and has a tag in the
 * account's claims. The tenant chooses the name, tags, subject and time of issue of every user that such a key signs.
 */
public final class TenantKeys {
    public static final String TAG_PREFIX = "penstock-tenant-key:";

    /** Marks an account that has no such key now but may have had one. Its users' MQTT sessions outlast their key. */
    public static final String FORMER_TAG = TAG_PREFIX + "former";
    /** How far ahead a user's time of issue may be. */
    public static final Duration MAX_CLOCK_LEAD = Duration.ofMinutes(1);

    private TenantKeys() {}

    /** The account tag for this key, in lower case like every signed tag. */
    public static String tag(String publicKey) {
        return TAG_PREFIX + publicKey.toLowerCase(Locale.ROOT);
    }

    public static boolean isTenantHeld(AccountClaims account, String issuer) {
        return account.tags().contains(tag(issuer));
    }
}
