package io.penstock.jetstream.state.cut;

import io.penstock.jetstream.state.consumer.CutConsumers;
import io.penstock.jetstream.state.feature.StateKind;
import io.penstock.jetstream.state.index.DedupeWindow;
import io.penstock.jetstream.state.index.ExpiryIndex;
import io.penstock.jetstream.state.schedule.ScheduleIndex;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.storage.StreamStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;

/**
 * A staged cut whose messages a promotion keeps. It gives them their ids and schedules, so the promotion reads no message.
 *
 * <p>A message that the origin had removed before this cut may have gone to a stream whose standby lacks it. No id,
 * producer or source position is taken over that would stop such a message from being stored again.
 */
public record KeptCut(
        CutHead head, String lastMessageId, DedupeWindow ids, ScheduleIndex schedules, Map<String, byte[]> dormant) {
    /** Names the encoded cut in a standby's dormant state. */
    public static final String NAME = "kept cut";

    /** The ids, schedules and dormant state are those that changed since the standby's last cut. */
    public static KeptCut read(byte[] encoded) {
        ByteReader in = new ByteReader(encoded);
        CutHead head = CutHead.read(in);
        // The consumers, the configuration and the removals.
        var _ = CutConsumers.read(in);
        in.skip(in.length());
        in.skip(in.length());
        KeptCut cut = new KeptCut(head, in.text(), new DedupeWindow(), new ScheduleIndex(), new HashMap<>());
        cut.ids.takeChanges(true, in);
        var _ = in.bool();
        new ExpiryIndex().takeChanges(in);
        cut.schedules.takeChanges(in);
        while (in.hasMore()) {
            cut.dormant.put(in.text(), in.block());
        }
        return cut;
    }

    /** Adds the state of the messages that the store has behind the standby's last cut. */
    public void addTo(
            StandbyState standby,
            StreamStore store,
            ToLongFunction<String> lastOnSubject,
            DedupeWindow ownIds,
            ScheduleIndex ownSchedules) {
        long last = standby.cut().last();
        LongPredicate kept = sequence -> sequence > last && store.storedSize(sequence) > 0;
        ids.copyTo(ownIds, kept);
        // A kept message replaces the schedule on its subject.
        ownSchedules.removeGone(
                0,
                last,
                sequence ->
                        store.storedSize(sequence) > 0 && lastOnSubject.applyAsLong(store.subjectOf(sequence)) <= last);
        schedules.forEachFrom(last + 1, (sequence, due) -> {
            if (kept.test(sequence) && standby.config().allowMsgSchedules()) {
                ownSchedules.put(sequence, due);
            }
            return true;
        });
        if (store.pending(SubjectFilter.ALL, last + 1, head.last(), false) == head.last() - last) {
            for (StateKind kind : List.of(StateKind.PRODUCERS, StateKind.POSITIONS)) {
                if (dormant.containsKey(kind.name())) {
                    standby.putDormant(kind.name(), dormant.get(kind.name()));
                }
            }
        }
    }
}
