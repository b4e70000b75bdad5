package io.penstock.controlplane.monitoring.relation;

import io.penstock.connectorapi.ConnectorNames;
import io.penstock.controlplane.activity.sample.ConsumerSummary;
import io.penstock.controlplane.activity.sample.Health;
import io.penstock.controlplane.activity.sample.InboundConnector;
import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.activity.sample.SampleBounds;
import io.penstock.controlplane.activity.sample.SampleReader;
import io.penstock.controlplane.activity.sample.SeriesKey;
import io.penstock.controlplane.activity.sample.Snapshot;
import io.penstock.controlplane.activity.sample.Snapshots;
import io.penstock.controlplane.activity.sample.StreamHealth;
import io.penstock.controlplane.activity.sample.StreamSummary;
import io.penstock.controlplane.delivery.connector.ConnectorBodies.Connector;
import io.penstock.controlplane.delivery.connector.ConnectorRows;
import io.penstock.controlplane.monitoring.advisor.AdvisorStates;
import io.penstock.controlplane.monitoring.history.Samples;
import io.penstock.controlplane.monitoring.relation.Relations.NodeKind;
import io.penstock.controlplane.monitoring.summary.OpenFindings;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.controlplane.provisioning.credential.DeviceSubjects;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reads an account's relations from the broker's lists and the database, with figures from the latest sample. Call it
 * outside any transaction.
 */
@ApplicationScoped
class RelationReader {
    static final int MAX_STREAMS = 2_048;
    static final int MAX_DEVICES = 2_000;

    /** Listing them takes at most one request each. */
    static final int MAX_CONSUMERS = 512;

    private static final SampleBounds WITH_CONSUMERS =
            new SampleBounds(MAX_STREAMS, MAX_CONSUMERS, 0, SampleBounds.QUICK.time());

    /** Asks for no consumers or statuses, which would take a request for each stream. */
    private static final SampleBounds LIST_ONLY = new SampleBounds(MAX_STREAMS, 0, 0, SampleBounds.QUICK.time());

    private static final Map<NodeKind, Permission> GUARDED = Map.of(
            NodeKind.CONSUMER, Permission.CONSUMERS_READ,
            NodeKind.CONNECTOR, Permission.CONNECTORS_READ,
            NodeKind.DEVICE, Permission.CREDENTIALS_READ);

    private static final String OF_STREAMS = " where account_id = ?1 and (cast(?2 as text) is null or stream = ?2)";

    private final AccountAccess access;
    private final SampleReader reader;
    private final Samples samples;
    private final ConnectorRows connectors;
    private final DeviceSubjects devices;
    private final AdvisorStates advisor;
    private final Sql sql;

    RelationReader(
            AccountAccess access,
            SampleReader reader,
            Samples samples,
            ConnectorRows connectors,
            DeviceSubjects devices,
            AdvisorStates advisor,
            Sql sql) {
        this.access = access;
        this.reader = reader;
        this.samples = samples;
        this.connectors = connectors;
        this.devices = devices;
        this.advisor = advisor;
        this.sql = sql;
    }

    /** Either filter may be null. */
    Relations read(String account, String stream, String device) {
        Scope scope = access.require(account);
        List<NodeKind> hidden = GUARDED.keySet().stream()
                .filter(kind -> !scope.rights().allows(GUARDED.get(kind), scope.projectId()))
                .sorted()
                .toList();
        samples.wake(scope.orgId(), account);
        Optional<Snapshot> stored = samples.latest(scope.orgId(), account);
        Sample listed = reader.streams(scope.orgId(), account, device == null ? WITH_CONSUMERS : LIST_ONLY);
        OpenFindings findings = access.require(account, (caller, _) -> new OpenFindings(advisor.open(caller, account)));

        Graph graph = new Graph(stream, findings);
        List<StreamSummary> summaries = Snapshots.between(listed, stored).streams();
        Map<String, Health> stalled = stalledCopies(stored);
        for (int i = 0; i < summaries.size(); i++) {
            StreamSummary one = summaries.get(i);
            graph.addStream(
                    listed.streams().get(i).info(), one, stalled.getOrDefault(one.name(), StreamHealth.own(one)));
        }
        if (!listed.streamsComplete()) {
            graph.markIncomplete(NodeKind.STREAM);
        }
        if (device == null) {
            CurrentConsumers current = new CurrentConsumers(stored);
            current.add(listed);
            if (stream != null && current.lacks(stream)) {
                current.add(reader.stream(account, stream, WITH_CONSUMERS));
            }
            Map<String, ConsumerSummary> consumers = durableConsumers(current, findings);
            if (!hidden.contains(NodeKind.CONNECTOR)) {
                addConnectors(graph, account, stored, consumers);
            }
            listed.streams().forEach(one -> graph.addOrigins(one.info()));
            listed.streams().forEach(one -> graph.addRepublishing(one.info()));
            addSchedules(graph, account, stream);
            addBindings(graph, account, stream);
            if (!hidden.contains(NodeKind.CONSUMER)) {
                consumers.values().forEach(graph::addConsumer);
                if (!current.complete()) {
                    graph.markIncomplete(NodeKind.CONSUMER);
                }
            }
        }
        if (!hidden.contains(NodeKind.DEVICE)) {
            addDevices(graph, account, device);
        }
        return graph.answer(
                stream == null && device == null, stored.map(Snapshot::time).orElse(null), hidden);
    }

