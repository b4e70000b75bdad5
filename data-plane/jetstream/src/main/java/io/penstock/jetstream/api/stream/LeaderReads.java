package io.penstock.jetstream.api.stream;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.config.ReplicaCount;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Direct gets that only a leader with the lease may answer. A get that meets a change of leader or the end of a move waits,
 * and is then answered here or sent on. Owned by the loop.
 */
final class LeaderReads {
    private static final long POLL_NANOS = 20_000_000L;
    private static final long MAX_WAIT_NANOS = 3_000_000_000L;

    /** Bounds the waiting gets of one account. */
    private static final int MAX_WAITING_BYTES = 1 << 20;

    /** What a waiting get holds beside its subjects, headers and body. */
    private static final int GET_BYTES = 512;

    private final BiConsumer<ApiCall, String[]> answer;
    private final Map<String, Integer> waitingBytes = new HashMap<>();

    LeaderReads(BiConsumer<ApiCall, String[]> answer) {
        this.answer = answer;
    }

    /** Returns false for a get that any replica may answer. */
    boolean take(ApiCall call, String[] tokens) {
        HostedAccount account = call.account();
        if (!account.host().clustered()) {
            return false;
        }
        String name = Subjects.toUtf8(tokens[4]);
        StreamMachine stream = account.machine(name);
        StreamConfig config = stream == null ? account.streamConfig(name) : stream.config();
        if (config == null || !ReplicaCount.readsAtLeader(account.limits(), config)) {
            return false;
        }
        answerOrWait(call, tokens, name);
        return true;
    }

    private void answerOrWait(ApiCall call, String[] tokens, String name) {
        HostedAccount account = call.account();
        StreamLeader leader = account.stream(name);
        if (leader != null && leader.group().sure() && !leader.mayBeStale()) {
            answer.accept(call, tokens);
            return;
        }
        GroupLoop loop = account.host().loop();
        int bytes = GET_BYTES
                + call.subject().length()
                + call.reply().length()
                + call.headers().length
                + call.body().length;
        if (loop.steady() - call.heard() > MAX_WAIT_NANOS
                || waitingBytes.getOrDefault(account.name(), 0) + bytes > MAX_WAITING_BYTES) {
            DirectReply.status(call, "503 No Leader", "");
            return;
        }
        waitingBytes.merge(account.name(), bytes, Integer::sum);
        loop.schedule(POLL_NANOS, () -> {
            waitingBytes.computeIfPresent(account.name(), (_, all) -> all == bytes ? null : all - bytes);
            if (account.stream(name) != null || !sendOn(call)) {
                answerOrWait(call, tokens, name);
            }
        });
    }

    private static boolean sendOn(ApiCall call) {
        return call.account().context().request(call.subject(), call.reply(), call.headers(), call.body());
    }
}
