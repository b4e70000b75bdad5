package io.penstock.jetstream.region;

import io.penstock.jetstream.account.Census;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.OwnStreams;
import io.penstock.jetstream.loop.Countdown;
import io.penstock.jetstream.loop.LoopContext;
import io.penstock.jetstream.quota.Count;
import io.penstock.jetstream.quota.Quota;
import io.penstock.jetstream.quota.QuotaKey;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Counts a pooled limit over all regions. The other regions are asked first, because the asker must read its own streams
 * last. A region that does not answer counts with what it last reported.
 */
final class RegionCensus implements Census {
    private static final String COUNT = "COUNT";

    /** A region's own count waits 1 s for a node. */
    private static final long TIMEOUT_NANOS = 1_500_000_000L;

    record Question(String account, QuotaKey key, boolean reclaim) {}

    /** @param unused set aside, being asked for, or held for a change */
    record Share(long used, long unused) {
        static final Share NONE = new Share(0, 0);

        Share plus(Share other) {
            return new Share(QuotaKey.plus(used, other.used), QuotaKey.plus(unused, other.unused));
        }
    }

    private final GroupHost control;
    private final Census local;
    private final OtherRegions others;
    private final RegionRpc rpc;

    RegionCensus(GroupHost control, Census local, OwnStreams own, OtherRegions others, RegionRpc rpc) {
        this.control = control;
        this.local = local;
        this.others = others;
        this.rpc = rpc;
        rpc.serve(COUNT, Question.class, (question, reply) -> {
            if (own.sure()) {
                countHere(question, reply);
            }
        });
    }

    /** The local census leaves out the quota of the loop that asks. */
    private void countHere(Question question, Consumer<Object> reply) {
        Quota quota = control.account(question.account).quotas().of(question.key);
        if (question.reclaim) {
            quota.reclaim();
        }
        Share ofControl = new Share(0, QuotaKey.plus(quota.held(), quota.unused()));
        local.count(
                question.account,
                control.context(),
                question.key,
                question.reclaim,
                count -> reply.accept(ofControl.plus(new Share(count.used(), count.unused()))));
    }

    @Override
    public void count(String account, LoopContext asker, QuotaKey key, boolean reclaim, Consumer<Count> result) {
        Consumer<Share> addLocal = remote -> local.count(account, asker, key, reclaim, count -> {
            Share all = remote.plus(new Share(count.used(), count.unused()));
            result.accept(new Count(all.used, all.unused, count.streams()));
        });
        control.execute(() -> gather(
                new Question(account, key, reclaim), remote -> asker.loop().execute(() -> addLocal.accept(remote))));
    }

    private void gather(Question question, Consumer<Share> done) {
        HostedAccount account = control.account(question.account);
        List<Share> shares = new ArrayList<>();
        Countdown all = new Countdown(() -> done.accept(shares.stream().reduce(Share.NONE, Share::plus)));
        for (String region : account.context().spansRegions() ? others.of(account) : List.<String>of()) {
            if (others.reachable(region)) {
                Runnable answered = all.part();
                rpc.ask(region, COUNT, question, Share.class, TIMEOUT_NANOS, share -> {
                    shares.add(share == null ? lastReported(account, region, question.key) : share);
                    answered.run();
                });
            } else {
                shares.add(lastReported(account, region, question.key));
            }
        }
        all.start();
    }

    private static Share lastReported(HostedAccount account, String region, QuotaKey key) {
        Resources.Usage usage = account.context().remote().usage(region, key.tier());
        long used = switch (key.resource()) {
            case MEMORY -> Math.max(usage.memory(), usage.reservedMemory());
            case STORAGE -> Math.max(usage.storage(), usage.reservedStorage());
            case CONSUMERS -> usage.consumers();
        };
        return new Share(used, 0);
    }
}
