package io.penstock.broker.route;

import io.penstock.broker.tls.TlsOptions;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** How a listener for other servers lets them in: the part that the {@code cluster} and {@code gateway} blocks share. */
public interface PeerAdmission {
    /** The name of the block in the configuration. */
    String block();

    /** Null for connections in the clear. */
    TlsOptions tls();

    /** Names of which a caller's certificate must have one, in place of the password; empty for none. */
    Set<CallerName> callerNames();

    /** Null when callers show no name. */
    String user();

    String password();

    Duration authTimeout();

    /** The addresses of other servers that the configuration names. */
    List<RouteAddress> knownAddresses();

    /** Whether a caller must show user and password. */
    default boolean asksForPassword() {
        return user() != null && callerNames().isEmpty();
    }
}
