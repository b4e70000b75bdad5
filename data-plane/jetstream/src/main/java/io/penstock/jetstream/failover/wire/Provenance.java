package io.penstock.jetstream.failover.wire;

import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.cut.OriginTerm;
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
 * @param lastAtStart the origin's last sequence when its leader began
 * @param sample the origin's newest message that the standby should have too, or 0
 */
public record Provenance(
        String identity,
        String predecessor,
        long predecessorLast,
        OriginTerm term,
        long lastAtStart,
        long last,
        long sample,
        long sampleTime) {
    private static final String WENT_BACK = "the origin has lost its latest messages";
    private static final String RESTARTED = "the origin is in memory and was created again by a restart or move";

    /**
     * @param id see {@link OriginTerm#leader}
     * @param nextConsumerAtStart the id that the origin's next consumer was to get when this leader began
     */
    public record Leader(long id, long lastAtStart, long nextConsumerAtStart) {}

    /** @param sampleUpTo 0 for no sample */
    public static Provenance of(StreamLeader origin, Leader leader, long sampleUpTo) {
        StreamStore store = origin.machine().store();
        StandbyState past = origin.machine().features().standby();
        long sample = sampleUpTo == 0 ? 0 : store.lastSequence(SubjectFilter.ALL, sampleUpTo);
        return new Provenance(
                origin.identity(),
                past.takesCuts() ? "" : past.origin(),
                past.cut().last(),
                new OriginTerm(origin.machine().lost().count(), origin.machine().created(), leader.id),
                leader.lastAtStart,
                store.state().lastSequence(),
                sample,
                sample == 0 ? 0 : store.timestampOf(sample));
    }

    /** Why the standby must not take the cut; null when it may. */
    public String damage(StreamMachine standby) {
        StreamStore store = standby.store();
        String known = standby.features().positions().of(Source.MIRROR_KEY).identity();
        StandbyState state = standby.features().standby();
        long ownLast = store.state().lastSequence();
        long ownTime = sample == 0 ? -1 : store.timestampOf(sample);
        boolean sameStream = state.takesCuts()
                && !known.equals(predecessor)
                && term.created() == state.term().created();
        // All that the standby has came from earlier leaders, so a new one must have begun with it.
        if (sameStream && term.leader() != state.term().leader() && lastAtStart < ownLast) {
            return known.equals(identity) ? WENT_BACK : RESTARTED;
        }
        // A memory stream with one replica gets a new identity in a move, and in a restart, which empties it.
        boolean moved = sameStream && (ownTime >= 0 || store.state().messages() == 0);
        if (!known.isEmpty() && !known.equals(identity) && !moved) {
            if (!known.equals(predecessor)) {
                return sameStream ? RESTARTED : "the origin was created again or restored";
            }
            if (store.nextSequence(SubjectFilter.ALL, predecessorLast + 1) != 0) {
                return "the mirror has messages that the promoted stream never had";
            }
        }
        if (last < ownLast || (ownTime >= 0 && ownTime != sampleTime)) {
            return WENT_BACK;
        }
        if (term.lost() > state.term().lost() && store.state().messages() > 0) {
            return "the origin has lost messages to damage";
        }
        return null;
    }

    ByteWriter write(ByteWriter out) {
        term.write(out.text(identity).text(predecessor).varint(predecessorLast));
        return out.varint(lastAtStart).varint(last).varint(sample).varint(sampleTime);
    }

    static Provenance read(ByteReader in) {
        return new Provenance(
                in.text(),
                in.text(),
                in.varint(),
                OriginTerm.read(in),
                in.varint(),
                in.varint(),
                in.varint(),
                in.varint());
    }
}
