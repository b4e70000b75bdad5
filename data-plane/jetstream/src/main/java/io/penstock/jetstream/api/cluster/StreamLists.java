package io.penstock.jetstream.api.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.api.catalog.InFlight;
import io.penstock.jetstream.api.catalog.LocalInfos;
import io.penstock.jetstream.api.catalog.StreamPage;
import io.penstock.jetstream.api.request.ClusterViews;
import io.penstock.jetstream.api.request.RequestBodies;
import io.penstock.jetstream.api.request.Requests;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.NodeEntry;
import io.penstock.jetstream.cluster.meta.SoloNames;
import io.penstock.jetstream.cluster.rpc.PeerRequest;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.jetstream.config.DeclaredReplicas;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.protocol.jetstream.ClusterInfo;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.PeerInfo;
import io.penstock.protocol.jetstream.StreamInfo;
import io.penstock.protocol.time.ClusterTimeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Lists an account's streams from the metadata, with infos from their leaders. Owned by the control loop. */
public final class StreamLists {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** A silent leader may be replaced meanwhile, so the question is repeated. */
    private static final Duration RECHECK_TIMEOUT = Duration.ofMillis(250);

    private static final long RECHECK_NANOS = 5_000_000L;

    /** So many lists of one account are under way at once. */
    private static final int MAX_IN_FLIGHT = 16;

    /** Marks a stream without files among a node's infos. No stream's name has a dot. */
    private static final String MISSING = "missing.";

    private final GroupHosts hosts;
    private final MetaMachine machine;
    private final PeerRpc rpc;
    private final JetStreamOptions options;
    private final InFlight inFlight = new InFlight(MAX_IN_FLIGHT);

    public StreamLists(GroupHosts hosts, MetaMachine machine, PeerRpc rpc) {
        this.hosts = hosts;
        this.machine = machine;
        this.rpc = rpc;
        this.options = hosts.control().options();
        rpc.onRequest(
                PeerRequest.StreamInfos.class,
                (peer, request, reply) -> hosts.readAfterPending(request.account(), () -> describe(request, reply)));
    }

    private void describe(PeerRequest.StreamInfos request, Consumer<ObjectNode> reply) {
        LocalInfos.gather(
                hosts,
                request.account(),
                request.streams(),
                found ->
                        reply.accept(noteMissing(request, JetStreamJson.object().setAll(found))));
    }

    private ObjectNode noteMissing(PeerRequest.StreamInfos request, ObjectNode reply) {
        for (String name : request.streams()) {
            StreamAssignment stream = machine.state().stream(request.account(), name);
            if (stream != null && hosts.groups().solo().isMissing(stream.generation())) {
                reply.put(MISSING + name, true);
            }
        }
        return reply;
    }

    /** Asks the node of a stream with one replica whether it lacks the stream's files. No answer counts as false. */
    void isMissing(StreamAssignment stream, Consumer<Boolean> done) {
        String node = SoloNames.node(stream.group());
        if (node == null || !rpc.online(node)) {
            done.accept(false);
            return;
        }
        rpc.ask(
                node,
                new PeerRequest.StreamInfos(stream.account(), List.of(stream.stream())),
                TIMEOUT,
                (infos, _) -> done.accept(infos != null && infos.has(MISSING + stream.stream())));
    }

    /**
     * Finds the nodes that could go on serving a stream without hearing of its deletion: a majority of its replicas that
     * neither answer nor have stopped. The list is empty if there is no such majority.
     */
    void findCutOff(StreamAssignment stream, Consumer<List<String>> done) {
        String only = SoloNames.node(stream.group());
        if (only == null) {
            List<String> replicas = machine.state().replicas(stream.group());
            List<String> silent = replicas.stream()
                    .filter(node -> !rpc.hears(node) && !hasEnded(node))
                    .toList();
            done.accept(silent.size() > replicas.size() / 2 ? silent : List.of());
            return;
        }
        rpc.ask(
                only,
                new PeerRequest.StreamInfos(stream.account(), List.of()),
                Duration.ofMillis(ClusterTimeouts.REQUEST_WAIT_MILLIS),
                (infos, _) -> done.accept(infos != null || hasEnded(only) ? List.of() : List.of(only)));
    }

    /** A node that starts again serves no stream with one replica before it has caught up with the metadata. */
    private boolean hasEnded(String node) {
        NodeEntry entry = machine.state().node(node);
        return rpc.stopped(node) || entry == null || entry.state() == NodeEntry.State.REMOVED;
    }

