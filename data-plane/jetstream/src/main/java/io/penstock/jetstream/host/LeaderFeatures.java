package io.penstock.jetstream.host;

import io.penstock.jetstream.failover.origin.CutFeeds;
import io.penstock.jetstream.failover.standby.FailoverMirror;
import io.penstock.jetstream.mqtt.deadletter.DeadLetterLeader;
import io.penstock.jetstream.mqtt.leader.MqttLeader;
import io.penstock.jetstream.mqtt.retained.RetainedLeader;
import io.penstock.jetstream.schedule.Scheduler;
import io.penstock.jetstream.sourcing.RemovalFeeds;
import io.penstock.jetstream.sourcing.SourceLinks;
import io.penstock.jetstream.sourcing.TtlScan;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.jetstream.stream.Republisher;
import io.penstock.jetstream.stream.StreamFeature;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.List;

/** The features that a stream's leader may run. */
final class LeaderFeatures {
    static final List<StreamFeature.Kind> ALL = List.of(
            new StreamFeature.Kind(
                    MqttLeader.class, config -> config.name().equals(MqttStreams.QUEUE), MqttLeader::new),
            new StreamFeature.Kind(
                    RetainedLeader.class, config -> config.name().equals(MqttStreams.RETAINED), RetainedLeader::new),
            new StreamFeature.Kind(
                    DeadLetterLeader.class,
                    config -> config.name().equals(MqttStreams.DEAD_LETTERS),
                    DeadLetterLeader::new),
            // It comes before the links, which ask it whether to copy.
            new StreamFeature.Kind(
                    FailoverMirror.class, config -> StreamRole.of(config).isStandby(), FailoverMirror::new),
            new StreamFeature.Kind(
                    SourceLinks.class,
                    config -> config.mirror() != null || !config.sources().isEmpty(),
                    SourceLinks::new),
            new StreamFeature.Kind(Republisher.class, config -> config.republish() != null, Republisher::new),
            new StreamFeature.Kind(CutFeeds.class, _ -> true, CutFeeds::new),
            new StreamFeature.Kind(RemovalFeeds.class, _ -> true, RemovalFeeds::new),
            new StreamFeature.Kind(TtlScan.class, StreamConfig::allowMsgTtl, TtlScan::new),
            new StreamFeature.Kind(Scheduler.class, StreamConfig::allowMsgSchedules, Scheduler::new));

    private LeaderFeatures() {}
}
