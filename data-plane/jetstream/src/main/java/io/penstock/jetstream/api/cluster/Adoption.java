package io.penstock.jetstream.api.cluster;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.api.catalog.ChangeQueue;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.MetaRecord;
import io.penstock.jetstream.cluster.meta.NodeEntry;
import io.penstock.jetstream.cluster.meta.SoloNames;
import io.penstock.jetstream.cluster.rpc.PeerRequest;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.jetstream.config.ListRules;
import io.penstock.jetstream.host.EachLoop;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.loop.Slices;
import io.penstock.jetstream.state.Phase;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StreamConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams that a node had when it was alone become streams of the cluster it joins, with one replica, where they are. The
 * node offers them to the metadata leader, which takes them unless their names or subjects are in use. Owned by the
 * control loop.
 */
public final class Adoption {
    private static final Logger LOG = LoggerFactory.getLogger(Adoption.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** So many streams are offered in one turn. */
    private static final int SLICE = 16;

    private record Name(String account, String stream) {}

    private record Refusal(Name stream, String reason) {}

    private final GroupHosts hosts;
    private final MetaMachine machine;
    private final ChangeQueue queue;
    private final PeerRpc rpc;
    private final String self;

    /** Streams of this node whose offer has no answer yet. */
    private final Set<Name> offered = new HashSet<>();

    /** Streams of any node that wait in the queue of the metadata leader. */
    private final Set<Name> queued = new HashSet<>();

    private final Set<Refusal> logged = new HashSet<>();
    private boolean searching;

    public Adoption(GroupHosts hosts, MetaMachine machine, ChangeQueue queue, PeerRpc rpc) {
        this.hosts = hosts;
        this.machine = machine;
        this.queue = queue;
        this.rpc = rpc;
        this.self = hosts.control().options().serverName();
        rpc.onRequest(PeerRequest.Adopt.class, (peer, offer, reply) -> reply.accept(consider(peer, offer)));
        rpc.onRequest(PeerRequest.Assign.class, (peer, request, reply) -> {
            HostedAccount account = hosts.control().account(request.account());
            queue.add(
                    account,
                    () -> assign(request, answer -> {
                        queue.done(account);
                        reply.accept(answer);
                    }));
        });
    }

    // --- offering -------------------------------------------------------------------------------------------------

    /** Offers the streams of this node that the metadata does not have. */
    public void step() {
        NodeEntry node = machine.state().node(self);
        if (searching || machine.leader().isEmpty() || node == null || node.state() != NodeEntry.State.MEMBER) {
            return;
        }
        searching = true;
        Queue<PeerRequest.Adopt> found = new ConcurrentLinkedQueue<>();
        GroupLoop control = hosts.control().loop();
        EachLoop.run(
                hosts.all(),
                (host, done) -> search(host, found, done),
                control,
                () -> Slices.forEach(control, found.iterator(), SLICE, this::offer, () -> searching = false));
    }

    private static void search(GroupHost host, Queue<PeerRequest.Adopt> found, Runnable done) {
        List<StreamMachine> streams = new ArrayList<>();
        host.groups().stream()
                .filter(group -> !group.replicated())
                .forEach(solo -> streams.addAll(solo.streams().all()));
        Consumer<StreamMachine> addIfUnknown = stream -> {
            if (stream.generation() == 0 && stream.phase() != Phase.IMPORTING && stream.failure() == null) {
                found.add(new PeerRequest.Adopt(stream.account(), stream.config(), stream.created()));
            }
        };
        Slices.forEach(host.loop(), streams.iterator(), addIfUnknown, done);
    }

    private void offer(PeerRequest.Adopt offer) {
        Name name = new Name(offer.account(), offer.config().name());
        if (machine.leader().isEmpty() || !offered.add(name)) {
            return;
        }
        rpc.ask(machine.leader(), offer, TIMEOUT, (reply, failure) -> {
            offered.remove(name);
            if (reply != null && reply.refused() != null && logged.add(new Refusal(name, reply.refused()))) {
                LOG.warn(
                        "stream {} of account {} is from before this node joined the cluster and stays out of it: {}."
                                + " Its data stays on disk",
                        name.stream(),
                        name.account(),
                        reply.refused());
            }
        });
    }

    // --- as the metadata leader -----------------------------------------------------------------------------------

    private PeerRequest.AdoptReply consider(String node, PeerRequest.Adopt offer) {
        if (!machine.leading()) {
            return new PeerRequest.AdoptReply(null, null);
        }
        Name name = new Name(offer.account(), offer.config().name());
        StreamAssignment existing = machine.state().stream(name.account(), name.stream());
        String refusal = existing == null ? overlap(offer) : null;
        if (existing != null
                && !(existing.group().equals(SoloNames.group(node))
                        && existing.config().equals(offer.config()))) {
            refusal = "the cluster has a stream of that name";
        }
        if (existing == null && refusal == null && queued.add(name)) {
            HostedAccount account = hosts.control().account(name.account());
            queue.add(
                    account,
                    () -> take(node, offer, () -> {
                        queued.remove(name);
                        queue.done(account);
                    }));
        }
        return new PeerRequest.AdoptReply(refusal == null ? true : null, refusal);
    }

    /** Assigns a stream that an operator restores, or starts empty in the place of a missing one. */
    private void assign(PeerRequest.Assign request, Consumer<PeerRequest.AdoptReply> reply) {
        String name = request.config().name();
        var stream = new PeerRequest.Adopt(request.account(), request.config(), request.created());
        StreamAssignment existing = machine.state().stream(request.account(), name);
        String refusal = null;
        if ((existing == null ? 0 : existing.generation()) != request.replaces()) {
            refusal = "the account has another stream named " + name + ": back it up and delete it first";
        } else if (machine.state().replicas(request.group()).isEmpty()) {
            refusal = "the cluster has no group " + request.group();
        } else if (existing == null) {
            refusal = overlap(stream);
        }
        if (refusal != null) {
            reply.accept(new PeerRequest.AdoptReply(null, refusal));
            return;
        }
        List<MetaRecord> records = new ArrayList<>();
        if (existing != null) {
            records.add(new MetaRecord.StreamDeleted(request.account(), name, request.replaces()));
        }
        records.add(record(request.group(), stream));
        machine.propose(records, new MetaMachine.Outcome() {
            @Override
            public void applied(boolean accepted) {
                reply.accept(new PeerRequest.AdoptReply(accepted ? true : null, null));
            }

            @Override
            public void failed(Throwable cause) {
                applied(false);
            }
        });
    }

    private String overlap(PeerRequest.Adopt offer) {
        try {
            MetadataChecks.checkOverlap(machine, offer.account(), offer.config(), ListRules.KEPT);
            return null;
        } catch (JsException e) {
            return e.getMessage();
        }
    }

    /** A move gives a stream the creation time of its assignment, and its copies take another time for another stream. */
    static MetaRecord record(String group, PeerRequest.Adopt stream) {
        byte[] config = JetStreamJson.write(stream.config());
        return new MetaRecord.StreamSet(
                stream.account(), stream.config().name(), 0, config, group, null, stream.created());
    }

    private void take(String node, PeerRequest.Adopt offer, Runnable done) {
        if (overlap(offer) != null) {
            // The node learns of it at its next offer.
            done.run();
            return;
        }
        StreamConfig config = offer.config();
        LOG.info(
                "adding stream {} of account {} to the cluster: {} held it as a standalone server",
                config.name(),
                offer.account(),
                node);
        MetaRecord record = record(SoloNames.group(node), offer);
        machine.propose(List.of(record), MetaMachine.Outcome.always(done));
    }
}
