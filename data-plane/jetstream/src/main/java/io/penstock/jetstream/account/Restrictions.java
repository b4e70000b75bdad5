package io.penstock.jetstream.account;

import io.penstock.broker.internal.Restriction;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.state.Headers;
import io.penstock.jetstream.stream.PubAcks;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.concurrent.atomic.AtomicInteger;

/** What an account's restriction means for its streams. Leaders decide it before the log, so replicas stay equal. */
public final class Restrictions {
    /** Answers to dropped publishes that may wait for the loop. Further publishers get only the broker's error. */
    private static final int MAX_WAITING_ANSWERS = 256;

    private final GroupHost host;
    private final AtomicInteger waitingAnswers = new AtomicInteger();

    public Restrictions(GroupHost host) {
        this.host = host;
    }

    static ApiError error(Restriction restriction) {
        ApiError plain = JsError.ACCOUNT_RESOURCES_EXCEEDED.of();
        return new ApiError(plain.code(), plain.errCode(), plain.description() + ": " + restriction.describe());
    }

    /**
     * Refuses a new or larger stream in a restricted account.
     *
     * @param before the stream's configuration so far, null for a new one
     */
    public static void checkStream(HostedAccount account, StreamConfig config, StreamConfig before) {
        if (account.restriction().blocksGrowth() && (before == null || enlarges(config, before))) {
            throw new JsException(error(account.restriction()));
        }
    }

    private static boolean enlarges(StreamConfig config, StreamConfig before) {
        if (config.numReplicas() > before.numReplicas()) {
            return true;
        }
        return before.maxBytes() > 0 && (config.maxBytes() <= 0 || config.maxBytes() > before.maxBytes());
    }

    /** Answers a publish that the broker dropped, if a stream would have answered it. Any thread. */
    public void publishDropped(String accountName, String subject, String reply) {
        if (waitingAnswers.incrementAndGet() > MAX_WAITING_ANSWERS) {
            waitingAnswers.decrementAndGet();
            return;
        }
        host.loop().execute(() -> {
            waitingAnswers.decrementAndGet();
            HostedAccount account = host.enabled(accountName);
            StreamConfig stream = account == null ? null : streamFor(account, subject);
            if (stream != null && !stream.noAck() && account.restriction().blocksGrowth()) {
                byte[] answer = new PubAcks(stream.name(), "").refused(error(account.restriction()));
                account.send(reply, null, Headers.NONE, answer);
            }
        });
    }

    private StreamConfig streamFor(HostedAccount account, String subject) {
        return host.census().configs(account).stream()
                .filter(config -> Interest.covers(config.subjects(), subject))
                .findFirst()
                .orElse(null);
    }
}
