package io.penstock.jetstream.api.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.InboundMessage;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.consensus.Replica;
import io.penstock.jetstream.account.Advisories;
import io.penstock.jetstream.api.catalog.ArchiveRequests;
import io.penstock.jetstream.api.catalog.StoreRequests;
import io.penstock.jetstream.api.request.ClusterViews;
import io.penstock.jetstream.api.request.RequestBodies;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.membership.ClusterSettings;
import io.penstock.jetstream.cluster.membership.MembershipStatus;
import io.penstock.jetstream.cluster.meta.GroupIndex;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.MetaRecord;
import io.penstock.jetstream.cluster.meta.MetaState;
import io.penstock.jetstream.cluster.meta.NodeEntry;
import io.penstock.jetstream.cluster.meta.SoloNames;
import io.penstock.jetstream.cluster.placement.GroupPlacer;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.Placement;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Requests of the system account: the metadata's leader, servers, streams of any account. */
public final class SystemApi {
    private static final String TYPE = "io.nats.jetstream.api.v1.";
    private static final byte[] EMPTY = {'{', '}'};

    /** A purge deletes so many streams in one entry of the log, which is applied in one turn. */
    private static final int DELETES_AN_ENTRY = 128;

    private final GroupHost host;
    private final MetaMachine machine;
    private final GroupPlacer placing;
    private final ClusterSettings settings;
    private final MembershipStatus membership;
    private final BalancerApi balancer;
    private final List<InternalSubscription> subscriptions = new ArrayList<>();

    /** The system account's client; null until it is there. */
    private InternalClient heard;

    /** A request on its way to the loop. */
    private record Call(InternalClient client, String subject, String reply, byte[] body) {}

    public SystemApi(
            GroupHost host,
            MetaMachine machine,
            GroupPlacer placing,
            ClusterSettings settings,
            MembershipStatus membership,
            BalancerApi balancer) {
        this.balancer = balancer;
        this.membership = membership;
        this.host = host;
        this.machine = machine;
        this.placing = placing;
        this.settings = settings;
    }

    public void serve(InternalClient client) {
        heard = client;
        subscriptions.add(ArchiveRequests.serve(host.hosts(), client));
        subscriptions.add(StoreRequests.serve(host.hosts(), client));
        for (String area : List.of("META", "SERVER", "ACCOUNT")) {
            subscriptions.add(client.subscribe("$JS.API." + area + ".>", message -> receive(client, message)));
        }
    }

    /** The broker outlives JetStream when a reload turns it off. */
    public void stop() {
        subscriptions.forEach(InternalSubscription::close);
        subscriptions.clear();
    }

    private void receive(InternalClient client, InboundMessage message) {
        byte[] body = new byte[message.payloadLength()];
        message.copyPayload(body, 0);
        Call call = new Call(client, message.subject(), message.reply(), body);
        host.loop().execute(() -> handle(call));
    }

    private void handleBalancer(Call call) {
        String type = "meta_balancer_response";
        try {
            BalancerApi.Body body = read(call, BalancerApi.Body.class);
            if (!balancer.addressedHere(body)) {
                return;
            }
            if (machine.leading()) {
                String action = call.subject().substring(BalancerApi.PREFIX.length());
                balancer.handle(action, body, status -> answer(call, status.put("type", TYPE + type)));
            } else if (membership.leaderless()) {
                later(call, type);
            }
        } catch (JsException e) {
            error(call, type, e.error());
        } catch (InvalidJsonException e) {
            if (machine.leading()) {
                error(call, type, JsError.INVALID_JSON.of(e.getMessage()));
            }
        }
    }

