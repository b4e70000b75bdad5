package io.penstock.claims;

import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.util.JSONObjectUtils;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.List;

/**
 * Reads NATS JWTs of version 2 and 1. What comes out is well-formed, carries a good signature of the issuer it
 * names, and that issuer is of a kind that may sign such claims. Whether the issuer is trusted, and whether the
 * claims hold now, is the caller's to check ({@link Claims#validate}).
 */
public final class JwtDecoder {
    /** Longest token in characters. */
    public static final int MAX_LENGTH = 1024 * 1024;

    private static final int NEWEST_VERSION = 2;

    private JwtDecoder() {}

    /** The claims of a token. */
    public static Claims decode(String token) throws InvalidTokenException {
        if (token.length() > MAX_LENGTH) {
            throw new InvalidTokenException("the token has more than " + MAX_LENGTH + " characters");
        }
        try {
            return verified(JWSObject.parse(token));
        } catch (ParseException e) {
            throw new InvalidTokenException("not a JWT of three base64url parts", e);
        }
    }

    /** The claims of a token that must be a user's. */
    public static UserClaims decodeUser(String token) throws InvalidTokenException {
        return expect(UserClaims.class, token);
    }

    /** The claims of a user's token that {@link #decodeUser} has accepted before. The signature is not checked again. */
    public static UserClaims rereadUser(String token) throws InvalidTokenException {
        try {
            JWSObject jws = JWSObject.parse(token);
            if (read(payload(jws), jws.getHeader().getAlgorithm().equals(JwtAlgorithm.OLD))
                    instanceof UserClaims user) {
                return user;
            }
            throw new InvalidTokenException("not a user's token");
        } catch (ParseException e) {
            throw new InvalidTokenException("not a JWT of three base64url parts", e);
        }
    }

    /**
     * The limits of a token that {@link #decodeUser} has accepted, with those that it leaves out as unlimited. If it writes
     * -1 for one, the others stay 0, because that is how Go's library writes a limit of 0.
     */
    public static UserLimits statedLimits(String token) throws InvalidTokenException {
        try {
            JsonObject body = payload(JWSObject.parse(token)).object("nats");
            UserLimits written = UserLimits.read(body, 0);
            boolean omitsZeros = body.integer("version") == NEWEST_VERSION
                    && List.of(written.subscriptions(), written.data(), written.payload())
                            .contains(ClaimLimit.UNLIMITED);
            return omitsZeros ? written : UserLimits.read(body, ClaimLimit.UNLIMITED);
        } catch (ParseException e) {
            throw new InvalidTokenException("not a JWT of three base64url parts", e);
        }
    }

    /** Whether a token that {@link #decodeAccount} has accepted forbids users that the account's identity key signed. */
    public static boolean demandsSigningKeys(String token) throws InvalidTokenException {
        try {
            return payload(JWSObject.parse(token)).object("nats").bool("strict_signing_key_usage");
        } catch (ParseException e) {
            throw new InvalidTokenException("not a JWT of three base64url parts", e);
        }
    }

    /** The claims of a token that must be an account's. */
    public static AccountClaims decodeAccount(String token) throws InvalidTokenException {
        return expect(AccountClaims.class, token);
    }

    /** The claims of a token that must be an operator's. */
    public static OperatorClaims decodeOperator(String token) throws InvalidTokenException {
        return expect(OperatorClaims.class, token);
    }

    /** The claims of a token that must be an activation. */
    public static ActivationClaims decodeActivation(String token) throws InvalidTokenException {
        return expect(ActivationClaims.class, token);
    }

    private static <T extends Claims> T expect(Class<T> type, String token) throws InvalidTokenException {
        Claims claims = decode(token);
        if (!type.isInstance(claims)) {
            throw new InvalidTokenException("a token of type " + claims.type() + " where another type is wanted");
        }
        return type.cast(claims);
    }

    private static Claims verified(JWSObject jws) throws InvalidTokenException, ParseException {
        JOSEObjectType type = jws.getHeader().getType();
        if (type != null && !type.getType().equalsIgnoreCase("JWT")) {
            throw new InvalidTokenException("not supported type " + type);
        }
        boolean old = jws.getHeader().getAlgorithm().equals(JwtAlgorithm.OLD);
        if (jws.getHeader().getAlgorithm().getName().startsWith("ML-DSA-")) {
            throw new InvalidTokenException(PostQuantum.REFUSAL);
        }
        if (!old && !jws.getHeader().getAlgorithm().equals(JwtAlgorithm.CURRENT)) {
            throw new InvalidTokenException(
                    "unexpected algorithm " + jws.getHeader().getAlgorithm());
        }
        Claims claims = read(payload(jws), old);
        byte[] signed =
                old ? jws.getParsedParts()[1].toString().getBytes(StandardCharsets.US_ASCII) : jws.getSigningInput();
        if (!NKeys.isPublicKey(claims.issuer())
                || !Issuers.allowedFor(claims).contains(NKeys.typeOf(claims.issuer()))) {
            throw new InvalidTokenException(
                    "unable to validate expected prefixes of the issuer" + PostQuantum.hint(claims.issuer()));
        }
        NKeyJwsVerifier verifier = new NKeyJwsVerifier(claims.issuer());
        if (!verifier.verify(jws.getHeader(), signed, jws.getSignature())) {
            throw new InvalidTokenException("claim failed signature verification");
        }
        return claims;
    }

    private static JsonObject payload(JWSObject jws) throws ParseException {
        return new JsonObject("payload", JSONObjectUtils.parse(jws.getPayload().toString()));
    }

    private static Claims read(JsonObject payload, boolean old) throws InvalidTokenException {
        Registered registered = Registered.read(payload);
        JsonObject body = payload.object("nats");
        if (old) {
            body = body.withFieldsOf(payload, "tags", "issuer_account");
        }
        int version = body.integer("version");
        String type = body.string("type");
        if (old) {
            // The old form has the type beside the body and no version.
            version = 1;
            type = payload.string("type");
        }
        if (version > NEWEST_VERSION) {
            throw new InvalidTokenException("JWT was generated by a newer version");
        }
        if (!old && version < NEWEST_VERSION) {
            throw new InvalidTokenException("the algorithm does not fit version " + version);
        }
        Claims claims = switch (type) {
            case "operator" -> OperatorClaims.read(registered, version, body);
            case "account" -> AccountClaims.read(registered, version, body);
            case "user" -> UserClaims.read(registered, version, body);
            case "activation" -> ActivationClaims.read(registered, version, body);
            case "cluster", "server" -> throw new InvalidTokenException(type + " tokens are obsolete");
            case "" -> throw new InvalidTokenException("the token names no type");
            default -> GenericClaims.read(registered, version, type, body);
        };
        requireSubject(claims);
        return claims;
    }

    private static void requireSubject(Claims claims) throws InvalidTokenException {
        if (claims instanceof GenericClaims) {
            return;
        }
        if (!NKeys.isPublicKey(claims.subject())
                || !Issuers.subjectsOf(claims).contains(NKeys.typeOf(claims.subject()))) {
            throw new InvalidTokenException("the subject of a token of type " + claims.type() + " is of another kind"
                    + PostQuantum.hint(claims.subject()));
        }
    }
}
