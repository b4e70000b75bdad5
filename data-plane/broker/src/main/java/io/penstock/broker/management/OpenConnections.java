package io.penstock.broker.management;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.Account;
import io.penstock.broker.Broker;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.Connection;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.Identity;
import io.penstock.broker.LeafNodes;
import io.penstock.broker.LoginMethod;
import io.penstock.broker.Subscription;
import io.penstock.broker.leaf.LeafPeer;
import io.penstock.broker.metering.MeterReading;
import io.penstock.protocol.Subjects;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One account's clients and leaf links on this node at one moment, without those of the control plane. */
final class OpenConnections {
    static final int MAX_SUBSCRIPTIONS_SHOWN = 500;

    private static final int SERVER_ID_CHARS = 12;

    private final String prefix;
    private final Account account;
    private final List<Connection> all;
    private final Map<Long, LeafPeer> peers = new HashMap<>();

    OpenConnections(Broker broker, Account account) {
        this.prefix = prefix(broker);
        this.account = account;
        this.all = account.connections().stream()
                .filter(connection -> !connection.identity().management() && !connection.isClosed())
                .toList();
        if (account.leafNodeCount() > 0) {
            for (LeafNodes.Link link : broker.leaves().links()) {
                peers.put(link.connection().id(), link.peer());
            }
        }
    }

    /** A cid is used again after a restart, so the id of a connection begins with a part of the server's. */
    static String prefix(Broker broker) {
        String server = broker.identity().id();
        return Texts.lower(server.substring(Math.max(0, server.length() - SERVER_ID_CHARS))) + "-";
    }

    /** The key by which the user is revoked. The identity of a callout's user holds its name instead. */
    static String userKey(Connection connection) {
        Identity identity = connection.identity();
        return identity.grant() == null
                ? identity.user()
                : identity.grant().user().subject();
    }

    private String id(Connection connection) {
        return prefix + connection.id();
    }

    ObjectNode list(JsonNode question) {
        Function<Connection, String> value = sortValue(question.path("sort").asText());
        return Window.of(question)
                .page(
                        all.stream().filter(filter(question)).toList(),
                        connection -> value.apply(connection) + " " + prefix + Texts.sortable(connection.id()),
                        this::row);
    }

    private Predicate<Connection> filter(JsonNode question) {
        Predicate<Connection> filter =
                connection -> Admission.of(connection.identity()).matches(question);
        if (question.has("users")) {
            Set<String> users = Set.copyOf(Texts.all(question.get("users")));
            filter = filter.and(connection -> users.contains(userKey(connection)));
        }
        if (question.hasNonNull("kind")) {
            String kind = question.get("kind").asText();
            filter = filter.and(connection -> Texts.kind(connection.type()).equals(kind));
        }
        if (question.hasNonNull("text")) {
            String text = Texts.lower(question.get("text").asText());
            filter = filter.and(connection ->
                    words(connection).anyMatch(word -> Texts.lower(word).contains(text)));
        }
        if (question.hasNonNull("consumer")) {
            String consumer = Subjects.fromUtf8(question.get("consumer").asText());
            filter = filter.and(connection -> connection.pulledConsumers().contains(consumer));
        }
        if (question.hasNonNull("subject")) {
            String subject = Subjects.fromUtf8(question.get("subject").asText());
            filter = filter.and(connection ->
                    connection.subscriptions().stream().anyMatch(sub -> Subjects.overlap(sub.pattern(), subject)));
        }
        return filter;
    }

    private Stream<String> words(Connection connection) {
        return Stream.of(
                name(connection),
                connection.identity().nameTag(),
                connection.info().remoteHost(),
                connection.request().language(),
                connection.request().version(),
                id(connection));
    }

    private String name(Connection connection) {
        LeafPeer peer = peers.get(connection.id());
        return Texts.name(peer == null ? connection.request().name() : peer.name());
    }

    private Function<Connection, String> sortValue(String sort) {
        return switch (sort) {
            case "name" -> connection -> Texts.lower(name(connection));
            case "user" ->
                connection -> Texts.lower(Texts.name(connection.identity().nameTag()));
            case "last_active_at" ->
                connection -> Texts.sortable(connection.lastActivity().toEpochMilli());
            case "rtt" -> connection -> Texts.sortable(connection.roundTripNanos());
            case "subscriptions" -> connection -> Texts.sortable(connection.subscriptionCount());
            case "pending_bytes" -> connection -> Texts.sortable(connection.pendingBytes());
            case "in_messages" -> connection -> Texts.sortable(connection.inMessages());
            case "in_bytes" -> connection -> Texts.sortable(connection.inBytes());
            case "out_messages" -> connection -> Texts.sortable(connection.outMessages());
            case "out_bytes" -> connection -> Texts.sortable(connection.outBytes());
            default -> connection -> Texts.sortable(connection.started().toEpochMilli());
        };
    }

