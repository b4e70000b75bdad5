package io.penstock.support.observe;

import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quarkus.arc.All;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jboss.logging.Logger;

/** Reads the gauge sources and renders all metrics. A source that hangs, as on a lost database, does not fail the scrape. */
@Singleton
public final class MetricsPage {
    private static final Logger LOG = Logger.getLogger(MetricsPage.class);

    private final PrometheusMeterRegistry registry;
    private final List<GaugeSource> sources;
    private final Duration patience;
    private final Map<String, CompletableFuture<Gauges>> reads = new HashMap<>();
    private final Map<String, MultiGauge> families = new HashMap<>();

    @Inject
    MetricsPage(PrometheusMeterRegistry registry, @All List<GaugeSource> sources) {
        this(registry, sources, Duration.ofSeconds(3));
    }

    MetricsPage(PrometheusMeterRegistry registry, List<GaugeSource> sources, Duration patience) {
        this.registry = registry;
        this.sources = sources;
        this.patience = patience;
    }

    /** In the Prometheus text format. Blocks. */
    public synchronized String text() {
        long deadline = System.nanoTime() + patience.toNanos();
        for (GaugeSource source : sources) {
            reads.compute(source.name(), (_, last) -> last == null || last.isDone() ? start(source) : last);
        }
        Gauges all = new Gauges();
        reads.forEach((source, read) -> {
            Optional<Gauges> gauges = await(source, read, deadline);
            gauges.ifPresent(own -> all.readings().addAll(own.readings()));
            all.add(
                    "penstock_metrics_source_up",
                    "Whether these gauges could be read.",
                    gauges.isPresent() ? 1 : 0,
                    "source",
                    source);
        });
        publish(all);
        return registry.scrape();
    }

    private static CompletableFuture<Gauges> start(GaugeSource source) {
        return CompletableFuture.supplyAsync(
                () -> {
                    Gauges gauges = new Gauges();
                    source.read(gauges);
                    return gauges;
                },
                Thread.ofVirtual().name("gauges-" + source.name())::start);
    }

    private static Optional<Gauges> await(String source, CompletableFuture<Gauges> read, long deadline) {
        try {
            return Optional.of(read.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
        } catch (ExecutionException | TimeoutException failed) {
            LOG.warnf("the gauges of %s were not read: %s", source, failed.toString());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return Optional.empty();
    }

    /** Replaces the gauges of the last scrape, so that none keeps an old value. */
    private void publish(Gauges gauges) {
        Map<String, List<MultiGauge.Row<?>>> rows = new HashMap<>();
        for (Gauges.Reading reading : gauges.readings()) {
            families.computeIfAbsent(
                    reading.name(),
                    name -> MultiGauge.builder(name).description(reading.help()).register(registry));
            rows.computeIfAbsent(reading.name(), _ -> new ArrayList<>())
                    .add(MultiGauge.Row.of(reading.labels(), reading.value()));
        }
        families.forEach((name, family) -> family.register(rows.getOrDefault(name, List.of()), true));
    }
}
