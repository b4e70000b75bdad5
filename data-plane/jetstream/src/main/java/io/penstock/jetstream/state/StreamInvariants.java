package io.penstock.jetstream.state;

import io.penstock.jetstream.state.feature.StateKind;

/** What is true of a stream between two records. Consumers and MQTT sessions are checked when they change. */
final class StreamInvariants {
    private static final StateKind[] KINDS = StateKind.values();

    private StreamInvariants() {}

    /** Returns true, so that it can be asserted. Visits no messages, consumers or sessions. */
    static boolean check(StreamMachine stream) {
        if (stream.failure() != null) {
            // A disk error may have interrupted a record.
            return true;
        }
        FeatureState features = stream.features();
        assert stream.store().checkInvariants();
        assert stream.consumerTable().checkInvariants();
        assert stream.archive().checkInvariants();
        for (StateKind kind : KINDS) {
            assert !features.has(kind) || features.of(kind).checkInvariants();
        }
        assert !stream.archive().isTombstone() || stream.isHidden() : "clients can see the tombstone " + stream.name();
        return true;
    }
}
