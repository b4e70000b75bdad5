package io.penstock.broker.routing;

import io.penstock.broker.Connection;
import io.penstock.broker.internal.OwnConsumers;
import io.penstock.broker.sharing.HeaderBlock;
import io.penstock.broker.transport.Slice;

/** Tells a consumer's leader whose pull or acknowledgement it gets, if the sender may use only its {@link OwnConsumers}. */
final class OwnerHeader {
    private static final String PULL = ".API.CONSUMER.MSG.NEXT.";
    private static final String ACK = "$JS.ACK.";

    /** From this many tokens on, an acknowledgement has a domain and an account before its stream. */
    private static final int LONG_ACK_TOKENS = 11;

    private OwnerHeader() {}

    static void addTo(Envelope message) {
        Slice route = message.subjectSlice();
        Connection sender = route.isEmpty() || route.at(0) != '$' ? null : message.connection();
        if (sender == null || sender.permissions().ownConsumers().isEmpty()) {
            return;
        }
        String subject = message.route();
        String[] tokens = subject.split("\\.", -1);
        int stream = subject.startsWith(ACK)
                ? (tokens.length < LONG_ACK_TOKENS ? 2 : 4)
                : subject.startsWith("$JS.") && subject.contains(PULL) ? tokens.length - 2 : tokens.length;
        String owner = stream + 1 < tokens.length
                ? sender.permissions()
                        .ownConsumers()
                        .requiredOwner(OwnConsumers.PULL, tokens[stream], tokens[stream + 1])
                : null;
        if (owner != null) {
            message.content().setHeaders(HeaderBlock.with(message.headers(), OwnConsumers.HEADER, owner));
        }
    }
}
