package io.penstock.controlplane.monitoring.relation;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.connectorapi.ConnectorNames;
import io.penstock.connectorapi.ConnectorState;
import io.penstock.controlplane.activity.sample.ConsumerSummary;
import io.penstock.controlplane.activity.sample.Harm;
import io.penstock.controlplane.activity.sample.Health;
import io.penstock.controlplane.activity.sample.StreamSummary;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.delivery.connector.ConnectorBodies.Connector;
import io.penstock.controlplane.monitoring.advisor.Target;
import io.penstock.controlplane.monitoring.relation.Relations.EdgeKind;
import io.penstock.controlplane.monitoring.relation.Relations.NodeKind;
import io.penstock.controlplane.monitoring.relation.Relations.RelationEdge;
import io.penstock.controlplane.monitoring.relation.Relations.RelationNode;
import io.penstock.controlplane.monitoring.summary.OpenFindings;
import io.penstock.controlplane.provisioning.credential.DeviceSubjects.Device;
import io.penstock.controlplane.streams.stream.StreamKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects the nodes and edges of one answer. Add the streams first. Does no I/O; for one thread. */
final class Graph {
    static final int MAX_EDGES = 5_000;

    /** More devices that feed one stream become one node. */
    static final int MAX_NAMED_DEVICES = 5;

    private static final Health MISSING = new Health(Health.State.WATCH, "missing", "Deleted or not reachable");

    private final String focus;
    private final OpenFindings findings;
    private final Map<String, Harm> harms = new HashMap<>();
    private final Map<String, RelationNode> nodes = new LinkedHashMap<>();
    private final List<RelationEdge> edges = new ArrayList<>();
    private final Set<NodeKind> incomplete = EnumSet.noneOf(NodeKind.class);
    private final SubjectIndex subjects = new SubjectIndex();

    /** @param focus the stream whose relations are wanted, or null for all */
    Graph(String focus, OpenFindings findings) {
        this.focus = focus;
        this.findings = findings;
    }

    void addStream(StreamInfo info, StreamSummary summary, Health measured) {
        String name = info.name();
        Health health = ranked(streamId(name), findings.of(measured, 0, Target.ofStream(name)));
        NodeKind kind = NodeKind.valueOf(summary.kind().toUpperCase(Locale.ROOT));
        String shown = kind == NodeKind.STREAM ? name : StreamKind.of(name).name(name);
        RelationNode node = new RelationNode(
                streamId(name), kind, shown, name, info.region().orElse(null), health, summary.inRate());
        nodes.put(node.id(), node);
        if (!info.json().hasNonNull("superseded_by")) {
            info.subjects().forEach(subject -> subjects.add(subject, name));
        }
    }

    void addOrigins(StreamInfo info) {
        RelationNode copy = stream(info.name());
        if (info.isMirror()) {
            addOrigin(
                    copy,
                    EdgeKind.MIRROR,
                    List.of(info.mirror()),
                    List.of(info.json().path("mirror")),
                    copy.rate());
        }
        Map<String, List<JsonNode>> sources = byOrigin(info.sources());
        Map<String, List<JsonNode>> states = byOrigin(info.json().path("sources"));
        // The broker has no rate for each source.
        Double rate = sources.size() == 1 && info.subjects().isEmpty() ? copy.rate() : null;
        sources.forEach(
                (id, configs) -> addOrigin(copy, EdgeKind.SOURCE, configs, states.getOrDefault(id, List.of()), rate));
    }

    void addRepublishing(StreamInfo info) {
        Map<String, List<String>> byTarget = new TreeMap<>();
        for (String subject : RepublishedSubjects.of(info)) {
            storing(subject, NodeKind.STREAM)
                    .forEach(target -> byTarget.computeIfAbsent(target, _ -> new ArrayList<>())
                            .add(subject));
        }
        byTarget.remove(info.name());
        byTarget.forEach((target, sent) -> link(stream(info.name()), stream(target), EdgeKind.REPUBLISH, sent));
    }

