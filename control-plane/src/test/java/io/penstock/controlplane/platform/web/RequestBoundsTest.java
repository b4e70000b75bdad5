package io.penstock.controlplane.platform.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.smallrye.config.SmallRyeConfigBuilder;
import org.junit.jupiter.api.Test;

class RequestBoundsTest {
    @Test
    void limitSetByTheOperatorReplacesOurOwn() {
        assertThat(headerBound("128K")).isEqualTo(16_384);
        assertThat(headerBound("64K")).isEqualTo(65_536);
    }

    private static int headerBound(String configured) {
        return RequestBounds.bound(
                new SmallRyeConfigBuilder()
                        .withDefaultValue("quarkus.http.limits.max-header-size", configured)
                        .build(),
                "max-header-size",
                16_384);
    }
}
