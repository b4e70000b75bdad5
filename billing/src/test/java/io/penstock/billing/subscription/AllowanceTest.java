package io.penstock.billing.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.testing.InvoicingTest;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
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
        assertThat(egressOf(org)).isEqualTo("0 of 50, on the plan 0 of 50, costs 0");

        addEgress(org, month.start(), "40");
        addEgress(org, middle, "50");
        assertThat(egressOf(org)).isEqualTo("90 of 90, on the plan 50 of 50, costs 0");

        addEgress(org, middle, "1");
        assertThat(egressOf(org)).isEqualTo("91 of 90, on the plan 51 of 50, costs 9");
        assertThat(close(month, org).lines().getFirst().included()).isEqualTo("50");
    }
}
