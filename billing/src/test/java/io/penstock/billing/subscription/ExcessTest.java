package io.penstock.billing.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.billing.catalog.CatalogFile;
import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.catalog.PriceBook;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ExcessTest {
    @Test
    void showsSizesWithAUnit() {
        assertThat(Excess.describe(
                        List.of(new Excess("storage_bytes", 15L << 30, 37L << 29), new Excess("streams", 5, 2048))))
                .isEqualTo("storage_bytes (18.5 GiB in use, 15 GiB allowed), streams (2048 in use, 5 allowed)");
    }

    @Test
    void whatIsNeededIsTheLesserOfWhatIsHandedOutAndWhatIsInUse() {
        Map<String, Long> handedOut = Map.of(
                "streams",
                10L,
                "consumers",
                10L,
                "storage_bytes",
                -1L,
                "members",
                4L,
                "subscriptions",
                9L,
                "payload_bytes",
                9L,
                "leaf_nodes",
                9L,
                "max_ack_pending",
                9L);
        Map<String, Long> measured = Map.of("streams", 9L, "consumers", 11L, "storage_bytes", 7L, "leaf_nodes", 3L);

        assertThat(Excess.needed(handedOut, measured))
                .isEqualTo(Map.of("streams", 9L, "consumers", 10L, "storage_bytes", 7L, "members", 4L));
    }

    @Test
    void onlyALimitThatFallsAndHasNoOverrideCanBeExceeded() {
        PriceBook book = CatalogFile.parse("plans.yaml", CatalogFile.shipped()).book();
        PlanVersion free = book.version("free", 1);
        PlanVersion developer = book.version("developer", 1);
        Map<String, Long> used = Map.of("accounts", 3L, "projects", 4L, "members", 99L, "payload_bytes", 8L << 20);

        assertThat(Excess.of(developer, free, Map.of("members", 7L), used))
                .containsExactly(new Excess("projects", 3, 4));
        assertThat(Excess.of(free, developer, Map.of(), used)).isEmpty();
    }
}
