package io.penstock.jetstream.host;

import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.PublishFailure;
import io.penstock.broker.internal.Restriction;
import io.penstock.jetstream.account.LimitErrors;
import io.penstock.jetstream.account.Restrictions;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.stream.PubAcks;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Answers publishes that the broker dropped, if a stream would have answered them. Any thread. */
public final class DroppedPublishes {
    /** Answers that may wait for the control loop. Further publishers get only the broker's error. */
    private static final int MAX_WAITING_ANSWERS = 256;

    private final GroupHosts hosts;
    private final AtomicInteger waitingAnswers = new AtomicInteger();

    public DroppedPublishes(GroupHosts hosts) {
        this.hosts = hosts;
    }

    /** Refuses a publish, pull or direct get that was in flight while its stream left this node. */
    public void undelivered(String account, String subject, String reply) {
        InternalClient client = hosts.accounts().get(account).access().client();
        if (client != null && isForStream(account, subject)) {
            if (subject.startsWith("$JS.API.")) {
                client.noResponders(subject, reply);
            } else {
                PublishFailure.NOT_TAKEN.send(client, reply);
            }
            client.flush();
        }
    }

    private boolean isForStream(String account, String subject) {
        if (subject.startsWith("$JS.API.")) {
            return ApiSubjects.asksForMessages(subject);
        }
        StreamConfig stream =
                hosts.control().clustered() ? hosts.catalog().streamFor(account, Subjects.toUtf8(subject)) : null;
        return stream != null && !stream.noAck();
    }

    /** Answers a publish of a restricted account. */
    public void restricted(String account, String subject, String reply) {
        answer(account, subject, reply, now -> now.blocksGrowth() ? Restrictions.error(now) : null);
    }

    /** Answers a publish above the payload limit of its account or user. */
    public void tooLarge(String account, String subject, String reply, int limit) {
        answer(account, subject, reply, _ -> LimitErrors.payload(limit));
    }

    private void answer(String accountName, String subject, String reply, Function<Restriction, ApiError> refusal) {
        if (waitingAnswers.incrementAndGet() > MAX_WAITING_ANSWERS) {
            waitingAnswers.decrementAndGet();
            return;
        }
        hosts.control().loop().execute(() -> {
            waitingAnswers.decrementAndGet();
            HostedAccount account = hosts.control().enabled(accountName);
            StreamConfig stream = account == null ? null : hosts.streamFor(accountName, Subjects.toUtf8(subject));
            ApiError error = stream == null || stream.noAck()
                    ? null
                    : refusal.apply(account.context().restriction());
            if (error != null) {
                account.send(reply, null, Headers.NONE, new PubAcks(stream.name(), "").refused(error));
            }
        });
    }
}
