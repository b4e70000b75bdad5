package io.penstock.jetstream.cluster;

import io.penstock.broker.internal.ClusterTraffic;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.rpc.PeerRequest;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.jetstream.config.ReplicaCount;
import io.penstock.jetstream.host.ApiSubjects;
import io.penstock.jetstream.host.ClientPauses;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.time.ClusterTimeouts;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Pauses clients' messages on the nodes where they enter the cluster. Each is routed once, to one leader, so none is stored
 * twice or out of order. Owned by the control loop.
 */
public final class ClusterPauses implements ClientPauses {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final long CHECK_NANOS = 100_000_000L;
    private static final String API = "$JS.API.";

    private record Key(String leader, String group) {}

    private final GroupHosts hosts;
    private final MetaMachine machine;
    private final PeerRpc rpc;
    private final ClusterTraffic traffic;
    private final GroupLoop loop;
    private final String domainApi;
    private final Map<Key, CompletableFuture<Void>> pauses = new HashMap<>();

    public ClusterPauses(GroupHosts hosts, MetaMachine machine, PeerRpc rpc, ClusterTraffic traffic) {
        this.hosts = hosts;
        this.machine = machine;
        this.rpc = rpc;
        this.traffic = traffic;
        this.loop = hosts.control().loop();
        this.domainApi = "$JS." + hosts.control().options().domain() + ".API.";
        rpc.onRequest(PeerRequest.Pause.class, (peer, request, reply) -> {
            begin(new Key(peer, request.group()));
            flushRoutes(() -> reply.accept(new PeerRequest.Empty()));
        });
        rpc.onNotice(PeerRequest.Release.class, (peer, notice) -> end(new Key(peer, notice.group())));
        rpc.onRequest(PeerRequest.Serving.class, (peer, request, reply) -> serving(request.group(), reply));
    }

    @Override
    public void pause(String group, Runnable drained) {
        PeerRequest.Pause request = new PeerRequest.Pause(group);
        loop.execute(() -> rpc.askAll(receivers(), request, TIMEOUT, _ -> drained.run()));
    }

    /** The flush here tells the other nodes that this one has unsubscribed. */
    @Override
    public void awaitServing(String group, String leader, Consumer<Boolean> done) {
        CompletableFuture<Void> flushed = new CompletableFuture<>();
        flushRoutes(() -> flushed.complete(null));
        loop.execute(() -> rpc.ask(leader, new PeerRequest.Serving(group), TIMEOUT.multipliedBy(2), (reply, _) -> {
            var _ = flushed.thenRun(() -> done.accept(reply != null && reply.serving()));
        }));
    }

    @Override
    public void release(String group) {
        PeerRequest.Release notice = new PeerRequest.Release(group);
        loop.execute(() -> receivers().forEach(node -> rpc.tell(node, notice)));
    }

    private List<String> receivers() {
        return Stream.concat(
                        rpc.linked().stream(),
                        Stream.of(hosts.control().options().serverName()))
                .toList();
    }

    private void begin(Key key) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        String busy = ClientPauses.accountOf(key.group());
        traffic.pause(
                busy == null
                        ? (account, subject) -> isFor(key.group(), account, subject)
                        : (account, subject) ->
                                account.equals(busy) && withoutDomain(subject).startsWith(API),
                ended);
        end(key);
        pauses.put(key, ended);
        checkLater(key, ended, loop.steady() + ClusterTimeouts.REQUEST_WAIT_NANOS);
    }

    /** A leader that has stopped or hangs sends no release, and its group elects another. */
    private boolean isReplaced(Key key) {
        String leader = hosts.groups().announcedLeader(key.group());
        return leader != null && !rpc.hears(key.leader()) && rpc.hears(leader);
    }

    private void checkLater(Key key, CompletableFuture<Void> ended, long deadline) {
        var _ = loop.schedule(CHECK_NANOS, () -> {
            if (ended.isDone()) {
                return;
            }
            if (!isReplaced(key) && loop.steady() < deadline) {
                checkLater(key, ended, deadline);
            } else {
                end(key);
            }
        });
    }

    private void end(Key key) {
        assert OnLoop.check(loop);
        CompletableFuture<Void> ended = pauses.remove(key);
        if (ended != null) {
            ended.complete(null);
        }
    }

    private void serving(String name, Consumer<PeerRequest.ServingReply> reply) {
        HostedGroup group = hosts.groups().replica(name);
        if (group == null) {
            reply.accept(new PeerRequest.ServingReply(false));
            return;
        }
        group.awaitLeading(() -> {
            boolean serving = group.leadsAllStreams();
            flushRoutes(() -> reply.accept(new PeerRequest.ServingReply(serving)));
        });
    }

    /** Any thread; {@code then} runs on the control loop. */
    private void flushRoutes(Runnable then) {
        CompletableFuture<Void> flushed = new CompletableFuture<>();
        var _ = flushed.thenRun(() -> loop.execute(then));
        loop.schedule(TIMEOUT.toNanos(), () -> flushed.complete(null));
        var _ = traffic.flushRoutes().thenRun(() -> flushed.complete(null));
    }

    /** On event loops. */
    private boolean isFor(String group, String account, String subject) {
        String local = withoutDomain(subject);
        String name = streamOf(account, local);
        StreamAssignment stream = name == null
                ? null
                : machine.state().stream(
                        account, hosts.accounts().formerNames(account).resolve(name));
        return stream != null
                && stream.group().equals(group)
                && (!local.startsWith(API + "DIRECT.")
                        || ReplicaCount.readsAtLeader(
                                hosts.accounts().get(account).access().limits(), stream.config()));
    }

    private String withoutDomain(String subject) {
        if (!subject.startsWith(domainApi)) {
            return subject;
        }
        String rest = subject.substring(domainApi.length());
        return rest.startsWith("$") ? rest : API + rest;
    }

    /** The stream that takes this subject, or null. */
    private String streamOf(String account, String subject) {
        if (subject.startsWith(API)) {
            return ApiSubjects.leaderOf(subject);
        }
        if (subject.startsWith("$JS.ACK.") || subject.startsWith("$JS.FC.")) {
            return Subjects.toUtf8(subject.split("\\.", 4)[2]);
        }
        // Looking up a wildcard could visit all subjects of the account.
        return Subjects.isValidLiteral(subject) ? machine.overlapping(account, Subjects.toUtf8(subject), null) : null;
    }
}