    private ObjectNode row(Connection connection) {
        LeafPeer peer = peers.get(connection.id());
        ObjectNode row = JsonNodeFactory.instance
                .objectNode()
                .put("id", id(connection))
                .put("kind", Texts.kind(connection.type()))
                .put("user_key", userKey(connection))
                .put("user_name", Texts.name(connection.identity().nameTag()))
                .put("name", name(connection))
                .put("language", Texts.name(connection.request().language()))
                .put("version", Texts.name(peer == null ? connection.request().version() : peer.version()))
                .put("ip", connection.info().remoteHost())
                .put("port", connection.info().remotePort())
                .put("tls_version", connection.info().tlsVersion())
                .put("connected_at", connection.started().toString())
                .put("last_active_at", connection.lastActivity().toString())
                .put("rtt_nanos", connection.roundTripNanos())
                .put("subscriptions", connection.subscriptionCount())
                .put("pending_bytes", connection.pendingBytes())
                .put("in_messages", connection.inMessages())
                .put("in_bytes", connection.inBytes())
                .put("out_messages", connection.outMessages())
                .put("out_bytes", connection.outBytes());
        Admission.of(connection.identity()).addTo(row);
        return peer == null ? row : row.put("domain", Texts.name(peer.domain()));
    }

    private Optional<Connection> find(JsonNode question) {
        String id = question.path("id").asText();
        return id.startsWith(prefix)
                ? all.stream().filter(connection -> id(connection).equals(id)).findFirst()
                : Optional.empty();
    }

    /** Null when the connection is not here. */
    ObjectNode detail(JsonNode question) {
        return find(question).map(this::withSubscriptions).orElse(null);
    }

    private ObjectNode withSubscriptions(Connection connection) {
        ObjectNode row = row(connection);
        ArrayNode list = row.putArray("subscription_list");
        connection.subscriptions().stream()
                .limit(MAX_SUBSCRIPTIONS_SHOWN)
                .sorted(Comparator.comparing(Subscription::pattern))
                .forEach(sub -> list.addObject()
                        .put("subject", subject(sub.pattern()))
                        .put("queue", sub.queue() == null ? null : subject(sub.queue()))
                        .put("delivered", sub.delivered()));
        ArrayNode consumers = row.putArray("consumers");
        connection.pulledConsumers().forEach(name -> consumers.add(Subjects.toUtf8(name)));
        return row;
    }

    private static String subject(String wire) {
        return Texts.cut(Subjects.toUtf8(wire), Texts.MAX_SUBJECT_CHARS);
    }

    /** Closes the connection and describes it; null when it is not here. */
    ObjectNode kick(JsonNode question) {
        Optional<Connection> found = find(question);
        ObjectNode row = found.map(this::row).orElse(null);
        found.ifPresent(connection -> connection.close(ClosedReason.KICKED));
        return row;
    }

    /** Leaves out the users of tenant-held keys, which the control plane did not issue. */
    ObjectNode users() {
        ObjectNode answer = JsonNodeFactory.instance.objectNode();
        ArrayNode keys = answer.putArray("keys");
        all.stream()
                .filter(connection -> Admission.of(connection.identity()).method() == LoginMethod.CREDENTIAL)
                .map(OpenConnections::userKey)
                .distinct()
                .forEach(keys::add);
        return answer;
    }

    ObjectNode traffic() {
        MeterReading metered = account.metered();
        long leaves =
                all.stream().filter(one -> one.kind() == ConnectionKind.LEAF).count();
        return JsonNodeFactory.instance
                .objectNode()
                .put("connections", all.size() - leaves)
                .put("leaf_links", leaves)
                .put(
                        "subscriptions",
                        all.stream().mapToLong(Connection::subscriptionCount).sum())
                .put("in_messages", metered.inMessages())
                .put("in_bytes", metered.inBytes())
                .put("out_messages", metered.outMessages())
                .put("out_bytes", metered.outBytes())
                .put("unrouted_messages", account.unroutedMessages())
                .put("unheld_messages", account.unheldMessages())
                .put("slow_consumers", account.traffic().slowConsumers());
    }
}
