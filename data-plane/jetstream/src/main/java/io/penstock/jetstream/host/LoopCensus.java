package io.penstock.jetstream.host;

import io.penstock.jetstream.account.Census;
import io.penstock.jetstream.loop.LoopContext;
import io.penstock.jetstream.quota.Count;
import io.penstock.jetstream.quota.Quota;
import io.penstock.jetstream.quota.QuotaKey;
import io.penstock.jetstream.quota.StreamAmount;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Counts what an account uses of a pooled limit on the loops of this node. Each loop takes part in the limit with a {@link
 * Quota} of its own, as the nodes of a cluster do.
 *
 * <p>The order of the questions matters. The control loop holds room for a new stream until a group loop shows the stream,
 * so it is asked first. The asker reads its own streams last, in the turn in which it decides.
 */
public final class LoopCensus implements Census {
    /**
     * What one loop has of a limit.
     *
     * @param held granted, and not shown by a stream yet
     * @param unused set aside or being asked for
     */
    public record Share(long held, long unused, List<StreamAmount> streams) {}

    private final GroupHosts hosts;

    public LoopCensus(GroupHosts hosts) {
        this.hosts = hosts;
    }

    @Override
    public void count(String account, LoopContext asker, QuotaKey key, boolean reclaim, Consumer<Count> result) {
        GroupHost own = hosts.byIndex(asker.index());
        List<GroupHost> control = own.isControl() ? List.of() : List.of(hosts.control());
        hosts.gather(
                control,
                host -> share(host, account, key, reclaim),
                own,
                first -> groupLoops(account, key, reclaim, own, true, rest -> {
                    rest.addAll(first);
                    result.accept(sum(key, rest));
                }));
    }

    /**
     * Gathers the shares of the group loops, and hands them over on the loop of {@code receiver}.
     *
     * @param asks whether the receiver's own quota is the one that asks, so that only its streams count
     */
    public void groupLoops(
            String account,
            QuotaKey key,
            boolean reclaim,
            GroupHost receiver,
            boolean asks,
            Consumer<List<Share>> result) {
        List<GroupHost> others = hosts.withAccount(account).stream()
                .filter(host -> host != receiver)
                .toList();
        hosts.gather(others, host -> share(host, account, key, reclaim), receiver, shares -> {
            shares.add(
                    asks
                            ? new Share(
                                    0, 0, receiver.account(account).streams().amounts(key))
                            : share(receiver, account, key, reclaim));
            result.accept(shares);
        });
    }

    /** The share of one loop; called on that loop. */
    public static Share share(GroupHost host, String name, QuotaKey key, boolean reclaim) {
        HostedAccount account = host.account(name);
        Quota quota = account.quotas().of(key);
        if (reclaim) {
            quota.reclaim();
            account.streams().reclaim(key);
        }
        return new Share(quota.held(), quota.unused(), account.streams().amounts(key));
    }

    private static Count sum(QuotaKey key, List<Share> shares) {
        Map<String, Long> streams = new HashMap<>();
        long used = 0;
        long unused = 0;
        for (Share share : shares) {
            unused = QuotaKey.plus(unused, QuotaKey.plus(share.held(), share.unused()));
            for (StreamAmount stream : share.streams()) {
                streams.put(stream.config().name(), stream.amount());
                used = QuotaKey.plus(used, key.count(stream.config(), stream.amount()));
            }
        }
        return new Count(used, unused, streams);
    }
}
