package io.penstock.egress;

import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Arrays;
import java.util.List;

/** Decides which IP addresses a tenant's webhook or connector may reach. */
public final class AddressPolicy {
    /** The special-purpose ranges of IANA's registries, multicast, and Azure's host address. */
    private static final List<Cidr> NOT_PUBLIC = ranges(List.of(
            "0.0.0.0/8",
            "10.0.0.0/8",
            "100.64.0.0/10",
            "127.0.0.0/8",
            "168.63.129.16/32",
            "169.254.0.0/16",
            "172.16.0.0/12",
            "192.0.0.0/24",
            "192.0.2.0/24",
            "192.88.99.0/24",
            "192.168.0.0/16",
            "198.18.0.0/15",
            "198.51.100.0/24",
            "203.0.113.0/24",
            "224.0.0.0/3",
            "2001::/23",
            "2001:db8::/32",
            "2002::/16",
            "3fff::/20"));

    private static final Cidr GLOBAL_IPV6 = Cidr.parse("2000::/3");
    private static final Cidr NAT64 = Cidr.parse("64:ff9b::/96");
    private static final byte[] MAPPED_PREFIX = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1};
    private static final int IPV4_BYTES = 4;
    private static final int IPV6_BYTES = 16;

    private final List<Cidr> allowed;
    private final List<Cidr> denied;
    private final List<byte[]> own;

    public enum Verdict {
        PUBLIC,
        /** In a range that the operator allows, where TLS is optional. */
        ALLOWED,
        REFUSED
    }

    /** {@code denied} wins over {@code allowed}. The machine's {@code own} addresses count as not public. */
    public AddressPolicy(List<String> allowed, List<String> denied, List<InetAddress> own) {
        this.allowed = ranges(allowed);
        this.denied = ranges(denied);
        this.own = own.stream().map(InetAddress::getAddress).toList();
    }

    public static List<InetAddress> ownAddresses() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .toList();
        } catch (SocketException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    public Verdict judge(byte[] given) {
        byte[] address = innerAddress(given);
        if (within(denied, given) || within(denied, address)) {
            return Verdict.REFUSED;
        }
        if (within(allowed, address)) {
            return Verdict.ALLOWED;
        }
        boolean routable = address.length == IPV4_BYTES || (GLOBAL_IPV6.covers(address) && !isIsatap(address));
        boolean ours = own.stream().anyMatch(one -> Arrays.equals(one, address));
        return routable && !ours && !within(NOT_PUBLIC, address) ? Verdict.PUBLIC : Verdict.REFUSED;
    }

    /** The IPv4 address that a mapped or NAT64 address leads to. The other forms of IPv4 inside IPv6 are never public. */
    private static byte[] innerAddress(byte[] address) {
        int prefix = MAPPED_PREFIX.length;
        boolean wraps = address.length == IPV6_BYTES
                && (NAT64.covers(address) || Arrays.equals(address, 0, prefix, MAPPED_PREFIX, 0, prefix));
        return wraps ? Arrays.copyOfRange(address, prefix, IPV6_BYTES) : address;
    }

    private static boolean isIsatap(byte[] address) {
        return (address[8] & 0xfc) == 0 && address[9] == 0 && address[10] == 0x5e && address[11] == (byte) 0xfe;
    }

    private static boolean within(List<Cidr> ranges, byte[] address) {
        return ranges.stream().anyMatch(range -> range.covers(address));
    }

    private static List<Cidr> ranges(List<String> texts) {
        return texts.stream().map(String::strip).map(Cidr::parse).toList();
    }
}
