package io.penstock.support.observe;

import io.quarkus.scheduler.spi.JobInstrumenter;
import io.smallrye.health.api.Wellness;
import jakarta.enterprise.inject.Default;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;

/**
 * Reports periodic jobs whose run does not end. The check is part of neither liveness nor readiness: the process still
 * serves requests, and a long run may be making progress. Thread-safe.
 */
@Singleton
@Default
@Wellness
public final class BackgroundJobs implements JobInstrumenter, HealthCheck, GaugeSource {
    static final Duration MAX_RUN_TIME = Duration.ofMinutes(15);

    private record Run(String job, long startNanos) {}

    private final Map<Object, Run> runs = new ConcurrentHashMap<>();
    private final LongSupplier nanos;

    BackgroundJobs() {
        this(System::nanoTime);
    }

    BackgroundJobs(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Wraps a job that has a timer of its own. */
    public Runnable watched(String job, Runnable work) {
        return () -> {
            Object run = begin(job);
            try {
                work.run();
            } finally {
                runs.remove(run);
            }
        };
    }

    /** The scheduler runs every scheduled method through this, if {@code quarkus.scheduler.tracing.enabled} is set. */
    @Override
    public CompletionStage<Void> instrument(JobInstrumentationContext context) {
        String method = context.getSpanName();
        Object run = begin(method.substring(method.lastIndexOf('.') + 1));
        try {
            return context.executeJob().whenComplete((_, _) -> runs.remove(run));
        } catch (RuntimeException e) {
            runs.remove(run);
            throw e;
        }
    }

    private Object begin(String job) {
        Object run = new Object();
        runs.put(run, new Run(job, nanos.getAsLong()));
        return run;
    }

    /** For each running job, the seconds since its oldest run began. */
    public Map<String, Long> running() {
        Map<String, Long> seconds = new TreeMap<>();
        for (Run run : runs.values()) {
            seconds.merge(
                    run.job(),
                    Duration.ofNanos(nanos.getAsLong() - run.startNanos()).toSeconds(),
                    Math::max);
        }
        return seconds;
    }

    @Override
    public HealthCheckResponse call() {
        HealthCheckResponseBuilder answer = HealthCheckResponse.named("jobs").up();
        running().forEach((job, seconds) -> {
            if (seconds > MAX_RUN_TIME.toSeconds()) {
                answer.down().withData(job, seconds);
            }
        });
        return answer.build();
    }

    @Override
    public String name() {
        return "jobs";
    }

    @Override
    public void read(Gauges gauges) {
        gauges.add(
                "penstock_job_running_seconds",
                "How long the oldest unfinished run of a periodic job has lasted.",
                running().values().stream().reduce(0L, Math::max));
    }
}
