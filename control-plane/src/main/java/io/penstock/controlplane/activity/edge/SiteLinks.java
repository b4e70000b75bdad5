package io.penstock.controlplane.activity.edge;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.activity.connection.ConnectionViews;
import io.penstock.controlplane.activity.connection.NodeQuestions;
import io.penstock.controlplane.activity.connection.NodeQuestions.Row;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.provisioning.credential.IssuanceEntity;
import io.penstock.controlplane.provisioning.credential.UserKeys;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Asks the nodes for the links of sites, and records their starts and ends. Runs outside a transaction. */
@ApplicationScoped
class SiteLinks {
    private static final int MAX_ROWS = 1_001;

    private final Tenancy tenancy;
    private final NodeQuestions nodes;
    private final UserKeys keys;
    private final LinkRecords records;
    private final Clock clock;

    SiteLinks(Tenancy tenancy, NodeQuestions nodes, UserKeys keys, LinkRecords records, Clock clock) {
        this.tenancy = tenancy;
        this.nodes = nodes;
        this.keys = keys;
        this.records = records;
        this.clock = clock;
    }

    /**
     * What is known of one site.
     *
     * @param open its links, the newest first
     * @param reportedDomain the JetStream domain that the newest link named, or null
     * @param missing the nodes that did not answer
     */
    record Seen(
            List<ConnectionViews.Connection> open,
            String reportedDomain,
            LinkHistory history,
            Optional<ConnectionViews.Event> lastRefusal,
            List<String> missing) {}

    /** By the id of each site; all are of one account. */
    Map<String, Seen> read(List<EdgeSiteEntity> sites) {
        if (sites.isEmpty()) {
            return Map.of();
        }
        String org = sites.getFirst().orgId;
        String account = sites.getFirst().accountId;
        List<IssuanceEntity> issued = tenancy.runAs(
                org, _ -> keys.issuedTo(sites.stream().map(site -> site.userId).toList()));
        UserKeys.Owners owners = new UserKeys.Owners(
                issued.stream().collect(Collectors.groupingBy(one -> one.userPublicKey)), Map.of(), Map.of());
        ObjectNode question = JsonNodeFactory.instance
                .objectNode()
                .put("limit", MAX_ROWS)
                .put("descending", true)
                .put("login", ConnectionViews.ISSUED);
        ArrayNode users = question.putArray("users");
        owners.byKey().keySet().forEach(users::add);
        Instant asked = clock.instant();
        NodeQuestions.Answers open = nodes.ask(account, NodeQuestions.Operation.LIST, question);
        NodeQuestions.Answers past = nodes.ask(account, NodeQuestions.Operation.EVENTS, question);
        Map<String, List<Row>> links = byUser(open.rows(true), owners);
        Map<String, List<Row>> events = byUser(past.rows(true), owners);
        return tenancy.runAs(org, _ -> {
            Map<String, LinkHistory> known = records.lockAndRead(
                    account, sites.stream().map(site -> site.id).toList());
            Map<String, Seen> seen = new HashMap<>();
            for (EdgeSiteEntity site : sites) {
                List<Row> own = links.getOrDefault(site.userId, List.of()).stream()
                        .filter(row -> row.text("kind").equals("leaf"))
                        .toList();
                List<Row> happened = events.getOrDefault(site.userId, List.of());
                LinkHistory history = known.get(site.id)
                        .with(reported(own, happened), open.missing().isEmpty(), asked);
                records.write(site.id, known.get(site.id), history);
                seen.put(
                        site.id,
                        new Seen(
                                own.stream()
                                        .map(row -> ConnectionViews.connection(row, owners))
                                        .toList(),
                                own.isEmpty() ? null : own.getFirst().text("domain"),
                                history,
                                lastRefusal(happened, history).map(row -> ConnectionViews.event(row, owners)),
                                open.missing()));
            }
            return seen;
        });
    }

    /** Only a refusal of a leaf connection since the last link began explains why there is none. */
    private static Optional<Row> lastRefusal(List<Row> events, LinkHistory history) {
        Instant since = history.links().isEmpty()
                ? Instant.MIN
                : history.links().getLast().started();
        return events.stream()
                .filter(row ->
                        row.text("kind").equals("leaf") && !row.text("type").endsWith("disconnect"))
                .filter(row -> !time(row, "last_at").isBefore(since))
                .findFirst();
    }

    private static Map<String, List<Row>> byUser(List<Row> rows, UserKeys.Owners owners) {
        return rows.stream()
                .collect(Collectors.groupingBy(row -> ConnectionViews.issuance(row, owners)
                        .map(one -> one.userId)
                        .orElse("")));
    }

    private static List<LinkHistory.Link> reported(List<Row> open, List<Row> events) {
        List<LinkHistory.Link> links = new ArrayList<>();
        open.forEach(row -> links.add(new LinkHistory.Link(row.text("id"), time(row, "connected_at"), null, null)));
        events.stream()
                .filter(row -> row.text("type").equals("leaf_disconnect"))
                .forEach(row -> links.add(new LinkHistory.Link(
                        row.text("connection_id"),
                        time(row, "connected_at"),
                        time(row, "last_at"),
                        row.text("reason"))));
        return links;
    }

    /** In milliseconds, so that a stored time equals the reported one. */
    private static Instant time(Row row, String field) {
        return ConnectionViews.time(row, field).truncatedTo(ChronoUnit.MILLIS);
    }
}
