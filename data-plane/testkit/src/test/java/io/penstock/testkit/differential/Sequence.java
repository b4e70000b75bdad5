package io.penstock.testkit.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Plays the steps of one seed against both servers, in an account that is emptied first.
 *
 * <p>Both servers deliver messages and count pending ones after they have answered. So after each step the replies and
 * the state of the stream and its consumers are read again until they agree, and only then does the next step begin. No
 * step sets a timer that could fire during a sequence.
 */
final class Sequence {
    private static final int STEPS = 40;
    private static final Duration ANSWER = Duration.ofMinutes(1);
    private static final long PAUSE_NANOS = 2_000_000;

    private final Client reference;
    private final Client ours;
    private final Duration patience;
    private final StringBuilder transcript = new StringBuilder();
    private final KnownDifferences known = new KnownDifferences();
    private JsonNode stream = MissingNode.getInstance();
    private JsonNode consumers = MissingNode.getInstance();

    private Sequence(Client reference, Client ours, Duration patience) {
        this.reference = reference;
        this.ours = ours;
        this.patience = patience;
    }

    /**
     * The seed, the steps and the first difference; empty when there is none.
     *
     * @param patience how long the servers may take to agree after a step
     */
    static Optional<String> play(long seed, int referencePort, int ourPort, String user, Duration patience) {
        try (Client reference = new Client(referencePort, user, ANSWER);
                Client ours = new Client(ourPort, user, ANSWER)) {
            Sequence sequence = new Sequence(reference, ours, patience);
            List<String> differences = sequence.play(new Steps(new Dice(seed)));
            return differences.isEmpty()
                    ? Optional.empty()
                    : Optional.of("seed " + seed + "\n" + sequence.transcript + "  differs: "
                            + String.join("\n  differs: ", differences) + "\n");
        }
    }

    private List<String> play(Steps steps) {
        for (int number = 1; number <= STEPS; number++) {
            Step step = next(steps);
            transcript
                    .append("  ")
                    .append(number)
                    .append(' ')
                    .append(describe(step))
                    .append('\n');
            try {
                reference.play(step);
                ours.play(step);
                List<String> differences = settle();
                if (!differences.isEmpty()) {
                    return differences;
                }
            } catch (IllegalStateException e) {
                return List.of(e.getMessage());
            }
        }
        return List.of();
    }

    private Step next(Steps steps) {
        while (true) {
            Step step = steps.next(stream, consumers, reference.deliveries());
            if (!known.meets(step, stream, consumers) && !updatesMissingCopy(step)) {
                return step;
            }
        }
    }

    /** Such a request often has two faults, and the servers name different ones. */
    private boolean updatesMissingCopy(Step step) {
        return step instanceof Step.Request request
                && request.subject().endsWith(".UPDATE.T")
                && Replies.json(reference.ask("$JS.API.STREAM.INFO.T", "")).has("error");
    }

    private List<String> settle() {
        long deadline = System.nanoTime() + patience.toNanos();
        while (true) {
            List<String> actual = observe(ours);
            List<String> expected = observe(reference);
            List<String> differences = Replies.differences(expected, actual, known.comparesPositions(actual));
            if (differences.isEmpty()) {
                stream = Replies.json(expected.get(0));
                consumers = Replies.json(expected.get(1)).path("consumers");
                expected.stream().skip(2).forEach(this::note);
                reference.agreed();
                ours.agreed();
                return differences;
            }
            if (System.nanoTime() > deadline) {
                return differences;
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private static List<String> observe(Client client) {
        List<String> seen = new ArrayList<>();
        seen.add(client.ask("$JS.API.STREAM.INFO.S", "{\"deleted_details\":true,\"subjects_filter\":\">\"}"));
        seen.add(client.ask("$JS.API.CONSUMER.LIST.S", ""));
        seen.addAll(client.received());
        return seen;
    }

    private void note(String reply) {
        String text = Replies.normalise(reply, true);
        transcript
                .append("      ")
                .append(text, 0, Math.min(text.length(), 150))
                .append('\n');
    }

    private String describe(Step step) {
        String text = switch (step) {
            case Step.Request(String subject, String headers, String body) -> subject + " " + headers + body;
            case Step.Pull(String consumer, String headers, String body) -> "pull " + consumer + " " + headers + body;
            case Step.Ack(int delivery, String body) -> reference.deliveries().get(delivery) + " " + body;
        };
        return text.replace("\r", "\\r").replace("\n", "\\n").replace("\t", "\\t");
    }
}
