package io.penstock.jetstream.api.stream;

import io.penstock.broker.internal.ReadMarks;
import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.RaftGroup;
import io.penstock.jetstream.config.ReplicaCount;
import io.penstock.jetstream.group.Freshness;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.sourcing.MirrorReads;
import io.penstock.jetstream.state.Phase;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.time.ClusterTimeouts;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * Direct gets that need the leader with its lease, or a replica with all that was acknowledged to their client. They wait
 * for that, and are then answered here or sent on. Owned by the loop.
 */
final class WaitingGets {
    private static final long POLL_NANOS = 20_000_000L;

    /** Bounds the waiting gets of one account. */
    private static final int MAX_WAITING_BYTES = 4 << 20;

    /** What a waiting get holds beside its subjects, headers and body. */
    private static final int GET_BYTES = 512;

    private final BiConsumer<ApiCall, String[]> answer;
    private final Map<String, Integer> waitingBytes = new HashMap<>();

    WaitingGets(BiConsumer<ApiCall, String[]> answer) {
        this.answer = answer;
    }

    /** Returns false for a get that this replica may answer as it is. */
    boolean take(ApiCall call, String[] tokens) {
        HostedAccount account = call.account();
        if (!account.host().clustered()) {
            return false;
        }
        String name = Subjects.toUtf8(tokens[4]);
        StreamMachine stream = account.machine(name);
        StreamConfig config = stream == null ? account.streamConfig(name) : stream.config();
        if (config != null && ReplicaCount.readsAtLeader(account.limits(), config)) {
            answerAsLeader(call, tokens, name);
            return true;
        }
        Need need = stream == null ? null : need(call, config);
        if (need == null || isMet(need, account, name)) {
            if (stream == null || "stale".equals(call.consistency()) || isRecent(call, name)) {
                return false;
            }
            need = new Need(call.heard() - Freshness.MOST_BEHIND_NANOS, true);
        }
        answerAsReplica(call, tokens, name, need);
        return true;
    }

    /**
     * @param until the answer must show what was acknowledged before this moment of the steady clock
     * @param certain false if the client only may have written
     */
    private record Need(long until, boolean certain) {}

    /** Null if any answer will do. */
    private static Need need(ApiCall call, StreamConfig config) {
        if ("stale".equals(call.consistency())) {
            return null;
        }
        // Acks carry a promoted stream's first name, so the client's node cannot match them with this get.
        if (!call.askedName(config.name()).equals(Failover.firstName(config))) {
            return new Need(call.heard(), true);
        }
        return marked(call);
    }

    /** Whether a mirror that answers for its origin may lack a write of this get's client. */
    static boolean isAheadOf(ApiCall call, StreamLeader mirror) {
        Need need = "stale".equals(call.consistency()) ? null : marked(call);
        return need != null && need.certain() && MirrorReads.mayLack(mirror, need.until());
    }

    private static Need marked(ApiCall call) {
        if (call.headers().length == 0) {
            return null;
        }
        String acked = Headers.value(call.headers(), ReadMarks.ACKED);
        String age = acked == null ? Headers.value(call.headers(), ReadMarks.CONNECTED) : acked;
        try {
            return age == null ? null : new Need(call.heard() - Math.max(0, Long.parseLong(age)), acked != null);
        } catch (NumberFormatException _) {
            return null;
        }
    }

    private static boolean isMet(Need need, HostedAccount account, String name) {
        GroupContext group = account.streams().groupOf(name);
        StreamMachine stream = account.machine(name);
        if (group == null || stream == null) {
            return false;
        }
        return (stream.phase() == Phase.SERVING && group.freshness().hasAllUntil(need.until())) || leads(account, name);
    }

    /** A replica without a majority in reach still hears gets, for the clients that prefer an old value to none. */
    private static boolean isRecent(ApiCall call, String name) {
        GroupContext group = call.account().streams().groupOf(name);
        return group == null
                || !group.replicated()
                || group.freshness().hasAllUntil(call.heard() - Freshness.MOST_BEHIND_NANOS);
    }

    private static boolean leads(HostedAccount account, String name) {
        StreamLeader leader = account.stream(name);
        return leader != null && leader.group().sure() && !leader.mayBeStale();
    }

    private void answerAsLeader(ApiCall call, String[] tokens, String name) {
        if (leads(call.account(), name)) {
            answer.accept(call, tokens);
            return;
        }
        await(call, null, () -> {
            if (call.account().stream(name) != null || !sendOn(call)) {
                answerAsLeader(call, tokens, name);
            }
        });
    }

    private void answerAsReplica(ApiCall call, String[] tokens, String name, Need need) {
        GroupContext group = call.account().streams().groupOf(name);
        boolean behind = group != null && !group.freshness().hasAllUntil(need.until());
        await(call, behind ? group.freshness() : null, () -> {
            GroupContext present = call.account().streams().groupOf(name);
            if (isMet(need, call.account(), name) && isRecent(call, name)) {
                answer.accept(call, tokens);
            } else if ((present != null && present.current()) || !sendOn(call)) {
                answerAsReplica(call, tokens, name, need);
            }
        });
    }

    /** Runs {@code then} once this replica has all that was committed before the get, or refuses the get. */
    void afterReadIndex(ApiCall call, RaftGroup raft, Runnable then) {
        var _ = raft.readIndex().whenComplete((_, failure) -> {
            if (failure == null) {
                then.run();
            } else {
                await(call, null, () -> retryReadIndex(call, raft, then));
            }
        });
    }

    /** A read index can take longer than the get has left. */
    private void retryReadIndex(ApiCall call, RaftGroup raft, Runnable then) {
        GroupLoop loop = call.account().host().loop();
        CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
        long left = ClusterTimeouts.REQUEST_WAIT_NANOS - (loop.steady() - call.heard());
        GroupLoop.Timer deadline = loop.schedule(Math.max(0, left) + 1, () -> confirmed.complete(false));
        var _ = raft.readIndex().whenComplete((_, failure) -> confirmed.complete(failure == null));
        var _ = confirmed.thenAccept(current -> {
            deadline.cancel();
            if (current) {
                then.run();
            } else {
                await(call, null, () -> retryReadIndex(call, raft, then));
            }
        });
    }

    /** Runs {@code next} after a pause, or refuses the get. With {@code behind}, the pause ends when that has caught up. */
    private void await(ApiCall call, Freshness behind, Runnable next) {
        HostedAccount account = call.account();
        GroupLoop loop = account.host().loop();
        int bytes = GET_BYTES
                + call.subject().length()
                + call.reply().length()
                + call.headers().length
                + call.body().length;
        if (loop.steady() - call.heard() > ClusterTimeouts.REQUEST_WAIT_NANOS
                || waitingBytes.getOrDefault(account.name(), 0) + bytes > MAX_WAITING_BYTES) {
            DirectReply.status(call, "503 No Leader", "");
            return;
        }
        waitingBytes.merge(account.name(), bytes, Integer::sum);
        Runnable resume = () -> {
            waitingBytes.computeIfPresent(account.name(), (_, all) -> all == bytes ? null : all - bytes);
            next.run();
            account.host().soon();
        };
        if (behind == null) {
            loop.schedule(POLL_NANOS, resume);
            return;
        }
        behind.refresh(caughtUp -> {
            if (caughtUp) {
                loop.execute(resume);
            } else {
                loop.schedule(POLL_NANOS, resume);
            }
        });
    }

    private static boolean sendOn(ApiCall call) {
        return call.account().context().request(call.subject(), call.reply(), call.headers(), call.body());
    }
}
