package io.penstock.controlplane.monitoring.advisor;

import com.fasterxml.jackson.databind.node.MissingNode;
import io.penstock.controlplane.activity.sample.Traffic;
import io.penstock.controlplane.monitoring.advisor.Finding.Evidence;
import io.penstock.controlplane.monitoring.advisor.Finding.Severity;
import java.util.List;

/** The findings on an account's connections and core messages. Pure. */
final class TrafficRules {
    private static final Trends.Counter UNROUTED = new Trends.Counter("unrouted", Target.account(), "");
    private static final Trends.Counter SLOW = new Trends.Counter("slow_consumers", Target.account(), "");

    private TrafficRules() {}

    static void check(Facts facts, Thresholds thresholds, Trends trends, Verdicts verdicts) {
        Traffic traffic = facts.sample().traffic().filter(Traffic::complete).orElse(null);
        if (traffic == null) {
            List.of(UNROUTED, SLOW).forEach(trends::keep);
            List.of(FindingKind.UNROUTED_MESSAGES, FindingKind.SLOW_CONSUMERS, FindingKind.CONNECTIONS_FULL)
                    .forEach(verdicts::undecided);
            return;
        }
        String window = Figures.span(thresholds.window());
        // A node's restart lowers the sums, which Trends counts as no growth.
        long unrouted = trends.observe(
                UNROUTED, MissingNode.getInstance(), traffic.sum().unrouted());
        long slow =
                trends.observe(SLOW, MissingNode.getInstance(), traffic.sum().slowConsumers());
        if (unrouted > 0) {
            verdicts.found(new Finding(
                    FindingKind.UNROUTED_MESSAGES,
                    Severity.INFO,
                    Target.account(),
                    "Messages reached nobody",
                    "In the last %s, %s had no subscriber and no stream."
                            .formatted(window, Figures.count(unrouted, "message")),
                    List.of(Evidence.affectedMessages("Unrouted in " + window, unrouted)),
                    "If they must survive a subscriber's restart, store their subjects in a stream.",
                    List.of(),
                    ""));
        }
        if (slow > 0) {
            verdicts.found(new Finding(
                    FindingKind.SLOW_CONSUMERS,
                    Severity.WARNING,
                    Target.account(),
                    "Slow clients were disconnected",
                    "In the last %s the broker closed %s that read too slowly. The core messages that waited for them are lost."
                            .formatted(window, Figures.count(slow, "connection")),
                    List.of(Evidence.count("Closed in " + window, slow)),
                    "The Connections page lists the closed ones. Share their load in a queue group, or use a pull consumer.",
                    List.of(),
                    ""));
        }
        LimitRules.nearLimit(
                        FindingKind.CONNECTIONS_FULL,
                        "Connections",
                        traffic.connections(),
                        facts.connectionLimit(),
                        "Raise the account's limit under Settings. A rolling deploy needs room for old and new workers at once.")
                .ifPresent(verdicts::found);
    }
}
