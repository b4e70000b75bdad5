package io.penstock.broker.leaf;

import io.penstock.broker.tls.TlsOptions;
import java.time.Duration;
import java.util.List;

/**
 * Where and how leaf nodes connect to this node.
 *
 * @param port 0 for a free one
 * @param advertise {@code host[:port]} told to leaf nodes in place of the bound address, or null
 * @param noAdvertise whether leaf nodes are told no addresses
 * @param tls null for links in the clear
 * @param minVersion the oldest version of a server that may connect, or null
 */
public record LeafListener(
        String host,
        int port,
        String advertise,
        boolean noAdvertise,
        Authorization authorization,
        TlsOptions tls,
        ServerVersion minVersion,
        LeafCompression compression) {
    public static final int DEFAULT_PORT = 7422;

    /**
     * The {@code authorization} block. Without users, leaf nodes log in as clients do.
     *
     * @param account the account of users that name none and of anonymous leaf nodes, or null for the global one
     * @param mapsCertificates whether the certificate names the user
     * @param timeout for the whole handshake, without that of TLS
     */
    public record Authorization(List<User> users, String account, boolean mapsCertificates, Duration timeout) {
        /** Longer than that of clients: the handshake has two round trips, on links that may be slow. */
        public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

        public static final Authorization NONE = new Authorization(List.of(), null, false, DEFAULT_TIMEOUT);

        public Authorization {
            users = List.copyOf(users);
        }
    }

    /** A user of the leaf node port, with a name or a public nkey. Absent values are null. */
    public record User(String name, String password, String nkey, String account) {
        @Override
        public String toString() {
            return name == null ? nkey : name;
        }
    }
}
