package io.penstock.support.warmup;

import io.penstock.support.observe.MetricsConfig;
import io.quarkus.arc.All;
import io.quarkus.vertx.http.HttpServerStart;
import io.quarkus.vertx.http.HttpsServerStart;
import io.vertx.core.http.HttpServerOptions;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;
import org.jboss.logging.Logger;

/**
 * Keeps a service unready until its {@link WarmUpStep}s have run. A first request takes seconds of processor time, so on a
 * busy machine a call between two new processes would time out. A step that fails or hangs does not keep the service down.
 */
@Readiness
@Singleton
final class WarmUp implements HealthCheck {
    private static final Logger LOG = Logger.getLogger(WarmUp.class);
    static final int MAX_SECONDS = 60;

    private final List<WarmUpStep> steps;
    private final SelfRequests self;
    private final AtomicBoolean started = new AtomicBoolean();
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    WarmUp(@All List<WarmUpStep> steps, SelfRequests self, MetricsConfig metrics) {
        this.steps = steps;
        this.self = self;
        // Installations have a metrics port. The local stack has none, and no other replica that serves meanwhile.
        if (metrics.port().isEmpty()) {
            done.complete(null);
        }
    }

    void listensForHttp(@ObservesAsync HttpServerStart event) {
        start(event.options());
    }

    void listensForHttps(@ObservesAsync HttpsServerStart event) {
        start(event.options());
    }

    private void start(HttpServerOptions listener) {
        if (!done.isDone() && !started.getAndSet(true)) {
            self.use(listener);
            var _ = done.completeOnTimeout(null, MAX_SECONDS, TimeUnit.SECONDS);
            Thread.ofPlatform().daemon().name("warm-up").start(this::run);
        }
    }

    private void run() {
        long began = System.nanoTime();
        for (WarmUpStep step : steps) {
            try {
                step.run();
            } catch (IOException | RuntimeException failed) {
                LOG.infof("Skipped the rest of %s: %s", step.getClass().getSimpleName(), failed);
            }
        }
        LOG.infof("Warmed up in %d ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
        done.complete(null);
    }

    @Override
    public HealthCheckResponse call() {
        return HealthCheckResponse.named("warm-up").status(done.isDone()).build();
    }
}
