package io.penstock.statement;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.util.JSONObjectUtils;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that a signed statement belongs to exactly this request: method, path and body. The statement of a change is accepted once.
 *
 * <p>Claims: {@code iss} the calling service, {@code sub} who, {@code act} what, {@code htm} method, {@code htu} path (with
 * the query when the request has one and the signer binds it), {@code bsh} base64url SHA-256 of the body, {@code rid}
 * request id, {@code iat}, {@code exp}.
 */
public final class StatementVerifier {
    private static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD");
    private static final int MAX_LENGTH = 8192;

    private final String issuer;
    private final List<StatementSecret> secrets;
    private final Duration maxAge;
    private final Duration skew;
    private final UsedStatements used;

    /**
     * What of a request is signed.
     *
     * @param path raw path without the query
     * @param query raw query, or null
     */
    public record Request(String method, String path, String query, byte[] body) {}

    /** A verifier for one process, which remembers used statements in memory. */
    public StatementVerifier(String issuer, StatementSecret secret, Duration maxAge, Duration skew) {
        this(issuer, List.of(secret), maxAge, skew, new ReplayGuard(maxAge.plus(skew.multipliedBy(2))));
    }

    /** @param secrets a statement may be signed with any of them */
    public StatementVerifier(
            String issuer, List<StatementSecret> secrets, Duration maxAge, Duration skew, UsedStatements used) {
        this.issuer = issuer;
        this.secrets = List.copyOf(secrets);
        this.maxAge = maxAge;
        this.skew = skew;
        this.used = used;
    }

    public Statement verify(String token, Request request, Instant now) throws StatementRejectedException {
        if (token == null || token.isEmpty()) {
            throw new StatementRejectedException("statement_missing", "the request carries no Penstock-Statement");
        }
        JWSObject jws = authentic(token);
        try {
            Map<String, Object> claims = JSONObjectUtils.parse(jws.getPayload().toString());
            require(issuer.equals(JSONObjectUtils.getString(claims, "iss")), "another issuer");
            Instant validUntil = checkTimes(claims, now);
            require(request.method().equals(JSONObjectUtils.getString(claims, "htm")), "another method");
            checkPath(JSONObjectUtils.getString(claims, "htu"), request);
            require(bodyHash(request.body()).equals(JSONObjectUtils.getString(claims, "bsh")), "another body");
            Statement statement = new Statement(text(claims, "sub"), text(claims, "act"), text(claims, "rid"));
            if (!SAFE_METHODS.contains(request.method()) && !used.firstUse(id(jws), validUntil, now)) {
                throw new StatementRejectedException("statement_replayed", "the statement was used before");
            }
            return statement;
        } catch (ParseException e) {
            throw new StatementRejectedException("statement_invalid", "a claim of the statement has the wrong type");
        }
    }

    private JWSObject authentic(String token) throws StatementRejectedException {
        if (token.length() > MAX_LENGTH) {
            throw new StatementRejectedException("statement_invalid", "the statement is too long");
        }
        try {
            JWSObject jws = JWSObject.parse(token);
            if (!jws.getHeader().getAlgorithm().equals(JWSAlgorithm.HS256) || !isSigned(jws)) {
                throw new StatementRejectedException("statement_invalid", "the signature of the statement is wrong");
            }
            return jws;
        } catch (ParseException e) {
            throw new StatementRejectedException("statement_invalid", "the statement is not a compact JWS");
        } catch (JOSEException e) {
            throw new StatementRejectedException("statement_invalid", "the statement cannot be verified");
        }
    }

    private boolean isSigned(JWSObject jws) throws JOSEException {
        for (StatementSecret secret : secrets) {
            if (jws.verify(new MACVerifier(secret.bytes()))) {
                return true;
            }
        }
        return false;
    }

    /** The signature is left out, because base64 has several spellings of one signature. */
    private static String id(JWSObject jws) {
        return bodyHash(jws.getSigningInput());
    }

    /** Returns the last moment at which the statement is accepted. */
    private Instant checkTimes(Map<String, Object> claims, Instant now)
            throws ParseException, StatementRejectedException {
        Instant issued = Instant.ofEpochSecond(JSONObjectUtils.getLong(claims, "iat"));
        Instant expires = Instant.ofEpochSecond(JSONObjectUtils.getLong(claims, "exp"));
        if (issued.isAfter(now.plus(skew))) {
            throw new StatementRejectedException("statement_invalid", "the statement is from the future");
        }
        if (Duration.between(issued, expires).compareTo(maxAge) > 0) {
            throw new StatementRejectedException("statement_invalid", "the statement is valid for too long");
        }
        if (now.isAfter(expires.plus(skew))) {
            throw new StatementRejectedException("statement_expired", "the statement is expired");
        }
        return expires.plus(skew);
    }

    private static void checkPath(String signed, Request request) throws StatementRejectedException {
        boolean withQuery = request.query() != null && (request.path() + "?" + request.query()).equals(signed);
        require(withQuery || request.path().equals(signed), "another path");
    }

    private static String text(Map<String, Object> claims, String name)
            throws ParseException, StatementRejectedException {
        String value = JSONObjectUtils.getString(claims, name);
        require(value != null && !value.isBlank() && value.length() <= 256, "no usable " + name);
        return value;
    }

    private static void require(boolean holds, String otherwise) throws StatementRejectedException {
        if (!holds) {
            throw new StatementRejectedException("statement_mismatch", "the statement is for " + otherwise);
        }
    }

    static String bodyHash(byte[] body) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(body);
            return new String(Base64.getUrlEncoder().withoutPadding().encode(hash), StandardCharsets.US_ASCII);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JDK offers no SHA-256", e);
        }
    }
}
