package io.penstock.controlplane.activity.sample;

import java.time.Instant;
import java.util.List;

/**
 * An account's connections and traffic on the nodes that answered, without the control plane's own.
 *
 * @param complete false when a node that has the account did not answer
 */
public record Traffic(List<Node> nodes, boolean complete) {
    /**
     * One node's figures.
     *
     * @param id new at each start of the node
     * @param since when its counters were zero
     */
    public record Node(String id, Instant since, long connections, long leafLinks, Counts counts) {}

    /** "In" is what clients and leaf links published. */
    public record Counts(
            long messagesIn, long bytesIn, long messagesOut, long bytesOut, long unrouted, long slowConsumers) {
        public static final Counts ZERO = new Counts(0, 0, 0, 0, 0, 0);

        Counts plus(Counts other) {
            return new Counts(
                    messagesIn + other.messagesIn,
                    bytesIn + other.bytesIn,
                    messagesOut + other.messagesOut,
                    bytesOut + other.bytesOut,
                    unrouted + other.unrouted,
                    slowConsumers + other.slowConsumers);
        }

        Counts minus(Counts other) {
            return plus(new Counts(
                    -other.messagesIn,
                    -other.bytesIn,
                    -other.messagesOut,
                    -other.bytesOut,
                    -other.unrouted,
                    -other.slowConsumers));
        }

        boolean anyNegative() {
            return messagesIn < 0 || bytesIn < 0 || messagesOut < 0 || bytesOut < 0;
        }
    }

    public long connections() {
        return nodes.stream().mapToLong(Node::connections).sum();
    }

    public Counts sum() {
        return nodes.stream().map(Node::counts).reduce(Counts.ZERO, Counts::plus);
    }

    public long leafLinks() {
        return nodes.stream().mapToLong(Node::leafLinks).sum();
    }

    /** The traffic since an earlier reading. It is unknown (null) when a node has gone, come back or been reset. */
    Counts since(Traffic earlier, Instant earlierTime) {
        if (!earlier.nodes.stream().allMatch(node -> find(node) != null)) {
            return null;
        }
        Counts sum = Counts.ZERO;
        for (Node node : nodes) {
            Node before = earlier.find(node);
            if (before == null && node.since.isBefore(earlierTime) && !node.counts.equals(Counts.ZERO)) {
                return null;
            }
            Counts grown = before == null ? node.counts : node.counts.minus(before.counts);
            if (grown.anyNegative()) {
                return null;
            }
            sum = sum.plus(grown);
        }
        return sum;
    }

    private Node find(Node other) {
        return nodes.stream()
                .filter(node -> node.id.equals(other.id) && node.since.equals(other.since))
                .findFirst()
                .orElse(null);
    }
}
