package io.penstock.broker.auth.tenant;

import io.penstock.broker.Management;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.Permissions;
import io.penstock.claims.Registered;
import io.penstock.claims.TenantKeys;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Checks a user JWT of a tenant-held key, which no service has validated. Pure. */
public final class TenantClaims {
    public static final int MAX_NAME_CHARS = 256;
    public static final int MAX_TAGS = 512;
    public static final int MAX_TAG_CHARS = 256;

    /** Entries of each of the four permission lists. */
    public static final int MAX_PERMISSIONS = 1000;

    public static final int MAX_PERMISSION_CHARS = 512;

    /** Entries of each of {@code src}, {@code times} and {@code allowed_connection_types}. */
    public static final int MAX_CONDITIONS = 64;

    /** The text of {@code aud}, {@code jti} and unknown fields together. */
    public static final int MAX_OTHER_CHARS = 1024;

    private static final Pattern CONNECTOR = Pattern.compile(Management.CONNECTOR_NAME);

    private TenantClaims() {}

    /** Why the user is refused, worded to follow "user KEY". */
    public static Optional<String> fault(UserClaims user, AccountClaims account, Instant now) {
        return Optional.ofNullable(sizeFault(user)).or(() -> Optional.ofNullable(identityFault(user, account, now)));
    }

    /** A revocation of all users is dated ahead. A callout's answer to a login that came after it is new, whatever its {@code iat}. */
    public static UserClaims datedAfterRevocation(UserClaims user, AccountClaims account) {
        long first = firstValidSecond(account);
        Registered old = user.registered();
        return TenantKeys.isTenantHeld(account, user.issuer()) && old.issuedAt() < first
                ? user.withRegistered(new Registered(
                        old.audience(),
                        old.expiresAt(),
                        old.id(),
                        first,
                        old.issuer(),
                        old.name(),
                        old.notBefore(),
                        old.subject()))
                : user;
    }

    private static long firstValidSecond(AccountClaims account) {
        return account.revocations().getOrDefault("*", -1L) + 1;
    }

    private static String sizeFault(UserClaims user) {
        Registered registered = user.registered();
        UserLimits limits = user.limits();
        if (registered.name().length() > MAX_NAME_CHARS) {
            return "has a name of more than " + MAX_NAME_CHARS + " characters";
        }
        if (exceeds(user.tags(), MAX_TAGS, MAX_TAG_CHARS)) {
            return "has more than " + MAX_TAGS + " tags, or one of more than " + MAX_TAG_CHARS + " characters";
        }
        if (exceeds(limits.permissions().publish())
                || exceeds(limits.permissions().subscribe())) {
            return "has more than " + MAX_PERMISSIONS + " entries in a permission list, or one of more than "
                    + MAX_PERMISSION_CHARS + " characters";
        }
        if (limits.sources().size() > MAX_CONDITIONS
                || limits.times().size() > MAX_CONDITIONS
                || limits.connectionTypes().size() > MAX_CONDITIONS) {
            return "has more than " + MAX_CONDITIONS + " source networks, times or connection types";
        }
        int other = registered.audience().length()
                + registered.id().length()
                + user.unknown().toString().length();
        return other > MAX_OTHER_CHARS
                ? "has more than " + MAX_OTHER_CHARS + " characters in aud, jti and unknown fields"
                : null;
    }

    private static String identityFault(UserClaims user, AccountClaims account, Instant now) {
        String name = user.registered().name();
        if (hasControls(name) || user.tags().stream().anyMatch(TenantClaims::hasControls)) {
            return "has control characters in its name or tags";
        }
        if (CONNECTOR.matcher(name).matches()) {
            return "has a name that is reserved for connectors";
        }
        if (user.tags().stream().anyMatch(tag -> tag.startsWith(UserClaims.MQTT_TAG_PREFIX))) {
            return "has a tag that is reserved for devices: " + UserClaims.MQTT_TAG_PREFIX + "*";
        }
        if (account.authorization().authUsers().contains(user.subject())) {
            return "has the key of the auth callout's service";
        }
        long latest = Math.max(now.plus(TenantKeys.MAX_CLOCK_LEAD).getEpochSecond(), firstValidSecond(account));
        return user.registered().issuedAt() > latest
                ? "was issued in the future; check the signer's clock, and that iat is in seconds"
                : null;
    }

    private static boolean exceeds(Permissions.Rules rules) {
        return exceeds(rules.allow(), MAX_PERMISSIONS, MAX_PERMISSION_CHARS)
                || exceeds(rules.deny(), MAX_PERMISSIONS, MAX_PERMISSION_CHARS);
    }

    private static boolean exceeds(List<String> texts, int count, int chars) {
        return texts.size() > count || texts.stream().anyMatch(text -> text.length() > chars);
    }

    private static boolean hasControls(String text) {
        return text.chars().anyMatch(Character::isISOControl);
    }
}