    private void addOrigin(
            RelationNode copy, EdgeKind kind, List<JsonNode> configs, List<JsonNode> states, Double rate) {
        RelationNode origin = origin(configs.getFirst());
        List<String> filters = configs.stream()
                .flatMap(one -> Stream.concat(
                        Stream.of(one.path("filter_subject").asText()), one.findValuesAsText("src").stream()))
                .filter(filter -> !filter.isEmpty())
                .toList();
        // Without contact, the broker repeats the last lag that it knew.
        boolean known = !states.isEmpty()
                && !MISSING.equals(origin.health())
                && states.stream().allMatch(one -> one.path("active").asLong(-1) >= 0 && !one.hasNonNull("error"));
        String lag = known
                ? Long.toString(states.stream()
                        .mapToLong(one -> one.path("lag").asLong())
                        .sum())
                : null;
        // A copy that takes everything and keeps up has its origin's rate.
        Double flow = rate == null && filters.isEmpty() && "0".equals(lag) ? origin.rate() : rate;
        add(origin, copy, new RelationEdge(origin.id(), copy.id(), kind, filters, flow, lag, null));
    }

    private Map<String, List<JsonNode>> byOrigin(JsonNode sources) {
        return sources.valueStream()
                .collect(Collectors.groupingBy(source -> origin(source).id(), TreeMap::new, Collectors.toList()));
    }

    private RelationNode origin(JsonNode source) {
        String name = source.path("name").asText();
        String api = source.at("/external/api").asText();
        return api.isEmpty()
                ? stream(name)
                : new RelationNode(
                        "external/" + api + "/" + name, NodeKind.EXTERNAL_STREAM, name, null, api, null, null);
    }

    /**
     * @param consumer that of an outbound connector, or null
     * @param rate null while unknown
     */
    void addConnector(String streamName, Connector connector, ConsumerSummary consumer, Double rate) {
        RelationNode stream = stream(streamName);
        OpenFindings.Verdict verdict = findings.of(
                health(connector.status().state()),
                0,
                Target.ofConnector(connector.id(), connector.name()),
                Target.ofConsumer(streamName, ConnectorNames.consumer(connector.id())));
        RelationNode node = new RelationNode(
                connector.id(),
                NodeKind.CONNECTOR,
                connector.name(),
                streamName,
                connector.type().wire(),
                ranked(connector.id(), verdict),
                null);
        String lag = Objects.toString(connector.status().lag(), consumer == null ? null : consumer.lagMessages());
        if (connector.type().inbound()) {
            List<String> written = List.of(connector.subjectPrefix() + ".>");
            add(node, stream, new RelationEdge(node.id(), stream.id(), EdgeKind.CONNECTOR, written, rate, lag, null));
        } else {
            Double age = consumer == null || consumer.lagMessages().equals("0") ? null : consumer.lagSeconds();
            add(
                    stream,
                    node,
                    new RelationEdge(
                            stream.id(), node.id(), EdgeKind.CONNECTOR, connector.filterSubjects(), rate, lag, age));
        }
        addDeadLetters(node, connector.deadLetterSubject());
    }

    private static Health health(ConnectorState state) {
        return switch (state) {
            case RUNNING -> new Health(Health.State.STEADY, null, "Running");
            case WAITING -> new Health(Health.State.WATCH, state.wire(), "Waiting");
            case RETRYING -> new Health(Health.State.WATCH, state.wire(), "Retrying");
            case STALLED -> new Health(Health.State.FAULT, state.wire(), "Stalled");
            case PAUSED -> new Health(Health.State.HELD, state.wire(), "Paused");
        };
    }

    void addConsumer(ConsumerSummary consumer) {
        RelationNode stream = nodes.get(streamId(consumer.streamName()));
        if (stream == null) {
            return;
        }
        String id = "consumer/" + consumer.key().text();
        RelationNode node = new RelationNode(
                id,
                NodeKind.CONSUMER,
                consumer.name(),
                consumer.streamName(),
                null,
                ranked(id, findings.of(consumer)),
                null);
        add(
                stream,
                node,
                new RelationEdge(
                        stream.id(),
                        node.id(),
                        EdgeKind.CONSUMER,
                        consumer.filterSubjects(),
                        consumer.outRate(),
                        consumer.lagMessages(),
                        consumer.lagSeconds()));
        addDeadLetters(node, consumer.deadLetterSubject());
    }

    private void addDeadLetters(RelationNode from, String subject) {
        if (subject != null) {
            storing(subject, from.kind())
                    .forEach(name -> link(from, stream(name), EdgeKind.DEAD_LETTERS, List.of(subject)));
        }
    }

