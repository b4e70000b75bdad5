package io.penstock.billing.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.billing.catalog.CatalogFile;
import io.penstock.billing.catalog.PriceBook;
import org.junit.jupiter.api.Test;

class PlanMailTest {
    private final PriceBook book =
            CatalogFile.parse("plans.yaml", CatalogFile.shipped()).book();

    @Test
    void theNoticeOfAMoveNamesOnlyTheMetersThatChangeInTheTenantsCurrency() {
        assertThat(PlanMail.changedMeters(book.version("pro", 4), book.version("pro", 5), "USD"))
                .isEqualTo("\nEgress: 1000 GB included, then 0.115 USD per GB up to 10000 more, then 0.11 USD per GB"
                        + " (now: 1000 GB included, then 0.08 USD per GB up to 10000 more, then 0.05 USD per GB).");
        assertThat(PlanMail.changedMeters(book.version("free", 3), book.version("free", 4), "EUR"))
                .contains(
                        "Egress: capped at 20 GB (now: capped at 50 GB).",
                        "Ingress: capped at 20 GB (now: not charged).");
    }
}
