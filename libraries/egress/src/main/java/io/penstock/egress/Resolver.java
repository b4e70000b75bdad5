package io.penstock.egress;

import java.net.InetAddress;
import java.util.List;

/** Looks host names up. */
public interface Resolver {
    /** Every address of the name; empty when it has none or the lookup fails. Blocks for a bounded time. */
    List<InetAddress> resolve(String host);
}
