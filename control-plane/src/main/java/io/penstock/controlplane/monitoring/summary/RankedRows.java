package io.penstock.controlplane.monitoring.summary;

import io.penstock.controlplane.activity.sample.ConsumerSummary;
import io.penstock.controlplane.activity.sample.Harm;
import io.penstock.controlplane.activity.sample.Health;
import io.penstock.controlplane.activity.sample.SeriesKey;
import io.penstock.controlplane.activity.sample.Snapshot;
import io.penstock.controlplane.activity.sample.StreamHealth;
import io.penstock.controlplane.activity.sample.StreamSummary;
import io.penstock.controlplane.monitoring.advisor.Target;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rows of a snapshot, with findings in their health and the harm of each. Pure. */
final class RankedRows {
    private final List<StreamSummary> streams = new ArrayList<>();
    private final List<ConsumerSummary> consumers = new ArrayList<>();
    private final Map<String, Harm> streamHarm = new HashMap<>();
    private final Map<SeriesKey, Harm> consumerHarm = new HashMap<>();

    RankedRows(Snapshot snapshot, OpenFindings findings) {
        for (ConsumerSummary row : snapshot.consumers()) {
            OpenFindings.Verdict verdict = findings.of(row);
            consumers.add(row.with(verdict.health()));
            consumerHarm.put(row.key(), verdict.harm());
        }
        Map<String, List<ConsumerSummary>> troubled = consumers.stream()
                .filter(row -> row.health().state().needsLook())
                .collect(Collectors.groupingBy(ConsumerSummary::streamName));
        snapshot.streams().forEach(row -> add(row, findings, troubled.getOrDefault(row.name(), List.of())));
    }

    private void add(StreamSummary row, OpenFindings findings, List<ConsumerSummary> troubled) {
        OpenFindings.Verdict own = findings.of(StreamHealth.own(row), 0, Target.ofStream(row.name()));
        List<ConsumerSummary> counted = "superseded".equals(row.health().reason()) ? List.of() : troubled;
        List<Health> problems = Stream.concat(Stream.of(own.health()), row.problems().stream())
                .filter(problem -> problem.state().needsLook())
                .distinct()
                .toList();
        List<Health> ofConsumers = counted.stream().map(ConsumerSummary::health).toList();
        streams.add(row.with(StreamHealth.withConsumers(own.health(), ofConsumers), problems));
        streamHarm.put(
                row.name(),
                Stream.concat(Stream.of(own.harm()), counted.stream().map(this::ofConsumer))
                        .min(Comparator.naturalOrder())
                        .orElseThrow());
    }

    List<StreamSummary> streams() {
        return streams;
    }

    List<ConsumerSummary> consumers() {
        return consumers;
    }

    Harm ofStream(StreamSummary row) {
        return streamHarm.get(row.name());
    }

    Harm ofConsumer(ConsumerSummary row) {
        return consumerHarm.get(row.key());
    }
}
