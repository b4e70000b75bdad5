package io.penstock.statement;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.MACSigner;
import io.penstock.statement.StatementVerifier.Request;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatementVerifierTest {
    private static final long NOW = 1_796_000_000L;
    private static final Instant AT = Instant.ofEpochSecond(NOW);
    private static final byte[] KEY = new byte[32];
    private static final StatementSecret SECRET =
            StatementSecret.parse("key", Base64.getEncoder().encodeToString(KEY));
    private static final Request POST = new Request("POST", "/a", "b=1", new byte[0]);

    private final StatementVerifier verifier =
            new StatementVerifier("billing", SECRET, Duration.ofSeconds(60), Duration.ofSeconds(5));

    private static String token(Map<String, Object> changes) throws JOSEException {
        // bsh is the SHA-256 of no bytes.
        Map<String, Object> claims = new HashMap<>(Map.of(
                "iss",
                "billing",
                "sub",
                "usr_1",
                "act",
                "test",
                "rid",
                "req_1",
                "htm",
                "POST",
                "htu",
                "/a",
                "bsh",
                "47DEQpj8HBSa-_TImW-5JCeuQeRkm5NMpJWZG3hSuFU",
                "iat",
                NOW,
                "exp",
                NOW + 30));
        claims.putAll(changes);
        JWSObject jws = new JWSObject(new JWSHeader(JWSAlgorithm.HS256), new Payload(claims));
        jws.sign(new MACSigner(KEY));
        return jws.serialize();
    }

    private String outcome(String token, Request request, Instant now) {
        try {
            assertThat(verifier.verify(token, request, now).action()).isEqualTo("test");
            return "accepted";
        } catch (StatementRejectedException rejected) {
            return rejected.code();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "5,65,accepted",
        "6,30,statement_invalid",
        "0,61,statement_invalid",
        "-65,-5,accepted",
        "-60,-6,statement_expired"
    })
    void aStatementLastsAMinuteAndClocksMayDifferByTheSkew(long issued, long expires, String expected)
            throws JOSEException {
        assertThat(outcome(token(Map.of("iat", NOW + issued, "exp", NOW + expires)), POST, AT))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "htu,/a?b=1,accepted",
        "htu,/a?b=2,statement_mismatch",
        "htu,/a/b,statement_mismatch",
        "htm,PUT,statement_mismatch",
        "bsh,x,statement_mismatch",
        "sub,' ',statement_mismatch",
        "act,'',statement_mismatch",
        "rid,'',statement_mismatch",
        "exp,soon,statement_invalid"
    })
    void everyClaimMustFitTheRequest(String claim, String value, String expected) throws JOSEException {
        assertThat(outcome(token(Map.of(claim, value)), POST, AT)).isEqualTo(expected);
    }

    @Test
    void textsAndTokensAreBounded() throws JOSEException {
        assertThat(outcome(token(Map.of("sub", "x".repeat(256))), POST, AT)).isEqualTo("accepted");
        assertThat(outcome(token(Map.of("sub", "x".repeat(257))), POST, AT)).isEqualTo("statement_mismatch");
        assertThat(outcome(token(Map.of("more", "x".repeat(5800))), POST, AT)).isEqualTo("accepted");
        assertThat(outcome(token(Map.of("more", "x".repeat(6000))), POST, AT)).isEqualTo("statement_invalid");
        assertThat(outcome("", POST, AT)).isEqualTo("statement_missing");
    }

    @ParameterizedTest
    @CsvSource({"GET,accepted", "HEAD,accepted", "PUT,statement_replayed", "DELETE,statement_replayed"})
    void onlyAReadCanBeRepeatedWhileItsStatementLasts(String method, String expected) throws JOSEException {
        Request request = new Request(method, "/a", null, new byte[0]);
        String token = token(Map.of("htm", method, "iat", NOW + 5, "exp", NOW + 65));

        assertThat(outcome(token, request, AT)).isEqualTo("accepted");
        assertThat(outcome(token, request, AT.plusSeconds(70))).isEqualTo(expected);
    }

    @Test
    void aSignedStatementIsRememberedUntilItsThirtySecondsAndTheSkewAreOver() throws StatementRejectedException {
        List<Instant> remembered = new ArrayList<>();
        StatementVerifier shared = new StatementVerifier(
                "billing",
                List.of(SECRET),
                Duration.ofSeconds(60),
                Duration.ofSeconds(5),
                (_, validUntil, _) -> remembered.add(validUntil));
        String token = new StatementSigner("billing", SECRET).sign(Statement.SELF, "POST", "/a", new byte[0], AT);

        assertThat(shared.verify(token, POST, AT)).isEqualTo(Statement.SELF);
        assertThat(remembered).containsExactly(AT.plusSeconds(35));
    }
}
