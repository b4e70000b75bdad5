package io.penstock.support.observe;

import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;

/** What one source reports in one scrape. */
public final class Gauges {
    record Reading(String name, String help, Tags labels, double value) {}

    private final List<Reading> readings = new ArrayList<>();

    Gauges() {}

    /** {@code labels} are names and values in turn. No value may come from a tenant. */
    public void add(String name, String help, Number value, String... labels) {
        readings.add(new Reading(name, help, Tags.of(labels), value.doubleValue()));
    }

    /** A queue of background work. {@code delaySeconds} is how long its most overdue item has waited. */
    public void queue(String queue, Number items, Number failing, Number delaySeconds) {
        add("penstock_queue_items", "Items that wait or are being worked on.", items, "queue", queue);
        add("penstock_queue_failing_items", "Items that are tried again after a failure.", failing, "queue", queue);
        add("penstock_queue_delay_seconds", "How long the most overdue item has waited.", delaySeconds, "queue", queue);
    }

    List<Reading> readings() {
        return readings;
    }
}
