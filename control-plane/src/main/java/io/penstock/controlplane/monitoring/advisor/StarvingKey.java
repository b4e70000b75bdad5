package io.penstock.controlplane.monitoring.advisor;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.activity.sample.BusyKey;
import io.penstock.controlplane.activity.sample.ConsumerSample;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.monitoring.advisor.Finding.Evidence;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** A key that takes so much of its consumer that other keys get no turn, as one sample shows it. Pure. */
record StarvingKey(BusyKey key, String summary, String advice) {
    private static final int LONGEST_NAME = 64;

    /** Such characters could reorder or break the text around a key, and PostgreSQL stores no NUL. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Z}]");

    /** Behind shorter jobs, a turn comes soon even while one key has every worker. */
    private static final Duration SLOW_JOB = Duration.ofSeconds(1);

    static Optional<StarvingKey> of(ConsumerSample consumer) {
        List<BusyKey> keys = BusyKey.of(consumer);
        if (keys.isEmpty()) {
            return Optional.empty();
        }
        return switch (consumer.status().path("stall_reason").asText()) {
            case "keys_blocked" -> fillingTheBound(keys);
            case "ack_window_full" -> fillingTheWindow(keys, consumer.info());
            case "", "nobody_pulling" -> holdingTheWorkers(keys, consumer);
            default -> Optional.empty();
        };
    }

    private static Optional<StarvingKey> fillingTheBound(List<BusyKey> keys) {
        BusyKey key = keys.getFirst();
        if (key.waiting() <= keys.stream().skip(1).mapToLong(BusyKey::waiting).sum()) {
            return Optional.empty();
        }
        return Optional.of(new StarvingKey(
                key,
                "%s has %s waiting, and the consumer can look no further. Later messages of other keys wait behind them."
                        .formatted(named(key), Figures.count(key.waiting(), "message")),
                key.running() == 0 && key.retrying() > 0
                        ? "The key waits for its retries. Mend what makes its messages fail, or purge its subjects."
                        : "Raise key_limit, if the key's messages may run in any order, so that they go sooner. "
                                + "Send such an import in parts, or to a queue of its own."));
    }

    /** Retries wait outside the window, although they count as unacknowledged. */
    private static Optional<StarvingKey> fillingTheWindow(List<BusyKey> keys, ConsumerInfo info) {
        long window = info.isWindowFull() ? info.maxAckPending() : info.numAckPending();
        return keys.stream()
                .max(Comparator.comparingLong(BusyKey::running))
                .filter(key -> isMost(key.running(), window))
                .map(
                        key -> new StarvingKey(
                                key,
                                "%s has %s of the %s messages that fill the ack window. Other keys can start none."
                                        .formatted(named(key), Figures.count(key.running()), Figures.count(window)),
                                "Lower key_limit, or raise max_ack_pending, until one key can take only a small part of the window."));
    }

    private static Optional<StarvingKey> holdingTheWorkers(List<BusyKey> keys, ConsumerSample consumer) {
        ConsumerInfo info = consumer.info();
        JsonNode latency = consumer.status().path("ack_latency");
        boolean quick =
                latency.path("count").asLong() > 0 && latency.path("p99").asLong() < SLOW_JOB.toNanos();
        if (info.isPush() || info.numWaiting() > 0 || quick) {
            return Optional.empty();
        }
        long running = info.numAckPending()
                - keys.stream().mapToLong(BusyKey::retrying).sum();
        return keys.stream()
                .max(Comparator.comparingLong(BusyKey::running))
                .filter(key -> isMost(key.running(), running) && info.numPending() - key.waiting() >= running)
                .map(key -> new StarvingKey(
                        key,
                        "%s has %s of the %s messages that are with workers, and no worker is free. %s more wait for a turn."
                                .formatted(
                                        named(key),
                                        Figures.count(key.running()),
                                        Figures.count(running),
                                        Figures.count(info.numPending() - key.waiting())),
                        "Lower key_limit to %s or less, or start more workers.".formatted(Figures.count(running / 2))));
    }

    /** A key with one message could not take less. */
    private static boolean isMost(long part, long all) {
        return part > 1 && part <= all && 2 * part > all;
    }

    private static String named(BusyKey key) {
        if (key.name().isEmpty()) {
            return "The key of subjects without the key token";
        }
        int[] shown = key.name().codePoints().limit(LONGEST_NAME).toArray();
        String text = new String(shown, 0, shown.length);
        return "The key “" + UNPRINTABLE.matcher(text).replaceAll("\uFFFD")
                + (text.length() < key.name().length() ? "…”" : "”");
    }

    List<Evidence> evidence() {
        return List.of(
                Evidence.count("Waiting in the key", key.waiting()),
                Evidence.count("Running in the key", key.running()),
                Evidence.count("Retrying in the key", key.retrying()));
    }
}
