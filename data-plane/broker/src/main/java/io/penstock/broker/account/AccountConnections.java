package io.penstock.broker.account;

import io.penstock.broker.AccountLimits;
import io.penstock.broker.Connection;
import io.penstock.broker.Management;
import io.penstock.broker.metering.ConnectionTime;
import io.penstock.broker.metering.MeterReading;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/** The connections of one account, here and on other nodes, under the account's limit. Guarded by its monitor. */
final class AccountConnections {
    private final String serverName;

    /** Bound connections in order of binding. */
    private final Map<Long, BoundConnection> connections = new LinkedHashMap<>();

    /** The control plane's connections, which no limit of the account counts or closes. */
    private final Map<Long, BoundConnection> management = new LinkedHashMap<>();

    /** Leaf links in order of binding, which have a limit of their own. */
    private final Map<Long, BoundConnection> leaves = new LinkedHashMap<>();

    private final ConnectionTime connectionTime = new ConnectionTime();

    /** Numbers of other nodes by name. */
    private final Map<String, Elsewhere> elsewhere = new HashMap<>();

    private volatile int remoteConnections;

    private volatile int remoteLeafNodes;

    private volatile int connectionCount;

    /** Numbers of other nodes. */
    private record Elsewhere(int connections, int leafNodes) {}

    AccountConnections(String serverName) {
        this.serverName = serverName;
    }

    /** Binds a connection of the control plane; false when there are too many. */
    synchronized boolean admitManagement(BoundConnection connection) {
        if (management.size() >= Management.MAX_CONNECTIONS) {
            return false;
        }
        management.put(connection.id(), connection);
        return true;
    }

    /** Binds a connection of the tenant; false when {@code most} are bound, unless that is negative. */
    synchronized boolean admit(BoundConnection connection, long most) {
        if (most >= 0 && connections.size() + remoteConnections >= most) {
            return false;
        }
        connections.put(connection.id(), connection);
        counted();
        return true;
    }

    /** Binds a leaf link; false when the cluster has {@code most}, unless that is negative. */
    synchronized boolean admitLeaf(BoundConnection link, long most) {
        if (most >= 0 && leaves.size() + remoteLeafNodes >= most) {
            return false;
        }
        leaves.put(link.id(), link);
        counted();
        return true;
    }

    synchronized List<BoundConnection> leaves() {
        return new ArrayList<>(leaves.values());
    }

    synchronized int leafCount() {
        return leaves.size();
    }

    /** Unbinds a connection; true when it was one of the tenant's. */
    synchronized boolean release(BoundConnection connection) {
        management.remove(connection.id());
        if (connections.remove(connection.id()) == null && leaves.remove(connection.id()) == null) {
            return false;
        }
        counted();
        return true;
    }

    private void counted() {
        connectionCount = connections.size();
        connectionTime.set(connectionCount + leaves.size(), System.nanoTime());
    }

    synchronized List<BoundConnection> all() {
        List<BoundConnection> all = ofTenant();
        all.addAll(management.values());
        return all;
    }

    synchronized List<BoundConnection> ofTenant() {
        List<BoundConnection> all = new ArrayList<>(connections.values());
        all.addAll(leaves.values());
        return all;
    }

    synchronized int managementCount() {
        return management.size();
    }

    int count() {
        return connectionCount;
    }

    int remoteCount() {
        return remoteConnections;
    }

    synchronized MeterReading metered() {
        return connectionTime.read(System.nanoTime());
    }

    synchronized void setRemote(String node, int count, int leafNodes) {
        if (count == 0 && leafNodes == 0) {
            elsewhere.remove(node);
        } else {
            elsewhere.put(node, new Elsewhere(count, leafNodes));
        }
        remoteConnections =
                elsewhere.values().stream().mapToInt(Elsewhere::connections).sum();
        remoteLeafNodes =
                elsewhere.values().stream().mapToInt(Elsewhere::leafNodes).sum();
    }

    /** This node's newest clients and leaf links above their limits. */
    synchronized List<BoundConnection> excess(AccountLimits limits) {
        List<BoundConnection> all = new ArrayList<>(
                excess(connections, remoteConnections, Elsewhere::connections, limits.maxConnections()));
        all.addAll(excess(leaves, remoteLeafNodes, Elsewhere::leafNodes, limits.maxLeafNodes()));
        return all;
    }

    /** Nodes give way in the order of their names, the last first. */
    private List<BoundConnection> excess(
            Map<Long, BoundConnection> here, int remote, ToIntFunction<Elsewhere> count, long most) {
        long excess = most < 0 ? 0 : here.size() + remote - most;
        for (Map.Entry<String, Elsewhere> other : elsewhere.entrySet()) {
            if (excess > 0 && other.getKey().compareTo(serverName) > 0) {
                excess -= count.applyAsInt(other.getValue());
            }
        }
        if (excess <= 0) {
            return List.of();
        }
        List<BoundConnection> bound = new ArrayList<>(here.values());
        bound.sort(Comparator.comparingLong(Connection::id));
        return bound.subList((int) Math.max(0, bound.size() - excess), bound.size());
    }
}
