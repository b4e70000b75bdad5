package io.penstock.server.metrics;

import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.expositionformats.OpenMetricsTextFormatWriter;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the samples of one scrape and writes them as OpenMetrics text. The library is first loaded here, so a start
 * does not pay for it. Labels are given as name, value, name, value; of two samples with equal labels the later counts.
 */
public final class Scrape {
    public static final String CONTENT_TYPE = OpenMetricsTextFormatWriter.CONTENT_TYPE;

    private record Family(String name, String help, boolean counter) {}

    private final Map<Family, Map<Labels, Double>> families = new LinkedHashMap<>();
    private final List<MetricSnapshot> others = new ArrayList<>();

    public void gauge(String name, String help, long value, String... labels) {
        add(new Family(name, help, false), (double) value, labels);
    }

    /** @param name without {@code _total} */
    public void counter(String name, String help, long value, String... labels) {
        add(new Family(name, help, true), (double) Math.max(value, 0), labels);
    }

    /** A counter of seconds. */
    public void seconds(String name, String help, long nanos, String... labels) {
        add(new Family(name, help, true), nanos / 1e9, labels);
    }

    /** A gauge of seconds. */
    public void duration(String name, String help, long nanos, String... labels) {
        add(new Family(name, help, false), nanos / 1e9, labels);
    }

    public void info(String name, String help, String... labels) {
        others.add(new InfoSnapshot(
                new MetricMetadata(name, help), List.of(new InfoDataPointSnapshot(Labels.of(labels)))));
    }

    void histogram(String name, String help, LatencyHistogram histogram) {
        HistogramDataPointSnapshot point = HistogramDataPointSnapshot.builder()
                .classicHistogramBuckets(
                        ClassicHistogramBuckets.of(LatencyHistogram.boundsSeconds(), histogram.counts()))
                .sum(histogram.sumSeconds())
                .build();
        others.add(new HistogramSnapshot(new MetricMetadata(name, help), List.of(point)));
    }

    private void add(Family family, double value, String[] labels) {
        families.computeIfAbsent(family, key -> new LinkedHashMap<>()).put(Labels.of(labels), value);
    }

    public String text() {
        List<MetricSnapshot> all = new ArrayList<>(others);
        families.forEach((family, samples) -> all.add(snapshot(family, samples)));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            new OpenMetricsTextFormatWriter(false, false)
                    .write(out, new MetricSnapshots(all), EscapingScheme.UNDERSCORE_ESCAPING);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        StringBuilder text = new StringBuilder(out.size());
        // Not String.lines(): a label may hold a carriage return.
        for (String line : out.toString(StandardCharsets.UTF_8).split("\n", 0)) {
            text.append(line.startsWith("#") ? line : withPlainInteger(line)).append('\n');
        }
        return text.toString();
    }

    private static MetricSnapshot snapshot(Family family, Map<Labels, Double> samples) {
        MetricMetadata metadata = new MetricMetadata(family.name(), family.help());
        if (family.counter()) {
            List<CounterDataPointSnapshot> points = new ArrayList<>();
            samples.forEach((labels, value) -> points.add(new CounterDataPointSnapshot(value, labels, null, 0)));
            return new CounterSnapshot(metadata, points);
        }
        List<GaugeDataPointSnapshot> points = new ArrayList<>();
        samples.forEach((labels, value) -> points.add(new GaugeDataPointSnapshot(value, labels, null)));
        return new GaugeSnapshot(metadata, points);
    }

    /** The library writes 12345678 as 1.2345678E7, which scripts that read earlier releases do not expect. */
    private static String withPlainInteger(String sample) {
        int start = sample.lastIndexOf(' ') + 1;
        double value = Double.parseDouble(sample.substring(start));
        return value == Math.rint(value) ? sample.substring(0, start) + (long) value : sample;
    }
}
