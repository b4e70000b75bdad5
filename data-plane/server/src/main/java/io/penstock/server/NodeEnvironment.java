package io.penstock.server;

import io.penstock.broker.Broker;
import io.penstock.server.log.ServerLog;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.FileDisk;
import java.util.function.IntSupplier;
import java.util.function.ObjIntConsumer;

/**
 * What differs between the JetStream of the real node and that of a scratch node.
 *
 * @param begunNanos the time from which the node has promised nothing to a leader
 * @param expectedNodes how many nodes form a new cluster
 * @param halt gets the reason and an exit code when the node must not go on
 */
record NodeEnvironment(Disk disk, long begunNanos, IntSupplier expectedNodes, ObjIntConsumer<String> halt) {
    static NodeEnvironment real(Broker broker, long begunNanos) {
        return new NodeEnvironment(
                FileDisk.INSTANCE, begunNanos, broker.cluster()::expectedJetStreamNodes, (reason, code) -> {
                    ServerLog.get().fatal(reason);
                    Runtime.getRuntime().halt(code);
                });
    }
}
