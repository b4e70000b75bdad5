package io.penstock.jetstream.sourcing;

import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.jetstream.stream.StreamLeader;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tells a lost consumer from a slow link. The answer to a request crosses the link behind all that the origin sent before,
 * so a consumer that is still silent by then has sent nothing. It serves one silence. Owned by the loop.
 */
final class SilenceProbe {
    private final StreamLeader stream;
    private final ConsumerRequest.Message request;
    private final String inbox;
    private final InternalSubscription subscription;
    private final AtomicBoolean answered = new AtomicBoolean();

    SilenceProbe(StreamLeader stream, ConsumerRequest.Message request) {
        this.stream = stream;
        this.request = request;
        this.inbox = "$JSC.R." + Handshake.token(stream);
        this.subscription = stream.account().client().subscribe(inbox, _ -> answered.set(true));
    }

    void send() {
        stream.account().request(request.subject(), inbox, request.headers(), request.body());
    }

    boolean answered() {
        return answered.get();
    }

    void close() {
        subscription.close();
    }
}
