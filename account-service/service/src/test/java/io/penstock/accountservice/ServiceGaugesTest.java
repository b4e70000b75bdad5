package io.penstock.accountservice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@QuarkusTest
@QuarkusTestResource(TestingEnvironment.class)
class ServiceGaugesTest {
    @TestHTTPResource("/q/metrics")
    URL metrics;

    @Test
    void theInternalPortServesThemWithoutAStatement() {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            try (InputStream page = metrics.openStream()) {
                assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8))
                        .contains(
                                "penstock_service_ready 1.0",
                                "penstock_job_running_seconds ",
                                "penstock_accounts{sync=\"failed\"}",
                                "penstock_broker_connected{region=");
            }
        });
    }
}
