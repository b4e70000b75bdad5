package io.penstock.broker.context;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;

/** The addresses under which others reach this host. */
public final class OwnAddresses {
    private OwnAddresses() {}

    /** {@code host:port} of a listener. */
    public static List<String> of(String advertised, String host, InetSocketAddress bound) {
        if (advertised != null && !advertised.isEmpty()) {
            boolean hasPort = advertised.lastIndexOf(':') > advertised.lastIndexOf(']');
            return List.of(hasPort ? advertised : advertised + ":" + bound.getPort());
        }
        List<String> hosts = isAny(host) ? ownAddresses() : List.of(host);
        return hosts.stream().map(one -> hostPort(one, bound.getPort())).toList();
    }

    private static String hostPort(String host, int port) {
        return (host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
    }

    /** Whether dialling {@code target} reaches a listener that is bound to {@code host} on this machine. */
    public static boolean reaches(String target, String host) {
        return host.equals(target) || (isAny(host) && ownAddresses().contains(target));
    }

    public static boolean isAny(String host) {
        return host.isEmpty() || host.equals("0.0.0.0") || host.equals("::") || host.equals("[::]");
    }

    /** Addresses of this host that others can reach; the loopback one when there is no other. */
    public static List<String> ownAddresses() {
        List<String> found = new ArrayList<>();
        try {
            for (NetworkInterface one : NetworkInterface.networkInterfaces().toList()) {
                if (one.isUp() && !one.isLoopback()) {
                    one.inetAddresses()
                            .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                            .forEach(address -> found.add(text(address)));
                }
            }
        } catch (SocketException _) {
            // A host that hides its interfaces can only be reached by what is advertised.
            return List.of("127.0.0.1");
        }
        return found.isEmpty() ? List.of("127.0.0.1") : found;
    }

    private static String text(InetAddress address) {
        String text = address.getHostAddress();
        int zone = text.indexOf('%');
        return address instanceof Inet6Address && zone >= 0 ? text.substring(0, zone) : text;
    }
}
