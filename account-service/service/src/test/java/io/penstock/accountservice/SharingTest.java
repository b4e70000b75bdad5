package io.penstock.accountservice;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.accountservice.TestingControlPlane.Answer;
import io.penstock.claims.ActivationClaims;
import io.penstock.claims.Import;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.ShareKind;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
@QuarkusTestResource(TestingEnvironment.class)
class SharingTest extends AccountTestBase {
    @BeforeEach
    void create() {
        createAccount();
    }

    private Answer activate(String subject, String type) {
        return api.post(
                account + "/activations",
                Map.of(
                        "importer_public_key",
                        key.publicKey(),
                        "subject",
                        subject,
                        "type",
                        type,
                        "not_before",
                        4_000_000_000L,
                        "expires_at",
                        4_100_000_000L));
    }

    private Answer importFrom(long generation, String exporter) {
        Map<String, Object> wish = Wishes.account(generation, "acme", "active");
        wish.put(
                "imports",
                List.of(Map.of("name", "orders", "subject", "orders.>", "account_id", exporter, "type", "stream")));
        return api.put(account, wish);
    }

    @Test
    void anActivationHasTheKindAndTimesThatWereAskedFor() throws InvalidTokenException {
        Answer answer = ok(activate("prices.*", "service"));

        ActivationClaims token = JwtDecoder.decodeActivation(answer.text("token"));
        assertThat(token)
                .extracting(ActivationClaims::kind, ActivationClaims::importSubject, ActivationClaims::exporter)
                .containsExactly(ShareKind.SERVICE, "prices.*", accountKey);
        assertThat(List.of(token.registered().issuedAt(), token.registered().expiresAt()))
                .containsExactly(4_000_000_000L, 4_100_000_000L);
        assertThat(Instant.parse(answer.text("expires_at")).getEpochSecond()).isEqualTo(4_100_000_000L);
        assertThat(Stream.of(activate("a b", "stream"), activate(" ", "stream"), activate("a", "queue"))
                        .map(Answer::status))
                .containsOnly(422);
    }

    @Test
    void anImportByAccountIdIsSignedWithThatAccountsKey() {
        String exporter = ok(api.put(account + "_e", Wishes.account(1, "exporter", "active")))
                .text("public_key");

        assertThat(importFrom(2, id + "_none").text("detail")).contains("does not exist");
        ok(importFrom(2, id + "_e"));

        assertThat(claims().imports()).extracting(Import::account).containsExactly(exporter);
    }
}
