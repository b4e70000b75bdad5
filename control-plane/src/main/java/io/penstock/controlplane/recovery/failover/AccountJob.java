package io.penstock.controlplane.recovery.failover;

import io.penstock.controlplane.streams.stream.StreamKind;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * What an operation on a whole account was asked to do in its latest call. Pure.
 *
 * @param region null for a return
 * @param planned null to plan the switch of each stream whose origin answers
 * @param republish null to publish only the side streams of buckets
 * @param receivers by stream, those that it passes messages to and that move before it
 */
record AccountJob(
        Action action,
        String region,
        Boolean planned,
        Boolean republish,
        long calledAtMillis,
        Map<String, List<String>> receivers) {
    enum Action {
        MIRROR,
        SWITCH,
        RETURN;

        String kind() {
            return "account." + name().toLowerCase(Locale.ROOT);
        }
    }

    static String target(String account) {
        return "/v1/accounts/" + account + "/failover";
    }

    AccountJob with(String inRegion, Instant calledAt, Map<String, List<String>> order) {
        return new AccountJob(action, inRegion, planned, republish, calledAt.toEpochMilli(), order);
    }

    /** Whether no stream may switch without its origin. */
    boolean mustPlan() {
        return Boolean.TRUE.equals(planned);
    }

    boolean republishesAll() {
        return Boolean.TRUE.equals(republish);
    }

    /** A bucket gets only what it has not changed since, so publishing that needs no decision. */
    boolean republishes(String stream) {
        return republish == null ? StreamKind.of(stream) != StreamKind.STREAM : republish;
    }

    Instant calledAt() {
        return Instant.ofEpochMilli(calledAtMillis);
    }

    /** Whether it ends a running operation of another action. Mirrors go on copying by themselves, and a disaster cannot wait. */
    boolean replaces(Action running) {
        return running == Action.MIRROR || (action == Action.SWITCH && !mustPlan());
    }

    /** Whether the stream must wait for one of these. In a cycle every stream would, so the caller breaks it. */
    boolean waitsFor(String stream, Set<String> moving) {
        return receivers.getOrDefault(stream, List.of()).stream().anyMatch(moving::contains);
    }

    String encode() {
        return StoredRequests.write(this);
    }

    static AccountJob decode(String text) {
        return StoredRequests.read(text, AccountJob.class);
    }
}
