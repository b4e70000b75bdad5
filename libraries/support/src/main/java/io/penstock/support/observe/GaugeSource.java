package io.penstock.support.observe;

/** A bean whose gauges are read together at each scrape, on a thread that may block. */
public interface GaugeSource {
    /** The value of the label {@code source} in {@code penstock_metrics_source_up}. */
    String name();

    /** If this throws or takes too long, the scrape has none of the source's gauges. */
    void read(Gauges gauges);
}
