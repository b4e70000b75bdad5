package io.penstock.support.proxy;

import io.smallrye.common.net.CidrAddress;
import io.smallrye.common.net.Inet;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The entries of {@code quarkus.http.proxy.trusted-proxies}.
 *
 * @param others entries that are neither an address nor a network, such as host names
 */
public record Balancers(List<CidrAddress> networks, List<String> others) {
    public static final String KEY = "quarkus.http.proxy.trusted-proxies";

    private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[0-9.]+):[0-9]{1,5}");

    public static Balancers of(List<String> entries) {
        List<CidrAddress> networks = new ArrayList<>();
        List<String> others = new ArrayList<>();
        for (String entry : entries) {
            CidrAddress network = network(entry.strip());
            if (network != null) {
                networks.add(network);
            } else if (!entry.isBlank()) {
                others.add(entry.strip());
            }
        }
        return new Balancers(List.copyOf(networks), List.copyOf(others));
    }

    private static CidrAddress network(String entry) {
        if (entry.contains("/")) {
            return Inet.parseCidrAddress(entry);
        }
        InetAddress address = literal(entry);
        return address == null ? null : CidrAddress.create(address, address.getAddress().length * Byte.SIZE);
    }

    public boolean contains(InetAddress address) {
        return networks.stream().anyMatch(network -> network.matches(address));
    }

    /**
     * The client of a request that came through a listed balancer. Each balancer appends its peer to the header, so the
     * client is the last entry that is not listed; anything before that is the client's own text. At an entry that is
     * no address the search ends with the balancer that reported it.
     *
     * @param forwardedFor all values of {@code X-Forwarded-For}, in their order
     */
    public InetAddress client(InetAddress balancer, List<String> forwardedFor) {
        String[] hops = String.join(",", forwardedFor).split(",", -1);
        InetAddress client = balancer;
        for (int i = hops.length - 1; i >= 0; i--) {
            Matcher withPort = WITH_PORT.matcher(hops[i].strip());
            InetAddress hop = literal(withPort.matches() ? withPort.group(1) : hops[i].strip());
            if (hop == null) {
                break;
            }
            client = hop;
            if (!contains(hop)) {
                break;
            }
        }
        return client;
    }

    private static InetAddress literal(String text) {
        try {
            return InetAddress.ofLiteral(text);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }
}
