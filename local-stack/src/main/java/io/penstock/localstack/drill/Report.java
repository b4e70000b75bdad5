package io.penstock.localstack.drill;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The result of a drill.
 *
 * @param lost the acknowledged messages that were never consumed, or are not stored at the acknowledged sequence
 */
record Report(
        int sent,
        int acknowledged,
        List<Integer> lost,
        int storedTwice,
        int redelivered,
        int sentWithoutQuorum,
        int acknowledgedWithoutQuorum,
        Effect zoneLost,
        Effect zonePaused,
        Effect noQuorum) {
    /** What the client saw of a fault: failed publishes, and the longest times without an acknowledgement and a delivery. */
    record Effect(int errors, Duration publishing, Duration consuming) {
        String text() {
            return String.format(
                    Locale.ROOT,
                    "%,d failed publishes; longest wait %.2f s publishing, %.2f s consuming",
                    errors,
                    publishing.toMillis() / 1e3,
                    consuming.toMillis() / 1e3);
        }
    }

    int exitCode() {
        return failures().isEmpty() ? 0 : 1;
    }

    String text() {
        return String.format(
                Locale.ROOT,
                """
                Acknowledged      %,d of %,d
                  without quorum  %,d of %,d
                Lost              %,d
                Repeated          %,d stored twice, %,d redelivered
                Zone lost         %s
                Zone paused       %s
                No quorum         %s

                %s
                """,
                acknowledged,
                sent,
                acknowledgedWithoutQuorum,
                sentWithoutQuorum,
                lost.size(),
                storedTwice,
                redelivered,
                zoneLost.text(),
                zonePaused.text(),
                noQuorum.text(),
                failures().isEmpty()
                        ? "Passed: every acknowledged message was stored once and consumed."
                        : "FAILED: " + String.join("; ", failures()) + ".");
    }

    /** A redelivery is no failure, because consumers get each message at least once. */
    private List<String> failures() {
        List<String> failures = new ArrayList<>();
        if (!lost.isEmpty()) {
            failures.add("acknowledged messages were lost, starting with number " + lost.getFirst());
        }
        if (storedTwice > 0) {
            failures.add("messages were stored twice");
        }
        if (acknowledgedWithoutQuorum > 0) {
            failures.add("messages were acknowledged without quorum");
        }
        if (sentWithoutQuorum == 0) {
            failures.add("nothing was published without quorum");
        }
        if (acknowledged < sent) {
            failures.add("some messages were never acknowledged");
        }
        return failures;
    }
}
