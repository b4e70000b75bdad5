package io.penstock.billing.metering;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.store.Transactions;
import io.penstock.statement.StatementSecret;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;
import org.jboss.logging.Logger;

/** Runs the consumer of usage reports and shows its lag in the readiness check. */
@Singleton
@Readiness
class MeteringService implements UsageConsumer.Sink, HealthCheck {
    private static final Logger LOG = Logger.getLogger(MeteringService.class);
    private static final String SECRET_KEY = "penstock.account-service.secret";

    private final Config config;
    private final Transactions transactions;
    private final Intake intake;
    private final IntakeProgress progress;
    private final BillingClock clock;

    private volatile UsageConsumer consumer;
    private volatile Instant drainedAt;

    MeteringService(
            Config config, Transactions transactions, Intake intake, IntakeProgress progress, BillingClock clock) {
        this.config = config;
        this.transactions = transactions;
        this.intake = intake;
        this.progress = progress;
        this.clock = clock;
    }

    void start(@Observes StartupEvent event) {
        Optional<List<String>> urls = config.getOptionalValues("penstock.broker.urls", String.class);
        if (urls.isEmpty()) {
            LOG.warn("penstock.broker.urls is not set: no usage is read");
            return;
        }
        Credential.Source credentials = new AccountServiceCredentials(
                config.getValue("penstock.account-service.url", URI.class),
                StatementSecret.parse(SECRET_KEY, config.getValue(SECRET_KEY, String.class)));
        consumer = new UsageConsumer(urls.get(), credentials, this, Clock.systemUTC());
        consumer.start();
    }

    void stop(@Observes ShutdownEvent event) {
        if (consumer != null) {
            consumer.close();
        }
    }

    @Override
    public void accept(List<byte[]> reports) {
        intake.ingest(reports, Instant.now());
    }

    @Override
    public void drainedUpTo(Instant realTime) {
        transactions.worker(() -> {
            progress.advance(clock.at(realTime));
            return null;
        });
        drainedAt = realTime;
    }

    /** Always up: invoices, payments and entitlements must be served while the broker is away. */
    @Override
    public HealthCheckResponse call() {
        HealthCheckResponseBuilder answer =
                HealthCheckResponse.named("metering").up();
        if (consumer == null) {
            return answer.withData("reading", false)
                    .withData("problem", "penstock.broker.urls is not set")
                    .build();
        }
        UsageConsumer.Status status = consumer.status();
        answer.withData("reading", status.problem() == null).withData("pending_reports", status.pendingReports());
        if (status.problem() != null) {
            answer.withData("problem", status.problem());
        }
        if (drainedAt != null) {
            answer.withData(
                    "lag_seconds", Duration.between(drainedAt, Instant.now()).toSeconds());
        }
        return answer.build();
    }
}