    /** Only a stream's status tells that its mirror or source is stalled, so this comes from the sample. */
    private static Map<String, Health> stalledCopies(Optional<Snapshot> stored) {
        return stored.map(Snapshot::streams).orElse(List.of()).stream()
                .filter(stream -> "origin_stalled".equals(stream.health().reason()))
                .collect(Collectors.toMap(StreamSummary::name, StreamSummary::health));
    }

    /** Those in trouble come first, in case the bound on edges cuts the list. */
    private static Map<String, ConsumerSummary> durableConsumers(CurrentConsumers current, OpenFindings findings) {
        Map<String, ConsumerSummary> found = new LinkedHashMap<>();
        current.all()
                .filter(ConsumerSummary::durable)
                .sorted(Comparator.comparing((ConsumerSummary row) ->
                                findings.of(row).health().state())
                        .thenComparing(ConsumerSummary::streamName)
                        .thenComparing(ConsumerSummary::name))
                .forEach(consumer -> found.put(consumer.key().text(), consumer));
        return found;
    }

    /** A connector stands for its consumer, which is removed from {@code consumers}. */
    private void addConnectors(
            Graph graph, String account, Optional<Snapshot> stored, Map<String, ConsumerSummary> consumers) {
        for (ConnectorRows.OnStream one : access.require(account, (scope, _) -> connectors.onStreams(scope, account))) {
            Connector connector = one.connector();
            SeriesKey key = new SeriesKey(one.stream(), ConnectorNames.consumer(connector.id()));
            ConsumerSummary consumer = consumers.remove(key.text());
            Double rate = consumer != null
                    ? consumer.ackRate()
                    : stored.flatMap(all -> all.inboundConnector(connector.id()))
                            .map(InboundConnector::rate)
                            .orElse(null);
            graph.addConnector(one.stream(), connector, consumer, rate);
        }
    }

    private void addSchedules(Graph graph, String account, String stream) {
        rows(
                        "select stream, every_seconds from snapshot_schedule" + OF_STREAMS + " order by 1",
                        row -> Map.entry(row.getString(1), Duration.ofSeconds(row.getLong(2))),
                        account,
                        stream)
                .forEach(row -> graph.addSchedule(
                        row.getKey(), Durations.format(row.getValue().toNanos())));
    }

    private void addBindings(Graph graph, String account, String stream) {
        record Bound(String stream, String schema, List<String> filters) {}
        rows(
                        "select stream, b ->> 'schema', string_agg(b ->> 'filter', ' ')"
                                + " from schema_binding, json_array_elements(cast(bindings as json)) b" + OF_STREAMS
                                + " and state <> 'NO_STREAM' group by 1, 2 order by 1, 2",
                        row -> new Bound(
                                row.getString(1),
                                row.getString(2),
                                List.of(row.getString(3).split(" ", -1))),
                        account,
                        stream)
                .forEach(row -> graph.addBinding(row.stream(), row.schema(), row.filters()));
    }

    /** Reads one row more than the graph takes, so that it notices the cut. */
    private <T> List<T> rows(String query, Sql.Row<T> row, String account, String stream) {
        return access.require(
                account, (_, _) -> sql.list(query + " limit " + (Graph.MAX_EDGES + 1), row, account, stream));
    }

    private void addDevices(Graph graph, String account, String device) {
        List<DeviceSubjects.Device> found =
                access.require(account, (_, _) -> devices.list(account, device, MAX_DEVICES + 1));
        if (found.size() > MAX_DEVICES) {
            graph.markIncomplete(NodeKind.DEVICE);
        }
        graph.addDevices(found.stream().limit(MAX_DEVICES).toList());
    }
}
