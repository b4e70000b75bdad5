package io.penstock.jetstream.cluster;

import io.penstock.jetstream.account.Census;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.hosting.GroupUsage;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.rpc.PeerRequest;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.jetstream.host.EachLoop;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.loop.Countdown;
import io.penstock.jetstream.loop.LoopContext;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.loop.Slices;
import io.penstock.jetstream.quota.Count;
import io.penstock.jetstream.quota.Quota;
import io.penstock.jetstream.quota.QuotaKey;
import io.penstock.jetstream.quota.StreamAmount;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Counts what an account uses of one pooled limit on all nodes and loops. Each loop takes part like a node: it reports
 * what it has set aside before it reports its streams, so room that turns into stored bytes meanwhile is not missed. The
 * asking loop adds its own streams last, in the turn that decides.
 */
public final class ClusterCensus implements Census {
    /** A node that takes longer counts as offline. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private static final long CATCH_UP_NANOS = 5_000_000L;
    private static final int MAX_CATCH_UPS = 200;

    private final GroupHosts hosts;
    private final MetaMachine machine;
    private final PeerRpc rpc;
    private final GroupUsage usage;
    private final GroupHost control;

    public ClusterCensus(GroupHosts hosts, MetaMachine machine, PeerRpc rpc, GroupUsage usage) {
        this.hosts = hosts;
        this.machine = machine;
        this.rpc = rpc;
        this.usage = usage;
        this.control = hosts.control();
        rpc.onRequest(PeerRequest.QuotaCount.class, (peer, request, reply) -> countHere(request, null, reply));
    }

    @Override
    public void count(String account, LoopContext asker, QuotaKey key, boolean reclaim, Consumer<Count> result) {
        assert OnLoop.check(asker.loop());
        GroupHost host = hosts.byIndex(asker.index());
        PeerRequest.QuotaCount request = new PeerRequest.QuotaCount(account, key.resource(), key.tier(), reclaim);
        Consumer<List<PeerRequest.QuotaCountReply>> sum = replies -> {
            QuotaSum total = new QuotaSum(machine.state(), host.account(account), key, replies, usage);
            total.run(asker.loop(), count -> {
                result.accept(count);
                asker.soon();
            });
        };
        control.loop()
                .execute(() -> gather(request, host, replies -> asker.loop().execute(() -> sum.accept(replies))));
    }

    private void gather(
            PeerRequest.QuotaCount request, GroupHost asker, Consumer<List<PeerRequest.QuotaCountReply>> done) {
        List<PeerRequest.QuotaCountReply> replies = new ArrayList<>();
        Countdown all = new Countdown(() -> catchUp(replies, MAX_CATCH_UPS, () -> done.accept(replies)));
        Runnable peersDone = all.part();
        Runnable loopsDone = all.part();
        rpc.askAll(rpc.linked(), request, TIMEOUT, byPeer -> {
            replies.addAll(byPeer.values());
            peersDone.run();
        });
        countHere(request, asker, reply -> {
            replies.add(reply);
            loopsDone.run();
        });
        all.start();
    }

    /** A node stops holding room for a stream once its metadata has the stream, so ours must be as recent. */
    private void catchUp(List<PeerRequest.QuotaCountReply> replies, int attempts, Runnable then) {
        if (attempts > 0 && replies.stream().anyMatch(reply -> reply.metadata() > machine.appliedIndex())) {
            control.loop().schedule(CATCH_UP_NANOS, () -> catchUp(replies, attempts - 1, then));
        } else {
            then.run();
        }
    }

    /** @param asker the host that does not count, or null */
    private void countHere(
            PeerRequest.QuotaCount request, GroupHost asker, Consumer<PeerRequest.QuotaCountReply> done) {
        LocalCount count = new LocalCount(request);
        if (asker != control) {
            count.addQuota(control);
        }
        List<GroupHost> others = hosts.withAccount(request.account()).stream()
                .filter(host -> host != asker)
                .toList();
        EachLoop.run(others, count::addLoop, control.loop(), () -> done.accept(count.reply(machine.appliedIndex())));
    }

    /** This node's part of one count; several loops add to it at once. */
    private final class LocalCount {
        private final PeerRequest.QuotaCount request;
        private final QuotaKey key;
        private final Map<Long, Long> led = new ConcurrentHashMap<>();
        private final Map<Long, Long> followed = new ConcurrentHashMap<>();

        /** The groups that are led here when the count begins; at its end those that still are. */
        private final List<String> groups = new ArrayList<>(hosts.groups().led());

        private final AtomicLong held = new AtomicLong();
        private final AtomicLong unused = new AtomicLong();

        LocalCount(PeerRequest.QuotaCount request) {
            this.request = request;
            this.key = new QuotaKey(request.resource(), request.tier());
        }

        void addQuota(GroupHost host) {
            Quota quota = host.account(request.account()).quotas().of(key);
            if (request.reclaim()) {
                quota.reclaim();
                host.account(request.account()).streams().reclaim(key);
            }
            held.accumulateAndGet(quota.held(), QuotaKey::plus);
            unused.accumulateAndGet(quota.unused(), QuotaKey::plus);
        }

        void addLoop(GroupHost host, Runnable done) {
            addQuota(host);
            HostedAccount account = host.account(request.account());
            Consumer<StreamAssignment> add = stream -> {
                StreamAmount here = account.streams().amount(key, stream.stream());
                if (here != null) {
                    (here.led() ? led : followed).merge(here.generation(), here.amount(), Math::max);
                }
            };
            Slices.forEach(
                    host.loop(),
                    machine.state().accountStreams(request.account()).iterator(),
                    add,
                    done);
        }

        PeerRequest.QuotaCountReply reply(long metadata) {
            groups.retainAll(hosts.groups().led());
            return new PeerRequest.QuotaCountReply(
                    led, followed, List.copyOf(groups), metadata, held.get(), unused.get());
        }
    }
}
