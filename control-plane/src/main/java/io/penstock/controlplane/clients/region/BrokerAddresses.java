package io.penstock.controlplane.clients.region;

import java.util.List;

/** Where the control plane connects for an account. */
@FunctionalInterface
public interface BrokerAddresses {
    /** Client URLs of nodes, in the order in which to try them. May read the database. */
    List<String> of(String accountId);
}
