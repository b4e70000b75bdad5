package io.penstock.server;

import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.options.TraceOptions;
import io.penstock.server.config.ServerOptions;
import io.penstock.server.log.Level;
import io.penstock.server.log.LogSettings;
import io.penstock.server.log.ServerLog;
import io.penstock.server.memory.MemoryPlan;

/** Derives the options of the broker and of the log from those of the node. */
final class PartOptions {
    private PartOptions() {}

    static BrokerOptions broker(ServerOptions options) {
        ServerOptions.Logging logging = options.logging();
        MemoryPlan memory = MemoryPlan.ofThisProcess();
        return options.broker().toBuilder()
                .eventLoops(memory.loops(Runtime.getRuntime().availableProcessors()))
                .maxPendingMemory(memory.pendingOutput())
                .maxSubscriptionMemory(memory.subscriptions())
                .maxInputMemory(memory.input())
                .trace(new TraceOptions(
                        logging.trace(),
                        logging.traceSystem(),
                        logging.traceHeaders(),
                        logging.maxTracedBytes(),
                        line -> ServerLog.get().write(Level.TRACE, line)))
                .build();
    }

    static LogSettings log(ServerOptions.Logging logging) {
        return new LogSettings(
                logging.file(),
                logging.sizeLimit(),
                logging.maxFiles(),
                logging.debug(),
                logging.trace(),
                logging.timestamps(),
                logging.utc(),
                logging.syslog());
    }
}
