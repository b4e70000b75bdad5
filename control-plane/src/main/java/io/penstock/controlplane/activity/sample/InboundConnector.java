package io.penstock.controlplane.activity.sample;

import io.penstock.connectorapi.ConnectorNames;

/**
 * The figures of an inbound connector in a {@link Snapshot}. Unknown ones are null.
 *
 * @param rate messages copied per second
 */
public record InboundConnector(String id, String stream, long copied, Long lag, Double rate) {
    /** It has no consumer, so its history takes the name that one would have. */
    public SeriesKey key() {
        return new SeriesKey(stream, ConnectorNames.consumer(id));
    }

    /** Adds the rate, unless the connector was reset meanwhile. */
    public InboundConnector since(InboundConnector earlier, double seconds) {
        return copied < earlier.copied || seconds <= 0
                ? this
                : new InboundConnector(id, stream, copied, lag, (copied - earlier.copied) / seconds);
    }
}
