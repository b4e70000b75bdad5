package io.penstock.jetstream.failover;

import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.cut.StandbyState;
import io.penstock.jetstream.state.source.Source;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.StreamStore;

/**
 * The facts by which a standby decides whether a cut continues what it has.
 *
 * @param predecessor the identity of the stream that the origin replaced when it was promoted, or empty
 * @param predecessorLast the last sequence that the origin has from that stream
 * @param lost how many messages the origin has lost to damage
 * @param sample the origin's newest message that the standby should have too, or 0
 */
record Provenance(
        String identity, String predecessor, long predecessorLast, long lost, long last, long sample, long sampleTime) {

    /** @param sampleUpTo 0 for no sample */
    static Provenance of(StreamLeader origin, long sampleUpTo) {
        StreamStore store = origin.machine().store();
        StandbyState past = origin.machine().features().standby();
        long sample = sampleUpTo == 0 ? 0 : store.lastSequence(SubjectFilter.ALL, sampleUpTo);
        return new Provenance(
                origin.identity(),
                past.takesCuts() ? "" : past.origin(),
                past.cut().last(),
                origin.machine().lost().count(),
                store.state().lastSequence(),
                sample,
                sample == 0 ? 0 : store.timestampOf(sample));
    }

    /** Why the standby must not take the cut; null when it may. */
    String damage(StreamMachine standby) {
        StreamStore store = standby.store();
        String known = standby.features().positions().of(Source.MIRROR_KEY).identity();
        if (!known.isEmpty() && !known.equals(identity)) {
            if (!known.equals(predecessor)) {
                return "the origin was created again or restored";
            }
            if (store.nextSequence(SubjectFilter.ALL, predecessorLast + 1) != 0) {
                return "the mirror has messages that the promoted stream never had";
            }
        }
        long ownTime = sample == 0 ? -1 : store.timestampOf(sample);
        if (last < store.state().lastSequence() || (ownTime >= 0 && ownTime != sampleTime)) {
            return "the origin has lost its latest messages";
        }
        if (lost > standby.features().standby().originLost() && store.state().messages() > 0) {
            return "the origin has lost messages to damage";
        }
        return null;
    }

    ByteWriter write(ByteWriter out) {
        out.text(identity).text(predecessor).varint(predecessorLast).varint(lost);
        return out.varint(last).varint(sample).varint(sampleTime);
    }

    static Provenance read(ByteReader in) {
        return new Provenance(in.text(), in.text(), in.varint(), in.varint(), in.varint(), in.varint(), in.varint());
    }
}
