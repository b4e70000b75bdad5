package io.penstock.broker.routing;

import io.penstock.broker.Connection;
import io.penstock.broker.internal.OwnConsumers;
import io.penstock.broker.sharing.HeaderBlock;
import io.penstock.broker.transport.Slice;

/** Tells a consumer's leader whose pull or acknowledgement it gets, if the sender may use only its {@link OwnConsumers}. */
final class OwnerHeader {
    private OwnerHeader() {}

    static void addTo(Envelope message) {
        Slice route = message.subjectSlice();
        Connection sender = route.isEmpty() || route.at(0) != '$' ? null : message.connection();
        if (sender == null || sender.permissions().ownConsumers().isEmpty()) {
            return;
        }
        String owner = sender.permissions().ownConsumers().requiredOwner(message.route());
        if (owner != null) {
            message.content().setHeaders(HeaderBlock.with(message.headers(), OwnConsumers.HEADER, owner));
        }
    }
}