    private void handle(Call call) {
        assert OnLoop.check(host.loop());
        if (call.subject().startsWith(BalancerApi.PREFIX)) {
            handleBalancer(call);
            return;
        }
        String[] tokens = call.subject().split("\\.", -1);
        String action = tokens.length > 3 ? tokens[2] + "." + tokens[3] : "";
        String type = switch (action) {
            case "META.LEADER" -> "meta_leader_stepdown_response";
            case "META.RESCUE" -> "meta_rescue_response";
            case "SERVER.REMOVE" -> "meta_server_remove_response";
            case "SERVER.EVACUATE" -> "meta_server_evacuate_response";
            case "ACCOUNT.PURGE" -> "account_purge_response";
            case "ACCOUNT.STREAM" ->
                tokens.length > 4 && tokens[4].equals("CANCEL_MOVE")
                        ? "stream_cancel_move_response"
                        : "stream_update_response";
            default -> null;
        };
        if (type == null) {
            return;
        }
        if (action.equals("META.RESCUE")) {
            rescue(call, type);
            return;
        }
        if (!machine.leading()) {
            if (membership.leaderless()) {
                later(call, type);
            }
            return;
        }
        try {
            dispatch(call, action, type, tokens);
        } catch (JsException e) {
            error(call, type, e.error());
        } catch (InvalidJsonException e) {
            error(call, type, JsError.INVALID_JSON.of(e.getMessage()));
        }
    }

    /** Nobody leads, as far as is known here: says so unless somebody turns up who does. */
    private void later(Call call, String type) {
        host.loop().schedule(LeaderRouting.DELAY_NANOS, () -> {
            if (membership.leaderless()) {
                error(call, type, JsError.CLUSTER_NOT_AVAIL.of());
            }
        });
    }

    /** Every node says that the quorum stays as it is: with fewer votes, what was acknowledged could be lost. */
    private void rescue(Call call, String type) {
        String reason = machine.leader().isEmpty()
                ? "this server does not lower the quorum: bring servers back, with their stores, until more than half of"
                        + " those that vote are there"
                : "leader is known";
        ObjectNode answer = JetStreamJson.object().put("type", TYPE + type).put("server", settings.name());
        answer.set("error", JetStreamJson.tree(JsError.CLUSTER_RESCUE.of(reason)));
        answer(call, answer);
    }

    private void dispatch(Call call, String action, String type, String[] tokens) throws InvalidJsonException {
        switch (action) {
            case "META.LEADER" -> stepDown(call, type);
            case "SERVER.REMOVE" -> remove(call, type);
            case "SERVER.EVACUATE" -> evacuate(call, type);
            case "ACCOUNT.PURGE" -> purge(call, type, Subjects.toUtf8(tokens[tokens.length - 1]));
            default -> {
                if (tokens.length == 7 && tokens[4].equals("MOVE")) {
                    move(call, type, Subjects.toUtf8(tokens[5]), Subjects.toUtf8(tokens[6]));
                } else if (tokens.length == 7 && tokens[4].equals("CANCEL_MOVE")) {
                    cancelMove(call, type, Subjects.toUtf8(tokens[5]), Subjects.toUtf8(tokens[6]));
                }
            }
        }
    }

    private <T> T read(Call call, Class<T> type) throws InvalidJsonException {
        return JetStreamJson.read(
                call.body().length == 0 ? EMPTY : call.body(),
                type,
                host.options().strict());
    }

    private void stepDown(Call call, String type) throws InvalidJsonException {
        Placement placement = read(call, RequestBodies.StepDown.class).placement();
        String next = placement == null ? "" : successor(placement);
        success(call, type, "success");
        var _ = machine.log().transferLeadership(next);
    }

