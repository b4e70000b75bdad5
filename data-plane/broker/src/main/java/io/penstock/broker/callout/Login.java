package io.penstock.broker.callout;

import io.penstock.broker.ConnectRequest;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.Identity;

/**
 * A connection that waits for a callout.
 *
 * @param sentinel the verified user JWT that led to the callout in operator mode, else {@link Identity#ANONYMOUS}
 */
public record Login(ConnectRequest request, ConnectionInfo connection, Identity sentinel) {

    /** The name that the client gave for itself, without secrets; empty when it gave none. */
    public String user() {
        if (request.nkey() != null) {
            return request.nkey();
        }
        if (request.user() != null) {
            return request.user();
        }
        if (sentinel.nkey() != null) {
            return sentinel.nkey();
        }
        return request.token() == null ? "" : "[REDACTED]";
    }
}
