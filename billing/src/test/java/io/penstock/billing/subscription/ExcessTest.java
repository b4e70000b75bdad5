package io.penstock.billing.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ExcessTest {
    @Test
    void showsSizesWithAUnit() {
        assertThat(Excess.describe(
                        List.of(new Excess("storage_bytes", 15L << 30, 37L << 29), new Excess("streams", 5, 2048))))
                .isEqualTo("storage_bytes (18.5 GiB in use, 15 GiB allowed), streams (2048 in use, 5 allowed)");
    }
}