    /**
     * Waits until the leader of a deleted stream has stopped serving it, or a silent one has lost its role or link.
     *
     * @param done hears whether the leader is known to have stopped
     */
    void awaitUnserved(StreamAssignment stream, Consumer<Boolean> done) {
        awaitUnserved(stream, hosts.control().loop().steady() + ClusterTimeouts.REQUEST_WAIT_NANOS, done);
    }

    private void awaitUnserved(StreamAssignment stream, long deadline, Consumer<Boolean> done) {
        GroupLoop loop = hosts.control().loop();
        String only = SoloNames.node(stream.group());
        String leader = only == null ? hosts.groups().leader(stream.group()) : only;
        if (hasEnded(leader) || (only == null && !rpc.online(leader)) || loop.steady() >= deadline) {
            done.accept(only != null && hasEnded(only));
            return;
        }
        PeerRequest.StreamInfos request = new PeerRequest.StreamInfos(stream.account(), List.of(stream.stream()));
        rpc.ask(leader, request, RECHECK_TIMEOUT, (infos, _) -> {
            if (infos == null || infos.has(stream.stream())) {
                var _ = loop.schedule(RECHECK_NANOS, () -> awaitUnserved(stream, deadline, done));
            } else {
                done.accept(true);
            }
        });
    }

    /** Whether the client would rather have what is known without leaders than an error or {@code missing}. */
    static boolean takesStale(ApiCall call) {
        return "stale".equals(call.consistency());
    }

    void names(ApiCall call) throws InvalidJsonException {
        page(call, Views.NAMES_PAGE, page -> {
            inFlight.end(call.account());
            page.answerNames(call, StreamAssignment::stream);
        });
    }

    void list(ApiCall call) throws InvalidJsonException {
        page(call, Views.LIST_PAGE, page -> {
            List<String> names =
                    page.streams().stream().map(StreamAssignment::stream).toList();
            gather(call.account().name(), names, found -> {
                inFlight.end(call.account());
                Responder.ok(call, "stream_list_response", show(page, found, takesStale(call)));
            });
        });
    }

    private void page(ApiCall call, int limit, Consumer<StreamPage<StreamAssignment>> done)
            throws InvalidJsonException {
        RequestBodies.Paged request = RequestBodies.optional(call, RequestBodies.Paged.class, options.strict());
        inFlight.begin(call.account());
        StreamPage.find(
                call,
                new Requests.StreamsPaged(request.offset(), request.subject()),
                limit,
                machine.state().accountStreams(call.account().name()).iterator(),
                StreamAssignment::config,
                done);
    }

    private ObjectNode show(StreamPage<StreamAssignment> page, Map<String, JsonNode> found, boolean stale) {
        ObjectNode fields = page.fields();
        ArrayNode list = fields.putArray("streams");
        List<String> missing = new ArrayList<>();
        for (StreamAssignment stream : page.streams()) {
            JsonNode info = found.get(stream.stream());
            if (info != null) {
                list.add(info);
            } else if (stale) {
                list.add(withoutLeader(stream));
            } else {
                missing.add(stream.stream());
            }
        }
        if (!missing.isEmpty()) {
            missing.forEach(fields.putArray("missing")::add);
        }
        return fields;
    }

    /** A stream as the metadata has it: no state and no leader, and which of its nodes can be reached from here. */
    private ObjectNode withoutLeader(StreamAssignment stream) {
        List<PeerInfo> replicas = machine.state().replicas(stream.group()).stream()
                .sorted()
                .map(node -> new PeerInfo(node, false, !rpc.online(node), 0, 0, ClusterViews.shortName(node)))
                .toList();
        String group = SoloNames.node(stream.group()) == null ? stream.group() : "";
        StreamInfo info = new StreamInfo(
                DeclaredReplicas.hide(stream.config()),
                GoTime.instant(stream.created()),
                null,
                options.domain(),
                new ClusterInfo(options.clusterName(), group, "", null, false, "", replicas, null),
                GoTime.instant(hosts.control().loop().now()));
        return JetStreamJson.tree(info).without("state");
    }

    /** Asks the leaders of these streams for their infos, this node first. */
    void gather(String account, List<String> names, Consumer<Map<String, JsonNode>> done) {
        LocalInfos.gather(hosts, account, names, found -> {
            List<String> rest =
                    names.stream().filter(name -> !found.containsKey(name)).toList();
            rpc.askAll(
                    rest.isEmpty() ? List.of() : rpc.linked(),
                    new PeerRequest.StreamInfos(account, rest),
                    TIMEOUT,
                    replies -> {
                        replies.values()
                                .forEach(infos -> infos.properties().forEach(e -> found.put(e.getKey(), e.getValue())));
                        done.accept(found);
                    });
        });
    }
}
