package io.penstock.jetstream.cluster;

import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.hosting.GroupUsage;
import io.penstock.jetstream.cluster.meta.MetaState;
import io.penstock.jetstream.cluster.rpc.PeerRequest;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.loop.Slices;
import io.penstock.jetstream.quota.Count;
import io.penstock.jetstream.quota.QuotaKey;
import io.penstock.jetstream.quota.StreamAmount;
import io.penstock.jetstream.stream.StreamLeader;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Adds up one census on the loop that asked for it. */
final class QuotaSum {
    private final MetaState state;
    private final HostedAccount account;
    private final QuotaKey key;
    private final List<PeerRequest.QuotaCountReply> replies;
    private final GroupUsage usage;
    private final Map<String, Long> amounts = new HashMap<>();
    private final Map<String, Long> byGroup = new HashMap<>();

    /** @param replies of the other nodes, and of this node's other loops */
    QuotaSum(
            MetaState state,
            HostedAccount account,
            QuotaKey key,
            List<PeerRequest.QuotaCountReply> replies,
            GroupUsage usage) {
        this.state = state;
        this.account = account;
        this.key = key;
        this.replies = replies;
        this.usage = usage;
    }

    /** Sums the replies in slices. The streams that this loop leads are read in the turn that gives the result. */
    void run(Executor loop, Consumer<Count> done) {
        Slices.forEach(
                loop, state.accountStreams(account.name()).iterator(), stream -> set(stream, reported(stream)), () -> {
                    for (StreamLeader leader : account.streams().all()) {
                        StreamAssignment stream = state.stream(account.name(), leader.name());
                        StreamAmount here = account.streams().amount(key, leader.name());
                        if (stream != null && stream.generation() == here.generation()) {
                            set(stream, Math.max(here.amount(), reportedByLeader(stream)));
                        }
                    }
                    done.accept(total());
                });
    }

    /** The amount by the stream's leader; without one, the most that a follower has. */
    private long reported(StreamAssignment stream) {
        long amount = reportedByLeader(stream);
        if (amount >= 0) {
            return amount;
        }
        StreamAmount here = account.streams().amount(key, stream.stream());
        amount = here != null && here.generation() == stream.generation() ? here.amount() : 0;
        for (PeerRequest.QuotaCountReply reply : replies) {
            amount = Math.max(amount, reply.followed().getOrDefault(stream.generation(), 0L));
        }
        return amount;
    }

    /** -1 when no reply is from the stream's leader. */
    private long reportedByLeader(StreamAssignment stream) {
        long amount = -1;
        for (PeerRequest.QuotaCountReply reply : replies) {
            amount = Math.max(amount, reply.led().getOrDefault(stream.generation(), -1L));
        }
        return amount;
    }

    /** Counts a stream with this amount, in place of an earlier one. */
    private void set(StreamAssignment stream, long amount) {
        Long before = amounts.put(stream.stream(), amount);
        long sum = byGroup.getOrDefault(stream.group(), 0L);
        // A sum that has reached its ceiling stays there.
        if (sum < QuotaKey.MAX_AMOUNT) {
            long rest = before == null ? sum : sum - counted(stream, before);
            byGroup.put(stream.group(), QuotaKey.plus(rest, counted(stream, amount)));
        }
    }

    /** A stream that is being scaled needs room for either end, because the move may be cancelled. */
    private long counted(StreamAssignment stream, long amount) {
        return Math.max(key.count(stream.config(), amount), key.count(state.desired(stream), amount));
    }

    private Count total() {
        Set<String> ledGroups = new HashSet<>();
        long used = 0;
        long unused = 0;
        for (PeerRequest.QuotaCountReply reply : replies) {
            ledGroups.addAll(reply.groups());
            unused = QuotaKey.plus(unused, QuotaKey.plus(reply.held(), reply.unused()));
        }
        for (Map.Entry<String, Long> group : byGroup.entrySet()) {
            long reported =
                    ledGroups.contains(group.getKey()) ? 0 : usage.lastReported(group.getKey(), account.name(), key);
            used = QuotaKey.plus(used, Math.max(group.getValue(), reported));
        }
        return new Count(used, unused, amounts);
    }
}
