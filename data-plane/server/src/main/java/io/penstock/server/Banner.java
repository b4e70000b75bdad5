package io.penstock.server;

import io.penstock.broker.ServerIdentity;
import io.penstock.server.config.ServerOptions;
import io.penstock.server.log.ServerLog;
import io.penstock.server.memory.MemoryPlan;

/** The first lines of the log. */
final class Banner {
    private Banner() {}

    static void print(ServerLog log, ServerIdentity identity, ServerOptions options) {
        log.info("Starting " + Main.COMMAND);
        log.info("  Version:  " + identity.version());
        log.info("  Product:  " + Product.NAME + " " + identity.productVersion());
        if (identity.cluster() != null) {
            log.info("  Cluster:  " + identity.cluster());
        }
        log.info("  Name:     " + identity.name());
        log.info("  ID:       " + identity.id());
        MemoryPlan memory = MemoryPlan.ofThisProcess();
        log.info(memory.describe());
        if (memory.warning() != null) {
            log.warn(memory.warning());
        }
        String cache = System.getProperty("penstock.startupCache");
        // A JVM that rejects its cache shares no classes at all.
        if (cache != null && !System.getProperty("java.vm.info", "").contains("sharing")) {
            log.warn("The start-up cache " + cache + " is not in use, so the node is slower in its first minute."
                    + " It fits only the JDK and jar that trained it (run train-caches --again), a heap below 32 GiB,"
                    + " and a collector other than ZGC. PENSTOCK_AOT=off starts without it");
        }
        if (options.configFile() != null) {
            log.info("Using configuration file: " + options.configFile() + " (" + options.configDigest() + ")");
        }
    }
}