    void addDevices(List<Device> devices) {
        Map<String, Map<RelationNode, List<String>>> byStream = new TreeMap<>();
        Map<String, Integer> counts = new HashMap<>();
        for (Device device : devices) {
            RelationNode node = new RelationNode(device.id(), NodeKind.DEVICE, device.name(), null, null, null, null);
            topicsByStream(device).forEach((stream, topics) -> {
                if (counts.merge(stream, 1, Integer::sum) <= MAX_NAMED_DEVICES) {
                    byStream.computeIfAbsent(stream, _ -> new LinkedHashMap<>()).put(node, topics);
                }
            });
        }
        byStream.forEach((name, named) -> {
            if (counts.get(name) <= MAX_NAMED_DEVICES) {
                named.forEach((device, topics) -> link(device, stream(name), EdgeKind.DEVICE, topics));
                return;
            }
            String count = counts.get(name) + (incomplete.contains(NodeKind.DEVICE) ? "+ devices" : " devices");
            link(
                    new RelationNode("devices/" + name, NodeKind.DEVICE_GROUP, count, name, null, null, null),
                    stream(name),
                    EdgeKind.DEVICE,
                    named.values().stream().flatMap(List::stream).toList());
        });
    }

    private Map<String, List<String>> topicsByStream(Device device) {
        Map<String, List<String>> found = new HashMap<>();
        device.topics()
                .forEach(topic -> topic.subjects().stream()
                        .flatMap(subject -> storing(subject, NodeKind.DEVICE).stream())
                        .forEach(stream -> found.computeIfAbsent(stream, _ -> new ArrayList<>())
                                .add(topic.filter())));
        return found;
    }

    void addBinding(String stream, String schema, List<String> filters) {
        link(
                new RelationNode("schema/" + schema, NodeKind.SCHEMA, schema, null, null, null, null),
                stream(stream),
                EdgeKind.SCHEMA,
                filters);
    }

    void addSchedule(String stream, String every) {
        link(
                stream(stream),
                new RelationNode(
                        "snapshots/" + stream,
                        NodeKind.SNAPSHOT_SCHEDULE,
                        "Snapshot schedule",
                        stream,
                        every,
                        null,
                        null),
                EdgeKind.SNAPSHOTS,
                List.of());
    }

    void markIncomplete(NodeKind kind) {
        incomplete.add(kind);
    }

    /** @param unrelated whether streams without an edge are listed too */
    Relations answer(boolean unrelated, Instant sampledAt, List<NodeKind> hidden) {
        Set<String> linked = edges.stream()
                .flatMap(edge -> Stream.of(edge.from(), edge.to()))
                .collect(Collectors.toSet());
        List<RelationNode> shown = nodes.values().stream()
                .filter(node -> unrelated || linked.contains(node.id()))
                .sorted(Comparator.comparing(this::harm))
                .toList();
        return new Relations(shown, List.copyOf(edges), sampledAt, hidden, List.copyOf(incomplete));
    }

    /** Notes the rank of a node that needs a look, and returns its health. */
    private Health ranked(String id, OpenFindings.Verdict verdict) {
        if (verdict.health().state().needsLook()) {
            harms.put(id, verdict.harm());
        }
        return verdict.health();
    }

    private Harm harm(RelationNode node) {
        return MISSING.equals(node.health()) ? Harm.of(MISSING, 0) : harms.getOrDefault(node.id(), Harm.NONE);
    }

    private Set<String> storing(String subject, NodeKind asker) {
        Set<String> found = subjects.storing(subject);
        if (subjects.exhausted()) {
            incomplete.add(asker);
        }
        return found;
    }

    private void link(RelationNode from, RelationNode to, EdgeKind kind, List<String> concerned) {
        add(from, to, RelationEdge.unmeasured(from.id(), to.id(), kind, concerned));
    }

    private void add(RelationNode from, RelationNode to, RelationEdge edge) {
        if (focus != null && !focus.equals(from.stream()) && !focus.equals(to.stream())) {
            return;
        }
        if (edges.size() == MAX_EDGES) {
            incomplete.add(from.id().equals(streamId(from.stream())) ? to.kind() : from.kind());
            return;
        }
        nodes.putIfAbsent(from.id(), from);
        nodes.putIfAbsent(to.id(), to);
        edges.add(edge);
    }

    private RelationNode stream(String name) {
        String id = streamId(name);
        return nodes.getOrDefault(id, new RelationNode(id, NodeKind.STREAM, name, name, null, MISSING, null));
    }

    private static String streamId(String name) {
        return "stream/" + name;
    }
}
