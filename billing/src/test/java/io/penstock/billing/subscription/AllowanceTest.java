package io.penstock.billing.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.testing.InvoicingTest;
import io.penstock.billing.usage.Usage;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@QuarkusTest
class AllowanceTest extends InvoicingTest {
    @Inject
    PlanChanges changes;

    private String egressOf(Org org) {
        JsonNode meter = api().get(org.path("/usage/summary")).expect(200).at("/meters/0");
        return "%s of %s, on the plan %s of %s, costs %s"
                .formatted(Stream.of("quantity", "included", "plan_quantity", "plan_included", "amount")
                        .map(field -> meter.path(field).asText())
                        .toArray());
    }

    @Test
    void summaryShowsWhereChargesBeginAfterAnUpgrade() {
        Org org = customer(null, "US");
        Instant middle = month.start().plusSeconds(month.seconds() / 2);
        clock.moveTo(middle);
        changes.choose(org.id(), "developer", null, middle);
        assertThat(egressOf(org)).isEqualTo("0 of 75, on the plan 0 of 75, costs 0");

        addEgress(org, month.start(), "40");
        addEgress(org, middle, "50");
        assertThat(egressOf(org)).isEqualTo("90 of 90, on the plan 50 of 50, costs 0");

        addEgress(org, middle, "1");
        assertThat(egressOf(org)).isEqualTo("91 of 90, on the plan 51 of 50, costs 9");
        assertThat(close(month, org).lines().getFirst().included()).isEqualTo("50");
    }

    @Test
    void previewOfALateUpgradeSaysThatNoInvoiceComesAndWhatIsIncluded() {
        Org org = customer(null, "US");
        String path = org.path("/subscription/preview?plan=developer");
        assertThat(api().get(path).expect(200).required("billed_later").asBoolean())
                .isFalse();
        clock.moveTo(month.end().minusSeconds(month.seconds() / 100));

        JsonNode preview = api().get(path).expect(200);
        changes.choose(
                org.id(),
                "developer",
                null,
                Instant.parse(preview.path("effective_at").asText()));

        assertThat(preview.path("billed_later").asBoolean()).isTrue();
        assertThat(invoicesOf(org)).isEmpty();
        assertThat(preview.path("allowances").findValuesAsText("meter"))
                .startsWith("egress_bytes", "storage_byte_seconds")
                .doesNotContain("connections_max");
        assertThat(egressOf(org))
                .contains("on the plan 0 of "
                        + preview.at("/allowances/0/included").asText() + ",");
    }

    @Test
    void publicEstimateEqualsTheInvoiceOfAWholeMonth() {
        long egress = 12_345_678_901_234L;
        long stored = 333_333_333_333L;
        Org org = customer("pro", "US");
        BillingPeriod whole = month.next();
        close(month, org);
        BigInteger byteSeconds = BigInteger.valueOf(stored).multiply(BigInteger.valueOf(whole.seconds()));
        addUsage(
                org,
                whole.start(),
                Usage.only("egress_bytes", BigInteger.valueOf(egress))
                        .plus(Usage.only("storage_byte_seconds", byteSeconds))
                        .plus(Usage.only("archive_byte_seconds", byteSeconds.shiftLeft(1))));
        // More than 5 % of the hours, so this level is charged.
        for (int hour = 0; hour < 48; hour++) {
            addUsage(org, whole.start().plus(Duration.ofHours(hour)), Usage.NONE.withConnections(2_601));
        }

        JsonNode estimates = api().get(
                        "/plans/estimates?egress_bytes=%d&storage_bytes=%d&archive_bytes=%d&connections=2601"
                                .formatted(egress, stored, 2 * stored))
                .expect(200)
                .path("data");

        assertThat(estimates.findValuesAsText("plan")).containsExactly("free", "developer", "pro");
        assertThat(estimates.at("/2/total").asLong())
                .isEqualTo(close(whole, org).subtotal());
        assertThat(estimates.at("/2/lines").findValuesAsText("amount")).startsWith("86728", "2000", "800");
        assertThat(estimates.get(0).findValuesAsText("over_limit")).startsWith("true", "true", "true", "true");
        assertThat(estimates.get(1).findValuesAsText("over_limit")).startsWith("false", "true", "true");
    }
}
