package io.penstock.server.monitor;

import io.penstock.broker.Broker;
import io.penstock.broker.system.AccountReports;
import io.penstock.server.config.ServerOptions;
import io.penstock.server.metering.MeteringFigures;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;

/** What the pages tell about. All methods may be called from any thread. */
public interface Source {
    Broker broker();

    /** As configured now. */
    ServerOptions options();

    InstantSource clock();

    /** When the configuration was read last. */
    Instant configured();

    /** What is known of accounts. */
    AccountReports accounts();

    /** JetStream, or null when it is off. */
    JetStreamSource jetStream();

    /** How usage reports go, or null without metering. */
    default MeteringFigures metering() {
        return null;
    }

    default FileFigures files() {
        return new FileFigures(Map.of(), Map.of(), false, false);
    }

    /** The version that the cluster has agreed on, 0 before it has, and the number of its members. */
    record ClusterFigures(int version, int members) {}

    /** Empty without a cluster or an answer. */
    default Optional<ClusterFigures> clusterFigures() {
        return Optional.empty();
    }

    /** The bound monitoring port, 0 when there is none. */
    int httpPort();

    int httpsPort();

    /** Questions so far by path. */
    Map<String, Long> requests();

    default boolean isWarmingUp() {
        return false;
    }

    /** Whether all listeners are open. */
    boolean isReady();
}
