package io.penstock.support.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.support.observe.MetricsConfig;
import io.quarkus.vertx.http.HttpServerStart;
import io.vertx.core.http.HttpServerOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.eclipse.microprofile.health.HealthCheckResponse.Status;
import org.junit.jupiter.api.Test;

class WarmUpTest {
    private record TestingMetrics(OptionalInt port, String host, boolean tls) implements MetricsConfig {}

    @Test
    void aServiceIsReadyAfterItsStepsEvenIfOneFails() {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> allowed = new CompletableFuture<>();
        WarmUp warmUp = warmUp(
                OptionalInt.of(0),
                () -> {
                    throw new IOException("refused");
                },
                () -> {
                    begun.complete(null);
                    allowed.join();
                });

        warmUp.listensForHttp(new HttpServerStart(new HttpServerOptions()));

        assertThat(begun).succeedsWithin(Duration.ofMinutes(1));
        assertThat(warmUp.call().getStatus()).isEqualTo(Status.DOWN);
        allowed.complete(null);
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofSeconds(30))
                .until(() -> warmUp.call().getStatus() == Status.UP);
    }

    @Test
    void withoutAMetricsPortItIsReadyAtOnce() {
        assertThat(warmUp(OptionalInt.empty()).call().getStatus()).isEqualTo(Status.UP);
    }

    private static WarmUp warmUp(OptionalInt port, WarmUpStep... steps) {
        return new WarmUp(List.of(steps), new SelfRequests(null), new TestingMetrics(port, "", false));
    }
}
