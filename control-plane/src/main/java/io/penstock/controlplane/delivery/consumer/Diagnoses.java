package io.penstock.controlplane.delivery.consumer;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.activity.sample.ConsumerHealth;
import io.penstock.controlplane.activity.sample.ConsumerSample;
import io.penstock.controlplane.activity.sample.SampleReader;
import io.penstock.controlplane.activity.sample.Snapshots;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.StatusViews;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Adds status, lag and health to consumers in the API's form. */
@ApplicationScoped
class Diagnoses {
    private final SampleReader reader;
    private final ObjectMapper json;
    private final Clock clock;

    Diagnoses(SampleReader reader, ObjectMapper json, Clock clock) {
        this.reader = reader;
        this.json = json;
        this.clock = clock;
    }

    /** The rows are of one stream, and {@code infos} has the broker's info of each. */
    void addTo(String account, List<ObjectNode> rows, List<ConsumerInfo> infos) {
        Map<String, ObjectNode> byName =
                rows.stream().collect(Collectors.toMap(row -> row.path("name").asText(), row -> row, (one, _) -> one));
        List<ConsumerInfo> shown =
                infos.stream().filter(info -> byName.containsKey(info.name())).toList();
        for (ConsumerSample consumer : reader.consumers(account, shown)) {
            ObjectNode row = byName.get(consumer.name());
            row.set("status", consumer.status().isMissingNode() ? null : StatusViews.consumer(consumer.status()));
            row.put("lag_messages", Long.toString(consumer.lagMessages()));
            row.put("lag_seconds", consumer.lag().map(Snapshots::seconds).orElse(null));
            row.set("health", json.valueToTree(ConsumerHealth.of(consumer, clock.instant())));
        }
    }
}
