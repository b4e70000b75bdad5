package io.penstock.broker.auth;

import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.UserClaims;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Caches verified user JWTs, so that a returning client costs no second signature check. When the cache is full, the
 * account that holds most loses its oldest token. Thread-safe.
 */
final class VerifiedTokens {
    static final int MAX_CHARS = 8 * 1024 * 1024;

    private static final class Share {
        final String account;
        final Queue<String> tokens = new ArrayDeque<>(2);
        long chars;

        Share(String account) {
            this.account = account;
        }
    }

    private final Map<String, UserClaims> verified = new ConcurrentHashMap<>();

    /** Guarded by this, as are the two below. */
    private final Map<String, Share> shares = new HashMap<>();

    private final NavigableSet<Share> bySize =
            new TreeSet<>(Comparator.<Share>comparingLong(share -> share.chars).thenComparing(share -> share.account));
    private long chars;

    UserClaims decode(String jwt) throws InvalidTokenException {
        UserClaims claims = verified.get(jwt);
        return claims == null ? JwtDecoder.decodeUser(jwt) : claims;
    }

    /** Null unless the token is in the cache. */
    UserClaims cached(String jwt) {
        return jwt == null ? null : verified.get(jwt);
    }

    /** The claims of an open connection's JWT, whose signature was verified at login. */
    UserClaims reread(String jwt) throws InvalidTokenException {
        UserClaims claims = verified.get(jwt);
        return claims == null ? JwtDecoder.rereadUser(jwt) : claims;
    }

    /** Call only for a token that a key of its account signed, or strangers could fill that account's share. */
    synchronized void remember(String jwt, UserClaims claims) {
        if (verified.putIfAbsent(jwt, claims) != null) {
            return;
        }
        Share own = shares.computeIfAbsent(claims.account(), Share::new);
        own.tokens.add(jwt);
        resize(own, jwt.length());
        while (chars > MAX_CHARS) {
            Share largest = bySize.last();
            String oldest = largest.tokens.remove();
            verified.remove(oldest);
            resize(largest, -oldest.length());
        }
    }

    private void resize(Share share, int change) {
        bySize.remove(share);
        share.chars += change;
        chars += change;
        if (share.tokens.isEmpty()) {
            shares.remove(share.account);
        } else {
            bySize.add(share);
        }
    }
}
