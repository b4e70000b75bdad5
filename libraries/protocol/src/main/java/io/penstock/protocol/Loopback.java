package io.penstock.protocol;

import java.net.InetAddress;

/** Tells whether traffic to a host stays on this machine, without asking a name server. */
public final class Loopback {
    private Loopback() {}

    /** @param host a name or an IP address, IPv6 with or without brackets */
    public static boolean is(String host) {
        try {
            return host.equalsIgnoreCase("localhost")
                    || InetAddress.ofLiteral(host).isLoopbackAddress();
        } catch (IllegalArgumentException _) {
            return false;
        }
    }
}
