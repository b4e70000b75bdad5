package io.penstock.jetstream.host;

import io.penstock.broker.internal.InternalClient;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import java.util.concurrent.atomic.AtomicInteger;

/** Answers the requests for which an {@link ApiQueue} has no room, without waiting for the loop. Any thread. */
final class RequestRefusals {
    private static final byte[] TO_PULL = Headers.status("409 Exceeded MaxWaiting", "");
    private static final byte[] TO_GET = Headers.status("429 Too Many Requests", "");

    private final GroupHosts hosts;
    private final AccountContext account;
    private final AtomicInteger unreported = new AtomicInteger();

    RequestRefusals(GroupHosts hosts, AccountContext account) {
        this.hosts = hosts;
        this.account = account;
    }

    void refuse(ApiCall call) {
        InternalClient client = account.shared().access().client();
        if (client == null || !isAnsweredHere(call)) {
            return;
        }
        if (call.reply() != null) {
            answer(client, call);
            client.flush();
        }
        if (unreported.getAndIncrement() == 0) {
            account.loopContext().loop().execute(() -> account.advisories().limitReached(unreported.getAndSet(0)));
        }
    }

    /** Every node of a cluster hears a request of the API, and another one may run it. */
    private boolean isAnsweredHere(ApiCall call) {
        if (call.scope() != CallScope.ACCOUNT
                || ApiSubjects.asksForMessages(call.subject())
                || !account.loopContext().distributed()) {
            return true;
        }
        String stream = ApiSubjects.leaderOf(call.subject());
        return stream == null
                ? hosts.catalog().leads()
                : account.shared().directory().get(stream) != null;
    }

    private static void answer(InternalClient client, ApiCall call) {
        if (ApiSubjects.asksForMessages(call.subject())) {
            client.publish(
                    call.reply(), null, ApiSubjects.isDirectGet(call.subject()) ? TO_GET : TO_PULL, Headers.NONE);
            return;
        }
        byte[] error = JetStreamJson.write(JetStreamJson.object()
                .put("type", "io.nats.jetstream.api.v1.system_response")
                .set("error", JetStreamJson.tree(JsError.STREAM_TOO_MANY_REQUESTS.of())));
        client.publish(call.reply(), null, Headers.NONE, error);
    }
}
