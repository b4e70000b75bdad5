package io.penstock.billing.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.payment.PayingTest;
import io.penstock.billing.testing.TestingControlPlane.Answer;
import io.quarkus.test.junit.QuarkusTest;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
class CardUpgradeTest extends PayingTest {
    private Org org;
    private String card;

    @BeforeEach
    void enterCard() {
        startMonth();
        org = payingOrg();
        card = addCard(org);
    }

    private Answer upgrade() {
        return api().put(org.path("/subscription"), "{\"plan\":\"developer\"}");
    }

    private JsonNode invoices() {
        return api().get(org.path("/invoices")).expect(200).get("data");
    }

    @Test
    void chargesOnceAndIssuesAPaidInvoice() {
        assertThat(upgrade().expect(200).at("/plan/key").asText()).isEqualTo("developer");
        upgrade().expect(200);
        worker.round();

        assertThat(invoices().findValuesAsText("status")).containsExactly("paid");
        assertThat(stripe.charged(card)).containsExactly(2900L);
    }

    @Test
    void declinedCardChangesNothing() {
        stripe.decline(card, "insufficient_funds");

        assertThat(upgrade().expect(402).get("code").asText()).isEqualTo("payment_failed");

        assertThat(entitlement(org).at("/plan/key").asText()).isEqualTo("free");
        assertThat(invoices()).isEmpty();
    }

    @Test
    void chargeGoesBackIfStaffChangeThePlanMeanwhile() {
        stripe.beforeAnsweringConfirmations(
                () -> api().put("/staff/tenants/" + org.id() + "/plan", "{\"plan\":\"pro\",\"note\":\"Deal\"}")
                        .expect(200));

        upgrade().expect(409);
        stripe.reset();
        pass(Duration.ofHours(1));
        pass(Duration.ofHours(1));

        assertThat(invoices()).isEmpty();
        assertThat(stripe.refunded(card)).containsExactly(2900L);
    }
}
