package io.penstock.jetstream.api.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.api.request.ClusterViews;
import io.penstock.jetstream.api.request.RequestBodies;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.hosting.GroupUsage;
import io.penstock.jetstream.cluster.membership.StatusExchange;
import io.penstock.jetstream.cluster.meta.GroupEntry;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.placement.GroupPlacer;
import io.penstock.jetstream.cluster.placement.PlacementCandidates;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ClusterInfo;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.PeerInfo;
import io.penstock.protocol.jetstream.StreamInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** What the metadata's leader gathers from all nodes for an account: its usage and its streams. Owned by the loop. */
final class StreamLists {
    private static final Duration GATHER = Duration.ofSeconds(2);

    private final GroupHost host;
    private final MetaMachine machine;
    private final StatusExchange board;
    private final PeerRpc peers;
    private final PlacementCandidates nodes;

    StreamLists(GroupHost host, MetaMachine machine, StatusExchange board, PeerRpc peers, PlacementCandidates nodes) {
        this.host = host;
        this.machine = machine;
        this.board = board;
        this.peers = peers;
        this.nodes = nodes;
        peers.on("infos", (peer, question) -> infos(question));
    }

    void info(ApiCall call) {
        HostedAccount account = call.account();
        peers.askAll(
                PeerRpc.question("status?"),
                Duration.ofMillis(500),
                (peer, answer) -> board.take(peer, (ObjectNode) answer),
                () -> {
                    if (account.limits() != null) {
                        GroupUsage usage = board.usage();
                        usage.take(usage.measure());
                        ObjectNode shown =
                                new AccountUsageView(machine.state()).show(account, usage.of(account.name()));
                        Responder.ok(call, "account_info_response", shown);
                        host.soon();
                    }
                });
    }

    private List<StreamAssignment> matching(ApiCall call, String subject) {
        List<StreamAssignment> all =
                new ArrayList<>(machine.state().streams(call.account().name()));
        if (subject != null && !subject.isEmpty()) {
            String wire = Subjects.fromUtf8(subject);
            all.removeIf(s ->
                    s.config().subjects().stream().noneMatch(own -> Subjects.overlap(Subjects.fromUtf8(own), wire)));
        }
        return all;
    }

    private static ObjectNode page(int total, int offset, int limit) {
        return JetStreamJson.object().put("total", total).put("offset", offset).put("limit", limit);
    }

    void names(ApiCall call) throws InvalidJsonException {
        RequestBodies.Paged asked = RequestBodies.optional(
                call, RequestBodies.Paged.class, host.options().strict());
        List<StreamAssignment> all = matching(call, asked.subject());
        int from = Math.clamp(asked.offset(), 0, all.size());
        ObjectNode fields = page(all.size(), from, Views.NAMES_PAGE);
        if (from > 0 && from == all.size()) {
            fields.putNull("streams");
        } else {
            ArrayNode names = fields.putArray("streams");
            all.subList(from, Math.min(all.size(), from + Views.NAMES_PAGE)).forEach(s -> names.add(s.stream()));
        }
        Responder.ok(call, "stream_names_response", fields);
    }

    /** Whether who asks would rather have what is known without leaders than an error or {@code missing}. */
    static boolean takesStale(ApiCall call) {
        return "stale".equals(call.consistency());
    }

    void list(ApiCall call) throws InvalidJsonException {
        RequestBodies.Paged asked = RequestBodies.optional(
                call, RequestBodies.Paged.class, host.options().strict());
        List<StreamAssignment> all = matching(call, asked.subject());
        int from = Math.clamp(asked.offset(), 0, all.size());
        List<StreamAssignment> onPage = all.subList(from, Math.min(all.size(), from + Views.LIST_PAGE));
        List<String> wanted = onPage.stream().map(StreamAssignment::stream).toList();
        gather(call.account().name(), wanted, found -> {
            ObjectNode fields = page(all.size(), from, Views.LIST_PAGE);
            ArrayNode list = fields.putArray("streams");
            List<String> missing = new ArrayList<>();
            for (StreamAssignment stream : onPage) {
                JsonNode one = found.get(stream.stream());
                if (one != null) {
                    list.add(one);
                } else if (takesStale(call)) {
                    list.add(withoutLeader(stream));
                } else {
                    missing.add(stream.stream());
                }
            }
            if (!missing.isEmpty()) {
                missing.forEach(fields.putArray("missing")::add);
            }
            Responder.ok(call, "stream_list_response", fields);
            host.soon();
        });
    }

    /** A stream as the metadata has it: no state and no leader, and which of its nodes can be reached from here. */
    private ObjectNode withoutLeader(StreamAssignment stream) {
        String solo = GroupPlacer.soloNode(stream.group());
        GroupEntry group = machine.state().group(stream.group());
        List<String> members = solo != null ? List.of(solo) : group == null ? List.of() : group.target();
        List<PeerInfo> replicas = members.stream()
                .sorted()
                .map(node -> new PeerInfo(node, false, !nodes.online(node), 0, 0, ClusterViews.shortName(node)))
                .toList();
        ClusterInfo cluster = new ClusterInfo(
                host.options().clusterName(), solo == null ? stream.group() : "", "", null, false, "", replicas, null);
        StreamInfo info = new StreamInfo(
                stream.config(),
                GoTime.instant(stream.created()),
                null,
                host.options().domain(),
                cluster,
                GoTime.instant(host.loop().now()));
        return JetStreamJson.tree(info).without("state");
    }

    /** Asks whoever leads them for streams. */
    void gather(String account, List<String> wanted, Consumer<Map<String, JsonNode>> answer) {
        Map<String, JsonNode> found = new TreeMap<>();
        collect(account, wanted, found);
        if (found.size() == wanted.size()) {
            answer.accept(found);
            return;
        }
        ObjectNode question = PeerRpc.question("infos").put("account", account);
        ArrayNode names = question.putArray("streams");
        wanted.stream().filter(n -> !found.containsKey(n)).forEach(names::add);
        peers.askAll(
                question,
                GATHER,
                (peer, infos) -> infos.properties().forEach(e -> found.put(e.getKey(), e.getValue())),
                () -> answer.accept(found));
    }

    private void collect(String account, List<String> names, Map<String, JsonNode> found) {
        HostedAccount runtime = host.account(account);
        for (String name : names) {
            StreamLeader stream = runtime.stream(name);
            if (stream != null) {
                found.put(name, JetStreamJson.tree(Views.stream(stream, false, true, null, null)));
            }
        }
    }

    private ObjectNode infos(ObjectNode question) {
        List<String> names = new ArrayList<>();
        question.path("streams").forEach(n -> names.add(n.asText()));
        Map<String, JsonNode> found = new TreeMap<>();
        collect(question.path("account").asText(), names, found);
        ObjectNode answer = JetStreamJson.object();
        found.forEach(answer::set);
        return answer;
    }
}
