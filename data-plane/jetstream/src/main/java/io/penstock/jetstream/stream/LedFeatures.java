package io.penstock.jetstream.stream;

import io.penstock.protocol.jetstream.StreamConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The features of one stream on its leader. Owned by the loop. */
final class LedFeatures {
    private final List<StreamFeature.Kind> kinds;
    private final Function<StreamFeature.Kind, StreamFeature> create;
    private final List<StreamFeature> features = new ArrayList<>(0);
    private boolean running;
    private boolean mirror;

    LedFeatures(List<StreamFeature.Kind> kinds, Function<StreamFeature.Kind, StreamFeature> create) {
        this.kinds = kinds;
        this.create = create;
    }

    void start(StreamConfig config) {
        if (!running) {
            running = true;
            dropIfDemoted(config);
            features.forEach(StreamFeature::start);
            addWanted(config);
        }
    }

    void stop() {
        if (running) {
            running = false;
            features.forEach(StreamFeature::stop);
        }
    }

    void reconfigured(StreamConfig config) {
        if (running) {
            if (!mirror && config.mirror() != null) {
                features.forEach(StreamFeature::stop);
            }
            dropIfDemoted(config);
            features.forEach(StreamFeature::reconfigured);
            addWanted(config);
        }
    }

    /** A demoted stream begins like a new standby. Its old links would delete the source consumers that its successor uses. */
    private void dropIfDemoted(StreamConfig config) {
        if (!mirror && config.mirror() != null) {
            features.clear();
        }
        mirror = config.mirror() != null;
    }

    private void addWanted(StreamConfig config) {
        for (StreamFeature.Kind kind : kinds) {
            if (kind.wanted().test(config) && get(kind.type()) == null) {
                features.add(create.apply(kind));
                features.getLast().start();
            }
        }
    }

    void stored(long sequence, String subject) {
        for (int i = 0; running && i < features.size(); i++) {
            features.get(i).stored(sequence, subject);
        }
    }

    void removed(long sequence, String subject) {
        for (int i = 0; running && i < features.size(); i++) {
            features.get(i).removed(sequence, subject);
        }
    }

    void purged() {
        if (running) {
            features.forEach(StreamFeature::purged);
        }
    }

    boolean precedesExpiry(long time) {
        return running && features.stream().anyMatch(feature -> feature.precedesExpiry(time));
    }

    void regionsChanged() {
        if (running) {
            features.forEach(StreamFeature::regionsChanged);
        }
    }

    void deleted() {
        features.forEach(StreamFeature::deleted);
    }

    <T> T get(Class<T> type) {
        for (StreamFeature feature : features) {
            if (type.isInstance(feature)) {
                return type.cast(feature);
            }
        }
        return null;
    }
}