    private String successor(Placement placement) {
        if (!placement.preferred().isEmpty() && placement.preferred().equals(settings.name())) {
            throw JsError.CLUSTER_NO_PEERS.raise("preferred server is already leader");
        }
        List<String> fit = new ArrayList<>();
        for (Replica replica : machine.log().replicas()) {
            NodeEntry node = machine.state().node(replica.node());
            boolean able = node != null && replica.canTakeOver();
            boolean wanted = able
                    && (placement.preferred().isEmpty() || placement.preferred().equals(node.name()))
                    && (placement.cluster().isEmpty() || placement.cluster().equals(settings.cluster()))
                    && placement.tags().stream()
                            .allMatch(t -> node.tags().stream().anyMatch(t::equalsIgnoreCase));
            if (wanted) {
                fit.add(node.name());
            }
        }
        if (fit.isEmpty()) {
            throw JsError.CLUSTER_NO_PEERS.raise("no suitable peers for placement");
        }
        return fit.getFirst();
    }

    private void evacuate(Call call, String type) throws InvalidJsonException {
        NodeEntry node = member(call, read(call, RequestBodies.Peer.class));
        if (node.state() == NodeEntry.State.DRAINING) {
            success(call, type, "success");
            return;
        }
        MetaRecord change = new MetaRecord.NodeChanged(node.name(), NodeEntry.State.DRAINING);
        propose(call, type, List.of(change), "success", () -> {});
    }

    private void remove(Call call, String type) throws InvalidJsonException {
        RequestBodies.Removal asked = read(call, RequestBodies.Removal.class);
        String name = member(call, new RequestBodies.Peer(asked.peer(), asked.peerId()))
                .name();
        GroupIndex alone = machine.state().groupStreams(SoloNames.group(name));
        if (alone.size() > 0 && !asked.abandonStreams()) {
            StreamAssignment first = alone.all().iterator().next();
            throw JsError.CLUSTER_NO_PEERS.raise(
                    ("%s has the only replica of %s > %s%s: drain the node first, or, if its"
                                    + " store is gone for good, send $JS.API.SERVER.REMOVE with {\"peer\":\"%s\",\"abandon_streams\":true}")
                            .formatted(
                                    name,
                                    first.account(),
                                    first.stream(),
                                    alone.size() > 1 ? " and " + (alone.size() - 1) + " more" : "",
                                    name));
        }
        MetaRecord change = new MetaRecord.NodeChanged(name, NodeEntry.State.REMOVED);
        propose(call, type, List.of(change), "success", () -> removed(call.client(), name));
    }

    private NodeEntry member(Call call, RequestBodies.Peer asked) {
        if (call.body().length == 0) {
            throw JsError.BAD_REQUEST.raise();
        }
        String name = node(machine.state(), asked.peer(), asked.peerId());
        NodeEntry node = name == null ? null : machine.state().node(name);
        if (node == null || node.state() == NodeEntry.State.REMOVED) {
            throw JsError.CLUSTER_SERVER_NOT_MEMBER.raise();
        }
        return node;
    }

    private void removed(InternalClient client, String name) {
        String id = Long.toHexString(host.random().nextLong());
        ObjectNode advisory = JetStreamJson.object()
                .put("type", "io.nats.jetstream.advisory.v1.server_removed")
                .put("id", id)
                .put("timestamp", GoTime.format(GoTime.instant(host.loop().now())))
                .put("server", name)
                .put("server_id", ClusterViews.shortName(name))
                .put("cluster", settings.cluster());
        client.publish(
                Authority.DATA, "$JS.EVENT.ADVISORY.SERVER.REMOVED", null, Headers.NONE, JetStreamJson.write(advisory));
        client.flush();
    }

    /** This node leads the metadata from now on. */
    public void leads(List<Replica> replicas) {
        String subject = "$JS.EVENT.ADVISORY.DOMAIN.LEADER_ELECTED";
        if (heard == null || membership.isRemoved() || !heard.hasInterest(subject)) {
            return;
        }
        ObjectNode advisory = Advisories.event(host.context(), "io.nats.jetstream.advisory.v1.domain_leader_elected")
                .put("leader", ClusterViews.shortName(settings.name()));
        Advisories.withReplicas(advisory, replicas).put("cluster", settings.cluster());
        if (!host.options().domain().isEmpty()) {
            advisory.put("domain", host.options().domain());
        }
        heard.publish(Authority.DATA, subject, null, Headers.NONE, JetStreamJson.write(advisory));
        heard.flush();
    }

