package io.penstock.controlplane.monitoring.history;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.time.Duration;

/** The settings of sampling. */
@ConfigMapping(prefix = "penstock.history")
public interface HistoryConfig {
    /** Between two samples of an account that is in use. */
    @WithDefault("1m")
    Duration interval();

    /** The longest time between two samples of an idle account. */
    @WithDefault("1h")
    Duration idleInterval();

    /** Accounts that one process samples at a time. */
    @WithDefault("8")
    int workers();

    /** Further workers, which sample only the large accounts. */
    @WithDefault("2")
    int largeWorkers();

    /** Streams of an account that have a history. */
    @WithDefault("100")
    int maxStreamSeries();

    /** Consumers of an account that have a history. */
    @WithDefault("250")
    int maxConsumerSeries();

    /** How often the queue is polled, or {@code off}. */
    @WithDefault("1s")
    String tick();

    /** How often account-service is asked who connected, or {@code off}. */
    @WithDefault("5s")
    String wakeEvery();
}
