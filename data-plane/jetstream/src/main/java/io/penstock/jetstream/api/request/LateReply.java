package io.penstock.jetstream.api.request;

import io.penstock.broker.internal.InternalClient;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.state.header.Headers;
import java.util.function.Supplier;

/**
 * Repeats an answer that had no listener on this node. A request that arrives through the metadata can overtake its
 * client's inbox subscription, which arrives over a route. Owned by the loop.
 */
public final class LateReply {
    private static final long POLL_NANOS = 50_000_000L;
    private static final int MAX_POLLS = 40;

    private LateReply() {}

    /** Call this just before the answer is sent. */
    public static void repeatIfUnheard(ApiCall call, Supplier<byte[]> answer) {
        if (call.reply() != null && !hasListener(call.account(), call.reply())) {
            poll(call.account(), call.reply(), answer.get(), MAX_POLLS);
        }
    }

    private static void poll(HostedAccount account, String reply, byte[] answer, int left) {
        account.host().loop().schedule(POLL_NANOS, () -> {
            if (hasListener(account, reply)) {
                account.send(reply, null, Headers.NONE, answer);
            } else if (left > 1) {
                poll(account, reply, answer, left - 1);
            }
        });
    }

    private static boolean hasListener(HostedAccount account, String reply) {
        InternalClient client = account.client();
        return client != null && client.hasInterest(reply);
    }
}
