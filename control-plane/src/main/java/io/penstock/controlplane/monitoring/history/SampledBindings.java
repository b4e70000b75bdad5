package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.streams.schema.BindingQueue;
import io.penstock.controlplane.streams.schema.SeenStream;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.util.List;
import org.jboss.logging.Logger;

/** Shows each sample to the reconciler of schema bindings, which therefore does not poll the broker itself. */
@ApplicationScoped
class SampledBindings {
    private static final Logger LOG = Logger.getLogger(SampledBindings.class);

    private final BindingQueue queue;

    SampledBindings(BindingQueue queue) {
        this.queue = queue;
    }

    void sampled(@Observes Sampled event) {
        Sample sample = event.sample();
        List<SeenStream> streams = sample.streams().stream()
                .filter(StreamSample::hasState)
                .map(stream -> new SeenStream(stream.info(), stream.status()))
                .toList();
        boolean complete =
                sample.streamsComplete() && streams.size() == sample.streams().size();
        try {
            queue.compare(event.orgId(), sample.accountId(), streams, complete);
        } catch (RuntimeException failed) {
            LOG.warnf(failed, "the schema bindings of %s could not be compared", sample.accountId());
        }
    }
}
