package io.penstock.accountservice.account;

import io.penstock.accountservice.store.CalloutEntity;
import io.penstock.claims.CredentialsFile;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.NKeys;
import io.penstock.claims.SigningKey;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;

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

    SigningKey signingKey() {
        return ClaimsFactory.signingKey(claims.issuer(), NAME, "Leads to the auth callout", TemplateSpec.denyAll(true));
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
