package io.penstock.broker.options;

import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The proxies whose word on a client's address is believed, in {@code X-Forwarded-For} or a PROXY header. */
public record TrustedProxies(List<Network> networks) {
    public static final TrustedProxies NONE = new TrustedProxies(List.of());

    /** An address and a number of leading bits. */
    public record Network(InetAddress address, int bits) {
        /** @throws IllegalArgumentException when the text is neither an IP address nor a CIDR block */
        public static Network parse(String text) {
            String[] parts = text.strip().split("/", 2);
            InetAddress address = NetUtil.createInetAddressFromIpAddressString(parts[0]);
            int most = address == null ? 0 : address.getAddress().length * Byte.SIZE;
            if (address == null
                    || (parts.length == 2 && (!parts[1].matches("[0-9]{1,3}") || Integer.parseInt(parts[1]) > most))) {
                throw new IllegalArgumentException(
                        "\"" + text + "\" is neither an IP address nor a CIDR block such as 10.0.0.0/8");
            }
            return new Network(address, parts.length == 2 ? Integer.parseInt(parts[1]) : most);
        }

        boolean contains(InetAddress other) {
            byte[] own = address.getAddress();
            byte[] theirs = other.getAddress();
            return own.length == theirs.length
                    && new BigInteger(1, own).xor(new BigInteger(1, theirs)).bitLength()
                            <= own.length * Byte.SIZE - bits;
        }

        @Override
        public String toString() {
            return NetUtil.toAddressString(address) + "/" + bits;
        }
    }

    /** An address followed by a port, as some load balancers write it. */
    private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[0-9.]+):[0-9]{1,5}");

    public TrustedProxies {
        networks = List.copyOf(networks);
    }

    /**
     * The address of the client. Each proxy appends the address of its own peer, so the list is read from the right up
     * to the first address that is no trusted proxy; the client may have written whatever stands left of it.
     *
     * @param peer the address of the socket
     * @param forwardedFor all values of the header, in their order
     * @return null when a trusted proxy reports something that is no address
     */
    public InetAddress client(InetAddress peer, List<String> forwardedFor) {
        String[] hops = forwardedFor.isEmpty()
                ? new String[0]
                : String.join(",", forwardedFor).split(",", -1);
        InetAddress client = peer;
        for (int i = hops.length - 1; i >= 0 && client != null && trusts(client); i--) {
            String hop = hops[i].strip();
            Matcher withPort = WITH_PORT.matcher(hop);
            client = NetUtil.createInetAddressFromIpAddressString(withPort.matches() ? withPort.group(1) : hop);
        }
        return client;
    }

    boolean trusts(InetAddress address) {
        return networks.stream().anyMatch(network -> network.contains(address));
    }
}
