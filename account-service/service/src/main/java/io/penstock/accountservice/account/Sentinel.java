package io.penstock.accountservice.account;

import io.penstock.accountservice.store.CalloutEntity;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.CredentialsFile;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.NKeys;
import io.penstock.claims.SigningKey;
import io.penstock.claims.TenantKeys;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.stream.Stream;

/**
 * The user that clients present to reach an account's callout. It may do nothing and is no secret. Its signing key signs
 * only this token and is then wiped, so the sentinel is void once the claims stop listing that key.
 */
record Sentinel(String jwt, UserClaims claims) {
    private static final String NAME = "penstock-sentinel";

    static String sign(String accountPublicKey, long issuedAt, SecureRandom random) {
        try (NKeyPair issuer = NKeyPair.generate(KeyType.ACCOUNT, random);
                NKeyPair user = NKeyPair.fromSeed(seed(issuer.publicKey()))) {
            return JwtEncoder.encode(
                    UserClaims.of(user.publicKey(), NAME, accountPublicKey, UserLimits.SCOPED, List.of()),
                    issuer,
                    issuedAt);
        }
    }

    static Sentinel of(CalloutEntity callout) {
        try {
            return new Sentinel(callout.sentinelJwt, JwtDecoder.decodeUser(callout.sentinelJwt));
        } catch (InvalidTokenException e) {
            throw new IllegalStateException("the stored sentinel of account " + callout.accountId + " is damaged", e);
        }
    }

    static List<SigningKey> signingKeys(CalloutEntity callout) {
        return Stream.concat(
                        Stream.of(of(callout).claims.issuer()), Stream.of(callout.adoptedSentinelKeys.split(",", -1)))
                .filter(key -> !key.isEmpty())
                .map(Sentinel::signingKey)
                .toList();
    }

    private static SigningKey signingKey(String key) {
        return ClaimsFactory.signingKey(key, NAME, "Leads to the auth callout", TemplateSpec.denyAll(true));
    }

    /** The keys of the sentinels in claims with a callout; none if the claims do not tell. */
    static List<String> keysIn(AccountClaims account) {
        if (account.signingKeys().size() < 2 && !RestoreClaims.isRestoring(account)) {
            // A suspended account lists only the management key, and its one auth user is the unusable one.
            byte[] raw = NKeys.rawPublicKey(account.authorization().authUsers().getFirst());
            return List.of(NKeys.encodePublicKey(KeyType.ACCOUNT, raw));
        }
        return account.signingKeys().stream()
                .filter(key -> key.equals(signingKey(key.key())) && !TenantKeys.isTenantHeld(account, key.key()))
                .map(SigningKey::key)
                .toList();
    }

    String credentials() {
        return new String(CredentialsFile.write(jwt, seed(claims.issuer())), StandardCharsets.US_ASCII);
    }

    /** A user key whose seed nobody has. */
    String unusableUserKey() {
        return NKeys.encodePublicKey(KeyType.USER, NKeys.rawPublicKey(claims.issuer()));
    }

    /** Client libraries want a seed even for a bearer token. It protects nothing, so it is derived from public data. */
    private static byte[] seed(String issuer) {
        return NKeys.encodeSeed(KeyType.USER, NKeys.rawPublicKey(issuer));
    }
}
