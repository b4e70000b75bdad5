package io.penstock.jetstream.node;

import io.penstock.jetstream.api.catalog.ChangeQueue;
import io.penstock.jetstream.api.cluster.AccountInfo;
import io.penstock.jetstream.api.cluster.Adoption;
import io.penstock.jetstream.api.cluster.BalancerApi;
import io.penstock.jetstream.api.cluster.ClusterCatalog;
import io.penstock.jetstream.api.cluster.ClusterChanges;
import io.penstock.jetstream.api.cluster.LeaderRouting;
import io.penstock.jetstream.api.cluster.MetadataReads;
import io.penstock.jetstream.api.cluster.RequestTakeover;
import io.penstock.jetstream.api.cluster.StreamLists;
import io.penstock.jetstream.api.cluster.SystemApi;
import io.penstock.jetstream.cluster.membership.ClusterSettings;
import io.penstock.jetstream.cluster.membership.JoiningNodes;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.jetstream.host.GroupHosts;

/** Builds the parts of the API that a member of a cluster has. */
record ClusterApiWiring(ClusterCatalog catalog, SystemApi system, Adoption adoption, RequestTakeover takeover) {
    static ClusterApiWiring of(GroupHosts hosts, ClusterSettings settings, ClusterParts parts) {
        MetaMachine machine = parts.machine();
        PeerRpc rpc = parts.rpc();
        ChangeQueue queue = new ChangeQueue(ClusterChanges.MAX_WAITING_CHANGES);
        StreamLists lists = new StreamLists(hosts, machine, rpc);
        JoiningNodes joining =
                new JoiningNodes(machine, parts.statuses(), rpc, hosts.control().loop(), settings.name());
        RequestTakeover takeover = new RequestTakeover(hosts, machine, rpc, settings.name());
        ClusterCatalog catalog = new ClusterCatalog(
                machine,
                new LeaderRouting(hosts, machine, parts.membership(), joining, rpc, takeover),
                lists,
                new AccountInfo(settings.name(), hosts, machine, rpc, parts.usage(), parts.meter()),
                new ClusterChanges(hosts, machine, parts.placer(), lists, queue),
                takeover,
                new MetadataReads(machine, rpc));
        return new ClusterApiWiring(
                catalog,
                new SystemApi(
                        hosts.control(),
                        machine,
                        parts.placer(),
                        settings,
                        parts.membership(),
                        new BalancerApi(settings.cluster(), machine, parts.balancer())),
                new Adoption(hosts, machine, queue, rpc),
                takeover);
    }
}
