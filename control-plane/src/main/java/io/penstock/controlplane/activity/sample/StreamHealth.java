package io.penstock.controlplane.activity.sample;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.activity.sample.Health.State;
import io.penstock.controlplane.clients.broker.StreamInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The rules for a stream's health. Pure. */
public final class StreamHealth {
    /** From this fill on, a stream that refuses messages when it is full needs a look. */
    private static final int NEARLY_FULL_PERCENT = 80;

    private StreamHealth() {}

    /** What is wrong with the stream itself, worst first. */
    public static List<Health> problems(StreamSample stream) {
        if (stream.isSuperseded()) {
            return List.of();
        }
        List<Health> found = new ArrayList<>();
        replicas(stream.info()).ifPresent(found::add);
        fill(stream.info()).ifPresent(found::add);
        if (!stream.info().isSealed()) {
            origins(stream.status()).ifPresent(found::add);
        }
        if (!stream.info().json().path("conflicts").isEmpty()) {
            found.add(new Health(State.FAULT, "conflict", "Its name or subjects are also in another region"));
        }
        found.sort(Comparator.comparing(Health::state));
        return List.copyOf(found);
    }

    /** The worst of its own problems and those of its consumers. */
    static Health of(StreamSample stream, List<Health> problems, List<Health> consumers) {
        if (stream.isSuperseded()) {
            return new Health(State.HELD, "superseded", "Replaced by its promoted mirror");
        }
        Health untroubled = stream.info().isSealed() ? new Health(State.HELD, "sealed", "Sealed") : Health.STEADY;
        return withConsumers(problems.isEmpty() ? untroubled : problems.getFirst(), consumers);
    }

    /** The stream's own health, unless that of a consumer is worse. */
    public static Health withConsumers(Health own, List<Health> consumers) {
        List<State> troubled = consumers.stream()
                .map(Health::state)
                .filter(State::needsLook)
                .sorted()
                .toList();
        if (troubled.isEmpty() || own.state().compareTo(troubled.getFirst()) <= 0) {
            return own;
        }
        String who = troubled.size() == 1 ? "A consumer needs" : Health.count(troubled.size()) + " consumers need";
        return new Health(troubled.getFirst(), "consumers", who + " a look");
    }

    /** The health of a row without that of its consumers. */
    public static Health own(StreamSummary row) {
        return "consumers".equals(row.health().reason())
                ? row.problems().stream().findFirst().orElse(Health.STEADY)
                : row.health();
    }

    /** A replica that lags counts for the majority, but is no spare. */
    private static Optional<Health> replicas(StreamInfo info) {
        List<JsonNode> peers = info.cluster().path("replicas").valueStream().toList();
        Health lost = new Health(State.FAULT, "no_quorum", "No quorum: writing is refused");
        if (!info.hasLeader()) {
            return peers.isEmpty() && info.hasState() ? Optional.empty() : Optional.of(lost);
        }
        int serving = info.cluster().at("/desired/origin/replicas").asInt(info.replicas());
        int size = Math.max(serving, peers.size() + 1);
        int majority = size / 2 + 1;
        List<JsonNode> online =
                peers.stream().filter(peer -> !peer.path("offline").asBoolean()).toList();
        if (online.size() + 1 < majority) {
            return Optional.of(lost);
        }
        long current =
                online.stream().filter(peer -> peer.path("current").asBoolean()).count() + 1;
        return size > 1 && current <= majority
                ? Optional.of(new Health(State.WATCH, "no_spare_replica", "One more failure stops writes"))
                : Optional.empty();
    }

    private static Optional<Health> fill(StreamInfo info) {
        double percent = Math.max(percent(info, "bytes", "max_bytes"), percent(info, "messages", "max_msgs"));
        if (!info.discardsNew() || info.isSealed() || percent < NEARLY_FULL_PERCENT) {
            return Optional.empty();
        }
        return Optional.of(
                percent >= 100
                        ? new Health(State.FAULT, "full", "Full: publishing is refused")
                        : new Health(
                                State.WATCH,
                                "nearly_full",
                                (int) percent + "% full: new messages are refused at 100%"));
    }

    private static double percent(StreamInfo info, String used, String limit) {
        long most = info.config().path(limit).asLong();
        return most > 0 ? 100.0 * info.state().path(used).asLong() / most : 0;
    }

    private static Optional<Health> origins(JsonNode status) {
        if (isStalled(status.path("mirror"))) {
            return Optional.of(new Health(State.FAULT, "origin_stalled", "Mirror is stalled"));
        }
        long stalled = status.path("sources")
                .valueStream()
                .filter(StreamHealth::isStalled)
                .count();
        String message = stalled == 1 ? "A source is stalled" : Health.count(stalled) + " sources are stalled";
        return stalled == 0 ? Optional.empty() : Optional.of(new Health(State.FAULT, "origin_stalled", message));
    }

    private static boolean isStalled(JsonNode origin) {
        return "stalled".equals(origin.path("state").asText());
    }
}
