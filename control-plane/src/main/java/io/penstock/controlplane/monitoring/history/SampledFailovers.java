package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.recovery.failover.StreamDependents;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;

/** Finds failovers in each sample, whoever made them. */
@ApplicationScoped
class SampledFailovers {
    private final StreamDependents dependents;

    SampledFailovers(StreamDependents dependents) {
        this.dependents = dependents;
    }

    /** An incomplete sample may lack the stream that has taken a name over, so only promoted streams count then. */
    void sampled(@Observes Sampled event) {
        Sample sample = event.sample();
        dependents.follow(
                sample.accountId(),
                sample.streams().stream()
                        .map(StreamSample::info)
                        .filter(info -> sample.streamsComplete() || info.wasPromoted())
                        .toList());
    }
}
