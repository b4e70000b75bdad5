package io.penstock.broker.hold;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.penstock.broker.internal.EventIds;
import io.penstock.broker.internal.HoldAck;
import io.penstock.broker.internal.InboundMessage;
import io.penstock.broker.internal.InternalClient;
import java.util.function.ObjLongConsumer;

/** The inbox on which leaders answer one connection's progress acks with a higher hold. Owned by the connection's loop. */
final class RaisedHolds {
    /** No stream takes these subjects, and they cross no leaf link. */
    private final String prefix = "$JSC.R." + EventIds.next() + ".";

    private final InternalClient client;
    private final ObjLongConsumer<String> raise;

    /** Null until an ack needs it. */
    private InternalClient.InternalSubscription subscription;

    /** @param raise gets an ack subject and the new hold, on any thread */
    RaisedHolds(InternalClient client, ObjLongConsumer<String> raise) {
        this.client = client;
        this.raise = raise;
    }

    /** The reply subject for an ack, or null if it needs no answer. */
    String replyTo(HoldTable.Ack ack) {
        if (ack.returns()) {
            return null;
        }
        if (subscription == null) {
            subscription = client.subscribe(prefix + ">", this::receive);
        }
        return prefix + ack.subject();
    }

    private void receive(InboundMessage answer) {
        byte[] body = new byte[answer.payloadLength()];
        answer.copyPayload(body, 0);
        long hold = HoldAck.Progress.raisedHold(new String(body, ISO_8859_1));
        if (hold > 0) {
            raise.accept(answer.subject().substring(prefix.length()), hold);
        }
    }

    void close() {
        if (subscription != null) {
            subscription.close();
        }
    }
}
