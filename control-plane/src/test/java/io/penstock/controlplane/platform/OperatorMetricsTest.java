package io.penstock.controlplane.platform;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.support.observe.BackgroundJobs;
import io.penstock.support.observe.MetricsPage;
import io.quarkus.scheduler.Scheduler;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.eclipse.microprofile.config.ConfigProvider;
import org.junit.jupiter.api.Test;

@QuarkusTest
@TestProfile(QuickProfile.class)
class OperatorMetricsTest extends ApiTest {
    @Inject
    Scheduler scheduler;

    @Inject
    BackgroundJobs jobs;

    @Test
    void thePublicPortServesNone() throws Exception {
        assertThat(status("GET", "/q/metrics")).isEqualTo(404);
    }

    @Test
    void labelsHoldNothingThatACallerChose() throws Exception {
        Tenant tenant = Tenant.signedUp(base, "operator-metrics");
        tenant.api().get(tenant.accountPath());
        status("INVENTED", "/v1/invented");

        String page = Await.until(Duration.ofMinutes(1), () -> {
            String text = bean(MetricsPage.class).text();
            return text.contains("method=\"_OTHER\"") && text.contains("penstock_queue_items") ? text : null;
        });

        assertThat(page)
                .contains(
                        "http_server_requests_seconds_count{method=\"GET\",status=\"200\",uri=\"/v1/accounts/{account}\"}",
                        "penstock_queue_delay_seconds{queue=\"account_sync\"}",
                        "agroal_awaiting_count",
                        "jvm_memory_used_bytes")
                .doesNotContain(tenant.accountPath(), tenant.org())
                .doesNotContainIgnoringCase("invented");
    }

    @Test
    void theAlertRulesLearnWhetherConnectorWorkersAreExpected() {
        boolean enabled = ConfigProvider.getConfig()
                .getOptionalValue("penstock.statement.connectors-secret", String.class)
                .isPresent();
        String line = "\npenstock_connectors_enabled " + (enabled ? 1 : 0);
        Await.until(Duration.ofMinutes(1), () -> bean(MetricsPage.class).text().contains(line) ? true : null);
    }

    private int status(String method, String path) throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest request = HttpRequest.newBuilder(base.resolve(path))
                    .method(method, HttpRequest.BodyPublishers.noBody())
                    .build();
            return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        }
    }

    @Test
    void aScheduledJobIsWatchedWhileItRuns() {
        CompletableFuture<Void> release = new CompletableFuture<>();
        scheduler.newJob("held").setInterval("1h").setTask(_ -> release.join()).schedule();
        try {
            Await.until(Duration.ofMinutes(1), () -> jobs.running().get("held"));
        } finally {
            release.complete(null);
            scheduler.unscheduleJob("held");
        }
        Await.until(Duration.ofMinutes(1), () -> jobs.running().containsKey("held") ? null : "ended");
    }
}
