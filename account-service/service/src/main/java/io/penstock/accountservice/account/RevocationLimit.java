package io.penstock.accountservice.account;

import io.penstock.accountservice.store.RevocationEvent;
import io.penstock.support.problem.ProblemException;
import java.util.LinkedHashMap;
import java.util.Map;

/** Bounds the revocations in an account's claims, since those of keys that this service never issued do not expire. */
final class RevocationLimit {
    /** They take about 480 KB of the account's token, which leaves room to revoke issued credentials. */
    static final int MAX_KEYS = 5_000;

    private RevocationLimit() {}

    /** The revocations to sign, as unix seconds by key. Above the limit, those that `*` covers are left out. */
    static Map<String, Long> signed(Map<String, RevocationEvent> inForce) {
        Map<String, Long> seconds = new LinkedHashMap<>();
        inForce.forEach((key, event) -> {
            if (inForce.size() <= MAX_KEYS || key.equals("*") || !isCovered(event, inForce)) {
                seconds.put(key, event.revokedAt);
            }
        });
        return seconds;
    }

    static void requireRoomFor(String key, Map<String, RevocationEvent> inForce) {
        long others = inForce.values().stream()
                .filter(event -> !event.userPublicKey.equals(key) && !isCovered(event, inForce))
                .count();
        if (others >= MAX_KEYS) {
            throw tooMany("the account has " + MAX_KEYS + " revoked keys; lift some, or revoke all users at once");
        }
    }

    static void requireRoomWithoutWildcard(Map<String, RevocationEvent> inForce) {
        if (inForce.size() - 1 > MAX_KEYS) {
            throw tooMany("the account would have more than " + MAX_KEYS + " revoked keys; lift some of those first");
        }
    }

    private static boolean isCovered(RevocationEvent event, Map<String, RevocationEvent> inForce) {
        RevocationEvent all = inForce.get("*");
        return all != null && event.revokedAt <= all.revokedAt;
    }

    private static ProblemException tooMany(String detail) {
        return ProblemException.of(409, "too_many_revocations", detail);
    }
}
