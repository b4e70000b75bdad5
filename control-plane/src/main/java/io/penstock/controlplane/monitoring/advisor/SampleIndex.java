package io.penstock.controlplane.monitoring.advisor;

import io.penstock.controlplane.activity.sample.ConsumerSample;
import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.activity.sample.StreamSample;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Finds a sample's streams and consumers by name. */
public final class SampleIndex {
    private final Sample sample;
    private final Map<String, StreamSample> streams = new HashMap<>();
    private final Map<Target, ConsumerSample> consumers = new HashMap<>();

    public SampleIndex(Sample sample) {
        this.sample = sample;
        for (StreamSample stream : sample.streams()) {
            streams.put(stream.name(), stream);
            stream.consumers().forEach(one -> consumers.put(Target.ofConsumer(stream.name(), one.name()), one));
        }
    }

    public Sample sample() {
        return sample;
    }

    public Optional<StreamSample> stream(String name) {
        return Optional.ofNullable(streams.get(name));
    }

    public Optional<ConsumerSample> consumer(String stream, String name) {
        return Optional.ofNullable(consumers.get(Target.ofConsumer(stream, name)));
    }

    /** Whether the sample lists this stream or consumer. */
    public boolean has(Target target) {
        return target.type() == Target.Type.CONSUMER
                ? consumers.containsKey(target)
                : streams.containsKey(target.stream());
    }
}
