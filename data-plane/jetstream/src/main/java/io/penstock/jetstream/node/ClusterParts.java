package io.penstock.jetstream.node;

import io.penstock.jetstream.account.PlanRoom;
import io.penstock.jetstream.cluster.AssignmentFeed;
import io.penstock.jetstream.cluster.ClusterReports;
import io.penstock.jetstream.cluster.MetadataMemory;
import io.penstock.jetstream.cluster.Readiness;
import io.penstock.jetstream.cluster.ReplicaWatch;
import io.penstock.jetstream.cluster.StrandedGroups;
import io.penstock.jetstream.cluster.balance.BalancerRounds;
import io.penstock.jetstream.cluster.health.NodeHealth;
import io.penstock.jetstream.cluster.hosting.ContentsMeter;
import io.penstock.jetstream.cluster.hosting.GroupUsage;
import io.penstock.jetstream.cluster.hosting.LocalGroups;
import io.penstock.jetstream.cluster.membership.AccountLoader;
import io.penstock.jetstream.cluster.membership.ClusterSettings;
import io.penstock.jetstream.cluster.membership.MembershipStatus;
import io.penstock.jetstream.cluster.membership.StatusExchange;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.placement.GroupPlacer;
import io.penstock.jetstream.cluster.placement.HaAssetLimit;
import io.penstock.jetstream.cluster.placement.PlacementCandidates;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.GroupHosts;

/** Builds what a node knows of its cluster: its groups, the others' statuses, usage and placement. */
record ClusterParts(
        MetaMachine machine,
        PeerRpc rpc,
        LocalGroups groups,
        ContentsMeter meter,
        GroupUsage usage,
        AccountLoader accounts,
        StatusExchange statuses,
        MembershipStatus membership,
        StrandedGroups stranded,
        ReplicaWatch watch,
        GroupPlacer placer,
        BalancerRounds balancer,
        AssignmentFeed assignments,
        MetadataMemory memory,
        ClusterReports reports) {

    static ClusterParts of(
            GroupHosts hosts,
            ClusterSettings settings,
            String incarnation,
            MetaMachine machine,
            PeerRpc rpc,
            LocalGroups groups,
            NodeHealth health) {
        GroupHost control = hosts.control();
        ContentsMeter meter = new ContentsMeter(hosts);
        GroupUsage usage = new GroupUsage(hosts, groups);
        AccountLoader accounts = new AccountLoader(control, settings.accounts());
        StatusExchange statuses =
                new StatusExchange(hosts, incarnation, machine, rpc, meter, usage, accounts, health::isDiskFull);
        MembershipStatus membership =
                new MembershipStatus(settings, incarnation, machine, statuses, rpc, control.loop());
        HaAssetLimit haAssets = new HaAssetLimit(machine, usage::haConsumers, settings.haAssetLimit());
        PlanRoom plans = hosts.accounts().plans();
        PlacementCandidates nodes = new PlacementCandidates(machine, statuses, rpc, haAssets, settings, plans);
        GroupPlacer placer = new GroupPlacer(machine, nodes, health, plans, control.random());
        StrandedGroups stranded = new StrandedGroups(settings.name(), machine, groups, statuses, rpc, control.loop());
        Readiness readiness = new Readiness(hosts, machine, groups, nodes, placer, settings, stranded);
        ReplicaWatch watch = new ReplicaWatch(machine, groups, membership, control.loop());
        BalancerRounds balancer = new BalancerRounds(settings, machine, rpc, placer, health, control.context());
        return new ClusterParts(
                machine,
                rpc,
                groups,
                meter,
                usage,
                accounts,
                statuses,
                membership,
                stranded,
                watch,
                placer,
                balancer,
                new AssignmentFeed(hosts, machine, rpc, membership, haAssets, settings.cluster()),
                new MetadataMemory(hosts, machine),
                new ClusterReports(
                        machine, groups, meter, usage, nodes, settings, membership, readiness, watch, balancer));
    }
}
