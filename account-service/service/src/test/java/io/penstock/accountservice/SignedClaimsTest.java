package io.penstock.accountservice;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.accountservice.TestingControlPlane.Answer;
import io.penstock.accountservice.account.ClaimsBuilder;
import io.penstock.accountservice.store.Accounts;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.Export;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.RateLimits;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What may stand in the claims that are signed. */
@QuarkusTest
@QuarkusTestResource(TestingEnvironment.class)
class SignedClaimsTest {
    private final TestingControlPlane controlPlane = new TestingControlPlane(TestingEnvironment.statementSecret());
    private final String account = "acc_" + UUID.randomUUID().toString().replace("-", "");

    @Inject
    Accounts accounts;

    @Inject
    ClaimsBuilder builder;

    @Test
    void exportsThatNatsServerRefusesAreNotSigned() {
        Answer refused = put(1, "o.>", "o.eu.>");

        assertThat(refused.status()).isEqualTo(422);
        assertThat(refused.text("detail")).contains("'o.>' and 'o.eu.>' overlap");
    }

    @Test
    void anAccountThatHoldsSuchExportsCanStillChangeButNotAddMore() {
        assertThat(put(1, "o.>", "earlier").status()).isEqualTo(201);
        QuarkusTransaction.requiringNew().run(() -> {
            var stored = accounts.lock(account).orElseThrow();
            stored.spec = stored.spec.replace("earlier", "o.eu.>");
        });

        assertThat(put(2, "o.eu.>", "o.>", "other").status()).isEqualTo(200);
        assertThat(put(3, "o.eu.>", "o.>", "o.us.>").status()).isEqualTo(422);
        assertThat(claims().exports()).extracting(Export::subject).containsExactly("o.eu.>", "o.>", "other");
    }

    @Test
    void aTenantsGroupNeverGetsTheManagementRole() {
        assertThat(put(1).status()).isEqualTo(201);

        controlPlane.put(
                "/accounts/" + account + "/signing-key-groups/g",
                Wishes.group("penstock-management", List.of(), List.of()));

        assertThat(claims().signingKeys())
                .extracting(key -> key.scope().role())
                .containsExactlyInAnyOrder("penstock-management", "penstock-management-tenant");
    }

    @Test
    void aRestrictionIsSignedWithZeroConnections() {
        Map<String, Object> wish = Wishes.account(1, "acme", "active");
        List<String> tags = List.of("penstock-restriction:stop_all:payment_overdue", "penstock.pooled_limits");
        wish.put("tags", tags);
        wish.put("limits", Map.of("connections", 0, "leaf_nodes", 0));

        assertThat(controlPlane.put("/accounts/" + account, wish).status()).isEqualTo(201);

        assertThat(claims().tags()).isEqualTo(tags);
        assertThat(claims().limits().connections()).isZero();
    }

    @Test
    void ratesAreSignedIntoTheAccountAndTakenOutAgain() {
        Map<String, Object> wish = Wishes.account(1, "acme", "active");
        wish.put("rate_limits", Map.of("messages", 100, "bytes", -1, "api_calls", 5));

        assertThat(controlPlane.put("/accounts/" + account, wish).status()).isEqualTo(201);
        assertThat(controlPlane.put("/accounts/" + account, wish).status()).isEqualTo(200);
        assertThat(claims().tags())
                .containsExactly("plan:free", "penstock-rate:messages:100", "penstock-rate:api_calls:5");

        assertThat(put(2).status()).isEqualTo(200);
        assertThat(claims().tags()).containsExactly("plan:free");
    }

    @Test
    void ratesAreSignedIntoAUser() throws InvalidTokenException {
        Answer issued = issue("rate_limits", Map.of("bytes", 1024, "connects", 2));

        assertThat(RateLimits.fromTags(JwtDecoder.decodeUser(issued.text("jwt")).tags()))
                .isEqualTo(new RateLimits(-1, 1024, -1, 2));
    }

    @Test
    void rateOfZeroAndRateAsATagAreNotSigned() {
        assertThat(issue("rate_limits", Map.of("bytes", 0)).text("detail")).contains("'bytes' must be at least 1");
        assertThat(issue("tags", List.of("Penstock-Rate:bytes:x")).text("detail"))
                .contains("use rate_limits");

        Map<String, Object> wish = Wishes.account(2, "acme", "active");
        wish.put("rate_limits", Map.of("messages", 0));
        assertThat(controlPlane.put("/accounts/" + account, wish).status()).isEqualTo(422);
        assertThat(claims().tags()).containsExactly("plan:free");
    }

    private Answer issue(String field, Object value) {
        put(1);
        String group = "/accounts/" + account + "/signing-key-groups/g";
        controlPlane.put(group, Wishes.group("g", List.of(), List.of()));
        Map<String, Object> wish = Wishes.issue("iss_" + UUID.randomUUID(), "app", null);
        wish.put(field, value);
        return controlPlane.post(group + "/issue", wish);
    }

    private Answer put(long generation, String... exports) {
        Map<String, Object> wish = Wishes.account(generation, "acme", "active");
        wish.put(
                "exports",
                Stream.of(exports)
                        .map(subject -> Map.of("name", subject, "subject", subject, "type", "stream"))
                        .toList());
        return controlPlane.put("/accounts/" + account, wish);
    }

    private AccountClaims claims() {
        return QuarkusTransaction.requiringNew().call(() -> builder.build(accounts.findById(account)));
    }
}
