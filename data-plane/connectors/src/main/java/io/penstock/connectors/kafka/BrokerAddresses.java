package io.penstock.connectors.kafka;

import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.Remote;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.HostResolver;

/**
 * Resolves one connector's bootstrap and advertised hosts through the network guard. Thread-safe.
 *
 * <p>Kafka's client looks up bootstrap names by itself before it asks its resolver. It therefore gets placeholder
 * addresses, which this class maps back to the names.
 */
final class BrokerAddresses implements HostResolver {
    private final Remote remote;
    private final Map<String, String> hostsByPlaceholder = new HashMap<>();
    private final List<String> bootstrapServers = new ArrayList<>();
    private final AtomicReference<ConnectorException> refusal = new AtomicReference<>();

    BrokerAddresses(Remote remote) {
        this.remote = remote;
        for (String server : remote.definition().kafka().bootstrapServers()) {
            int number = bootstrapServers.size() + 1;
            String placeholder = "0.0." + number / 256 + "." + number % 256;
            hostsByPlaceholder.put(placeholder, host(server));
            bootstrapServers.add(placeholder + ":" + port(server));
        }
    }

    static String host(String server) {
        return server.substring(0, server.lastIndexOf(':')).replace("[", "").replace("]", "");
    }

    static int port(String server) {
        return Integer.parseInt(server.substring(server.lastIndexOf(':') + 1));
    }

    List<String> bootstrapServers() {
        return bootstrapServers;
    }

    /** Returns and clears the last refusal of an advertised host. Kafka's client only logs it. */
    Optional<ConnectorException> takeRefusal() {
        return Optional.ofNullable(refusal.getAndSet(null));
    }

    @Override
    public InetAddress[] resolve(String requested) throws UnknownHostException {
        String host = hostsByPlaceholder.getOrDefault(requested, requested);
        try {
            List<InetAddress> named = new ArrayList<>();
            for (InetAddress address :
                    remote.guard().resolve(host, remote.definition().tls().enabled())) {
                // The client checks the broker's certificate against the name attached to the address.
                named.add(InetAddress.getByAddress(host, address.getAddress()));
            }
            return named.toArray(InetAddress[]::new);
        } catch (ConnectorException e) {
            if (!hostsByPlaceholder.containsKey(requested)) {
                refusal.set(ConnectorException.retry(
                        e.category(), "Kafka advertises a broker that cannot be used. " + e.getMessage()));
            }
            throw new UnknownHostException(host);
        }
    }
}