    /** The node of this name or short name; null when there is none. */
    static String node(MetaState state, String name, String shortName) {
        for (String candidate : state.nodes().keySet()) {
            String own = ClusterViews.shortName(candidate);
            if (candidate.equals(name) || own.equals(name) || (!shortName.isEmpty() && own.equals(shortName))) {
                return candidate;
            }
        }
        return null;
    }

    /** Deletes the streams that the account has now, in entries of a bounded size. */
    private void purge(Call call, String type, String account) {
        purge(call, type, machine.state().accountStreams(account).iterator());
    }

    private void purge(Call call, String type, Iterator<StreamAssignment> streams) {
        List<MetaRecord> records = new ArrayList<>();
        while (streams.hasNext() && records.size() < DELETES_AN_ENTRY) {
            StreamAssignment stream = streams.next();
            records.add(new MetaRecord.StreamDeleted(stream.account(), stream.stream(), stream.generation()));
        }
        if (records.isEmpty()) {
            success(call, type, "initiated");
        } else {
            // A record fits unless its stream is gone already.
            machine.propose(records, allFitted -> purge(call, type, streams));
        }
    }

    private void move(Call call, String type, String account, String name) throws InvalidJsonException {
        RequestBodies.Move asked = read(call, RequestBodies.Move.class);
        StreamAssignment stream = MetadataChecks.existing(machine.state(), account, name);
        if (!stream.target().isEmpty()) {
            throw JsError.STREAM_MOVE_IN_PROGRESS.raise();
        }
        String from = "";
        if (!asked.server().isEmpty()) {
            from = node(machine.state(), asked.server(), "");
            if (from == null || !machine.state().replicas(stream.group()).contains(from)) {
                throw JsError.CLUSTER_PEER_NOT_MEMBER.raise();
            }
        }
        StreamConfig config = stream.config();
        if (!asked.tags().isEmpty() || !asked.cluster().isEmpty()) {
            config = config.toBuilder()
                    .placement(new Placement(asked.cluster(), asked.tags(), ""))
                    .build();
        }
        GroupPlacer.Found found = placing.elsewhere(stream, config, from);
        if (found.group().equals(stream.group())) {
            throw JsError.CLUSTER_NO_PEERS.raise("the stream is there already");
        }
        propose(call, type, found.records(stream, config, null), "success", () -> {});
    }

    private void cancelMove(Call call, String type, String account, String name) {
        StreamAssignment stream = MetadataChecks.existing(machine.state(), account, name);
        if (stream.target().isEmpty()) {
            throw JsError.STREAM_RECONFIGURE_NOT_IN_PROGRESS.raise();
        }
        propose(call, type, GroupPlacer.Found.STAYS.records(stream, stream.config(), null), "success", () -> {});
    }

    // --- answers --------------------------------------------------------------------------------------------------

    private void propose(Call call, String type, List<MetaRecord> records, String field, Runnable then) {
        machine.propose(records, accepted -> {
            if (accepted) {
                success(call, type, field);
                then.run();
            } else {
                error(call, type, JsError.CLUSTER_SERVER_MEMBER_CHANGE_INFLIGHT.of());
            }
        });
    }

    private void success(Call call, String type, String field) {
        answer(call, JetStreamJson.object().put("type", TYPE + type).put(field, true));
    }

    private void error(Call call, String type, ApiError error) {
        ObjectNode answer = JetStreamJson.object().put("type", TYPE + type);
        answer.set("error", JetStreamJson.tree(error));
        answer(call, answer);
    }

    private void answer(Call call, ObjectNode answer) {
        if (call.reply() != null) {
            call.client().publish(call.reply(), null, Headers.NONE, JetStreamJson.write(answer));
            call.client().flush();
        }
    }
}
