package io.penstock.billing.metering;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.store.Transactions;
import io.penstock.statement.StatementSecret;
import io.penstock.support.tls.OutgoingTls;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;
import org.jboss.logging.Logger;

/** Runs a consumer of usage reports for each region and shows their lag in the readiness check. */
@Singleton
@Readiness
class MeteringService implements HealthCheck {
    private static final Logger LOG = Logger.getLogger(MeteringService.class);
    private static final String SECRET_KEY = "penstock.account-service.secret";

    private final Config config;
    private final Transactions transactions;
    private final Intake intake;
    private final IntakeProgress progress;
    private final BillingClock clock;
    private final OutgoingTls tls;

    private volatile List<Reader> readers = List.of();

    MeteringService(
            Config config,
            Transactions transactions,
            Intake intake,
            IntakeProgress progress,
            BillingClock clock,
            OutgoingTls tls) {
        this.config = config;
        this.transactions = transactions;
        this.intake = intake;
        this.progress = progress;
        this.clock = clock;
        this.tls = tls;
    }

    void start(@Observes StartupEvent event) {
        List<UsageRegion> regions = UsageRegion.configured(config);
        if (regions.isEmpty()) {
            LOG.warn("penstock.broker.urls is not set: no usage is read");
            return;
        }
        Credential.Source credentials = new AccountServiceCredentials(
                config.getValue("penstock.account-service.url", URI.class),
                StatementSecret.parse(SECRET_KEY, config.getValue(SECRET_KEY, String.class)),
                tls);
        readers =
                regions.stream().map(region -> new Reader(region, credentials)).toList();
        readers.forEach(reader -> reader.consumer.start());
    }

    void stop(@Observes ShutdownEvent event) {
        readers.forEach(reader -> reader.consumer.close());
    }

    /** Reads one region's stream. */
    private final class Reader implements UsageConsumer.Sink {
        private final UsageRegion region;
        private final UsageConsumer consumer;
        private volatile Instant drainedAt;

        Reader(UsageRegion region, Credential.Source credentials) {
            this.region = region;
            this.consumer = new UsageConsumer(region.urls(), tls, credentials, this, Clock.systemUTC());
        }

        @Override
        public void accept(List<byte[]> reports) {
            intake.ingest(reports, Instant.now());
        }

        @Override
        public void drainedUpTo(Instant realTime) {
            transactions.worker(() -> {
                progress.advance(region, clock.at(realTime));
                return null;
            });
            drainedAt = realTime;
        }
    }

    /** Always up: invoices, payments and entitlements must be served while the broker is away. */
    @Override
    public HealthCheckResponse call() {
        HealthCheckResponseBuilder answer =
                HealthCheckResponse.named("metering").up();
        List<Reader> all = readers;
        if (all.isEmpty()) {
            return answer.withData("reading", false)
                    .withData("problem", "penstock.broker.urls is not set")
                    .build();
        }
        List<String> problems = new ArrayList<>();
        long pending = 0;
        for (Reader reader : all) {
            UsageConsumer.Status status = reader.consumer.status();
            pending += status.pendingReports();
            if (status.problem() != null) {
                problems.add(
                        all.size() == 1
                                ? status.problem()
                                : "region " + reader.region.name() + ": " + status.problem());
            }
        }
        answer.withData("reading", problems.isEmpty()).withData("pending_reports", pending);
        if (!problems.isEmpty()) {
            answer.withData("problem", String.join("; ", problems));
        }
        all.stream()
                .map(reader -> reader.drainedAt)
                .filter(Objects::nonNull)
                .min(Comparator.naturalOrder())
                .ifPresent(oldest -> answer.withData(
                        "lag_seconds", Duration.between(oldest, Instant.now()).toSeconds()));
        return answer.build();
    }
}
