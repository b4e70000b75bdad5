package io.penstock.statement;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.MACSigner;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;

/** Signs the statement that goes with a call from one service to another. Thread-safe. */
public final class StatementSigner {
    /** The HTTP header that carries a statement. */
    public static final String HEADER = "Penstock-Statement";

    private static final int LIFE_SECONDS = 30;
    private static final JWSHeader JWS_HEADER =
            new JWSHeader.Builder(JWSAlgorithm.HS256).type(JOSEObjectType.JWT).build();

    private final String issuer;
    private final byte[] secret;

    public StatementSigner(String issuer, StatementSecret secret) {
        this.issuer = issuer;
        this.secret = secret.bytes();
    }

    /** {@code path} is the raw path, with the query if that is to be signed too. */
    public String sign(Statement statement, String method, String path, byte[] body, Instant now) {
        Map<String, Object> claims = Map.of(
                "iss", issuer,
                "sub", statement.subject(),
                "act", statement.action(),
                "rid", statement.requestId(),
                "htm", method,
                "htu", path,
                "bsh", StatementVerifier.bodyHash(body),
                // A statement is accepted once, so two equal calls within a second must differ.
                "jti", UUID.randomUUID().toString(),
                "iat", now.getEpochSecond(),
                "exp", now.getEpochSecond() + LIFE_SECONDS);
        try {
            JWSObject jws = new JWSObject(JWS_HEADER, new Payload(claims));
            jws.sign(new MACSigner(secret));
            return jws.serialize();
        } catch (JOSEException e) {
            throw new IllegalStateException("a statement cannot be signed", e);
        }
    }
}
