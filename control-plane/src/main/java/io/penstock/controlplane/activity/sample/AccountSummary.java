package io.penstock.controlplane.activity.sample;

/**
 * The figures of an account as a whole. Rates are per second, and unknown figures are null.
 *
 * @param traffic the nodes' counters, from which the next rates are computed
 * @param totals the traffic that all samples so far have seen; it only grows
 * @param storageBytes as the account's limit counts them
 */
public record AccountSummary(
        Traffic traffic, Traffic.Counts totals, TrafficRates rates, Long storageBytes, Long memoryBytes) {

    public record TrafficRates(double messagesIn, double bytesIn, double messagesOut, double bytesOut) {
        static TrafficRates of(Traffic.Counts grown, double seconds) {
            return new TrafficRates(
                    grown.messagesIn() / seconds,
                    grown.bytesIn() / seconds,
                    grown.messagesOut() / seconds,
                    grown.bytesOut() / seconds);
        }
    }

    public Long connections() {
        return traffic == null ? null : traffic.connections();
    }
}
