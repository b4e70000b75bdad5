package io.penstock.connectors.spi;

import io.penstock.connectorapi.Cause;
import io.penstock.egress.AddressPolicy;
import io.penstock.egress.AddressPolicy.Verdict;
import io.penstock.egress.Resolver;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/** Keeps connectors out of the service's own network. Callers connect only to the addresses that it returns. Thread-safe. */
public final class NetworkGuard {
    private final AddressPolicy policy;
    private final Resolver resolver;

    public NetworkGuard(AddressPolicy policy, Resolver resolver) {
        this.policy = policy;
        this.resolver = resolver;
    }

    /**
     * Resolves a name or literal once and checks every address. Blocks for the look-up.
     *
     * @throws ConnectorException with the same reason for unknown and refused names, so tenants cannot discover internal names
     */
    public List<InetAddress> resolve(String host, boolean tls) {
        Optional<InetAddress> literal = literal(host);
        List<InetAddress> addresses = literal.map(List::of).orElseGet(() -> resolver.resolve(host));
        List<Verdict> verdicts = addresses.stream()
                .map(address -> policy.judge(address.getAddress()))
                .toList();
        if (verdicts.isEmpty() || verdicts.contains(Verdict.REFUSED)) {
            String remedy = " The operator can allow a private network with penstock.connectors.allow.";
            throw literal.isPresent() || host.equalsIgnoreCase("localhost")
                    ? ConnectorException.retry(
                            Cause.ADDRESS_DENIED, "Connectors may not connect to " + host + "." + remedy)
                    : ConnectorException.retry(
                            Cause.NAME_LOOKUP, host + " is unknown, or its address is not public." + remedy);
        }
        if (!tls && verdicts.contains(Verdict.PUBLIC)) {
            throw ConnectorException.retry(Cause.TLS, host + " has a public address, so the connector must use TLS.");
        }
        return addresses;
    }

    private static Optional<InetAddress> literal(String host) {
        try {
            return Optional.of(InetAddress.ofLiteral(host));
        } catch (IllegalArgumentException notALiteral) {
            return Optional.empty();
        }
    }
}
