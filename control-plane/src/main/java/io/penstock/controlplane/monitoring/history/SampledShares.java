package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.provisioning.sharing.ShareBinding;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;

/** Finds shared streams that have gone or come back without an event, as after the restore of a backup. */
@ApplicationScoped
class SampledShares {
    private final ShareBinding binding;

    SampledShares(ShareBinding binding) {
        this.binding = binding;
    }

    void sampled(@Observes Sampled event) {
        Sample sample = event.sample();
        binding.follow(
                event.orgId(),
                sample.accountId(),
                sample.streams().stream().map(StreamSample::info).toList(),
                sample.streamsComplete());
    }
}
