package io.penstock.controlplane.activity.sample;

import java.util.Comparator;
import java.util.Locale;
import java.util.Set;

/**
 * The rule that ranks findings, lists and the map, worst first: by state, then loss before delay, then by the number of
 * messages affected.
 *
 * @param losing whether messages are being dropped or refused
 * @param advice whether the advisor does not warn of it yet, so that it ranks below warnings
 */
public record Harm(Health.State state, boolean losing, boolean advice, long messages) implements Comparable<Harm> {
    public static final Harm NONE = new Harm(Health.State.STEADY, false, false, 0);

    /** The health reasons and finding kinds whose faults drop or refuse messages. */
    private static final Set<String> LOSING = Set.of(
            "no_quorum",
            "full",
            "stream_unavailable",
            "stream_full",
            "dropping_unread",
            "refused_publishes",
            "storage_full",
            "memory_full",
            "mqtt_messages_dropped",
            "mqtt_publishes_refused");

    private static final Comparator<Harm> WORST_FIRST = Comparator.comparing(Harm::state)
            .thenComparing(Harm::losing, Comparator.reverseOrder())
            .thenComparing(Harm::advice)
            .thenComparing(Harm::messages, Comparator.reverseOrder());

    public static Harm of(Health health, long messages) {
        return new Harm(
                health.state(),
                health.state() == Health.State.FAULT && LOSING.contains(health.reason()),
                false,
                messages);
    }

    public Harm asAdvice() {
        return new Harm(state, losing, state == Health.State.WATCH, messages);
    }

    @Override
    public int compareTo(Harm other) {
        return WORST_FIRST.compare(this, other);
    }

    /** Text that sorts in the same order, for a page cursor. */
    public String position() {
        int rank = switch (state) {
            case FAULT -> losing ? 0 : 1;
            case WATCH -> advice ? 3 : 2;
            case HELD -> 4;
            case STEADY -> 5;
        };
        return String.format(Locale.ROOT, "%d%019d", rank, Long.MAX_VALUE - messages);
    }
}
