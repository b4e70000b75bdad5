package io.penstock.accountservice;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.accountservice.TestingControlPlane.Answer;
import io.penstock.accountservice.account.ClaimsBuilder;
import io.penstock.accountservice.store.Accounts;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.Export;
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
