package io.penstock.jetstream.region;

import io.penstock.jetstream.account.RemoteStream;
import io.penstock.jetstream.account.RemoteStreams;
import io.penstock.jetstream.api.catalog.StreamPage;
import io.penstock.jetstream.api.request.Trash;
import io.penstock.jetstream.config.Promotion;
import io.penstock.jetstream.loop.Slices;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** Collects an account's streams of all regions that match a subject, in slices. Owned by the control loop. */
final class MergedStreams {
    /** @param offset its place in its own region's list */
    record Entry(String region, String name, Promotion promotion, int offset) {
        String firstName() {
            return promotion.formerNames().isEmpty()
                    ? name
                    : promotion.formerNames().getFirst();
        }
    }

    private final String own;
    private final Iterator<StreamConfig> local;
    private final Iterator<List<RemoteStream>> remote;

    /** Null for all streams. */
    private final String subject;

    private final boolean hidesDeleted;

    private final List<Entry> entries = new ArrayList<>();
    private final Map<String, Integer> counts = new HashMap<>();

    /** The most promotions in each line, among the entries. */
    private final Map<String, Integer> promotions = new HashMap<>();

    MergedStreams(
            String own, Iterator<StreamConfig> local, RemoteStreams remote, String subject, boolean hidesDeleted) {
        this.hidesDeleted = hidesDeleted;
        this.own = own;
        this.local = local;
        this.remote = remote.byName().iterator();
        this.subject = subject == null || subject.isEmpty() ? null : Subjects.fromUtf8(subject);
    }

    /** Collects a slice. At the end it runs {@code done} and answers false. */
    boolean step(Runnable done) {
        return Slices.step(
                        local,
                        Slices.ITEMS,
                        config -> StreamPage.weight(config, subject),
                        config -> add(own, config),
                        () -> {})
                || Slices.step(
                        remote,
                        Slices.ITEMS,
                        named -> named.stream()
                                .mapToInt(one -> StreamPage.weight(one.config(), subject))
                                .sum(),
                        named -> named.forEach(one -> add(one.region(), one.config())),
                        done);
    }

    private void add(String region, StreamConfig config) {
        if (StreamPage.lists(config, subject)) {
            Promotion promotion = Promotion.of(config);
            int offset = counts.merge(region, 1, Integer::sum) - 1;
            if (!hidesDeleted || !Trash.holds(config)) {
                entries.add(new Entry(region, config.name(), promotion, offset));
            }
            if (promotion.count() > 0) {
                promotions.merge(promotion.root(), promotion.count(), Math::max);
            }
        }
    }

    /** By name and region. Clients look up the stream of a subject, so a superseded one does not match. */
    List<Entry> sorted() {
        if (subject != null) {
            entries.removeIf(entry -> entry.promotion.count() < promotions.getOrDefault(entry.promotion.root(), 0));
        }
        entries.sort(Comparator.comparing(Entry::name).thenComparing(Entry::region));
        return entries;
    }
}
