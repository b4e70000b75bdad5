package io.penstock.chaos.workload;

import io.nats.client.Connection;
import io.penstock.chaos.check.Violations;
import io.penstock.chaos.fault.Leaders;
import io.penstock.chaos.host.ChaosCluster;
import java.time.Duration;
import java.util.Random;

/** Clients at work, and the check of what they saw. */
public interface Workload {
    /** The account under load. */
    String ACCOUNT = "APP";

    /** The window goes by the wall clock, which F13 sets an hour back and an hour ahead: no id may leave it in a run. */
    Duration DUPLICATE_WINDOW = Duration.ofHours(3);

    /** Makes the streams; the cluster is whole. */
    void prepare() throws Exception;

    /** Starts the clients. */
    void start();

    /** Has consumers rest until {@link #check}, so that replicas are compared with something in them. */
    default void pauseReading() {}

    /** Stops those who write. */
    void stopWriting();

    /** Reads everything back and compares; the cluster is whole again. */
    void check() throws Exception;

    AckGap gap();

    /** Has clients that publish connect to different nodes again: after a fault they crowd on those that were left. */
    default void spread() {}

    /** The stream that carries it. */
    String stream();

    /** Returns the name of the leader that faults aim at, or nothing when it is unknown. */
    default String leader(Connection client) {
        return Leaders.of(client, stream());
    }

    /** What the subjects of the stream begin with, without the last dot. */
    String prefix();

    /** Operations answered. */
    long acked();

    /** What exists, by the name on the command line. */
    enum Kind {
        /** Synchronous publishers into a stream with limits, ids on half of the messages. */
        W1,
        /** A work queue with four workers, refusals and forgotten messages. */
        W2,
        /** Interest retention with three durable consumers, one of them slow. */
        W3,
        /** Compare-and-set on the keys of a bucket. */
        W4,
        /** A mirror, two sources and dead letters, each stream in a group of its own. */
        W5,
        /** MQTT publishers at QoS 1 and 2, persistent subscribers, a shared group and a stream. */
        W6,
        /** A work queue with held messages and nak delays, whose workers hang and drop their connections. */
        W7;

        /** Clients of this kind. */
        public Workload create(ChaosCluster cluster, Random random, Violations violations) {
            return switch (this) {
                case W1 -> new LimitsWorkload(cluster, violations);
                case W2 -> ConsumedWorkload.queue(cluster, random.nextLong(), violations);
                case W3 -> ConsumedWorkload.interest(cluster, violations);
                case W4 -> new KeyValueWorkload(cluster, random.nextLong(), violations);
                case W5 -> new CopiesWorkload(cluster, random, violations);
                case W6 -> new MqttWorkload(cluster, random, violations);
                case W7 -> ConsumedWorkload.held(cluster, random.nextLong(), violations);
            };
        }
    }
}
