package io.penstock.jetstream.state.mqtt;

import io.penstock.jetstream.state.mqtt.MqttOutcome.Status;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.LongStream;

/** Applies one {@link MqttRecord} to a queue's sessions, at the record's time. */
public final class MqttApplier {
    public static final int MAX_EXPIRED_PER_RECORD = 128;

    /** With this many unpublished wills, a connection that brings another is refused. */
    public static final int MAX_DUE_WILLS = MqttSessionTable.MAX_SESSIONS;

    /** Messages that a record checks when it ends a subscription. Cleanup records check the rest. */
    private static final int MAX_SWEPT_PER_RECORD = 16;

    /** The bound that {@link MqttRecord.Subscribe} has always had. Logs hold records that it refused. */
    private static final int MAX_FILTERS_OF_SUBSCRIBE = 100;

    /** A record with more pairs of removed and remaining filters assumes that they overlap. */
    private static final int MAX_COMPARED_PAIRS = 4_096;

    private final MqttSessionTable table;
    private final long now;
    private final Function<MqttRecord.Message, MqttOutcome> queue;

    /** @param queue stores a message, and returns {@code Published} or {@code Refused} */
    public MqttApplier(MqttSessionTable table, long now, Function<MqttRecord.Message, MqttOutcome> queue) {
        this.table = table;
        this.now = now;
        this.queue = queue;
    }

    public MqttOutcome apply(MqttRecord record) {
        boolean sweeping = table.sweepUnfinished();
        MqttOutcome outcome = switch (record) {
            case MqttRecord.OfSession change -> change(change);
            case MqttRecord.Attach attach -> attach(attach);
            case MqttRecord.QueueWill will -> queueWill(will);
            case MqttRecord.WillDone done -> table.removeWill(done.will()) ? Status.DONE : Status.STALE;
            case MqttRecord.Expire _ -> expire();
            case MqttRecord.Remove remove -> remove(table.session(remove.clientId()));
            case MqttRecord.Discard discard -> {
                table.discard(discard.lastSequence(), now);
                yield Status.DONE;
            }
            case MqttRecord.Evict evict -> {
                table.evict(evict.sequences(), now);
                yield Status.DONE;
            }
            case MqttRecord.Dropped dropped -> {
                table.countDropped(dropped.reason(), dropped.count(), now);
                yield Status.DONE;
            }
        };
        if (!sweeping) {
            table.sweep(MAX_SWEPT_PER_RECORD);
        }
        return outcome;
    }

    private MqttOutcome change(MqttRecord.OfSession record) {
        MqttSessionState session = table.get(record.session());
        if (session == null
                || session.epoch() != record.epoch()
                || (session.owner() == null && !(record instanceof MqttRecord.Progress))) {
            return Status.STALE;
        }
        return switch (record) {
            case MqttRecord.Publish publish -> publish(session, publish);
            case MqttRecord.Release release -> release(session, release.packetId());
            case MqttRecord.Subscribe subscribe -> subscribe(session, subscribe);
            case MqttRecord.Unsubscribe unsubscribe -> unsubscribe(session, unsubscribe.filters());
            case MqttRecord.Change change -> changeSubscriptions(session, change);
            case MqttRecord.Drained drained -> {
                List<MqttSubscription> owed = session.ended().stream()
                        .filter(each -> each.end() > drained.sequence())
                        .toList();
                table.subscribe(session, session.subscriptions(), owed);
                yield Status.DONE;
            }
            case MqttRecord.Progress progress -> {
                table.progress(session, progress.steps());
                yield Status.DONE;
            }
            case MqttRecord.Detach detach -> {
                detach(session, detach.publishWill(), detach.expirySeconds());
                yield Status.DONE;
            }
            case MqttRecord.DropWill _ -> {
                table.attach(session, session.attachment().withoutWill());
                yield Status.DONE;
            }
        };
    }

    // --- connections ----------------------------------------------------------------------------------------------

    private MqttOutcome attach(MqttRecord.Attach record) {
        MqttSessionState before = table.session(record.clientId());
        if (before != null && record.owner().equals(before.owner())) {
            return new MqttOutcome.Attached(before);
        }
        if (before != null && before.attachment().supersedes(record.owner())) {
            return Status.STALE;
        }
        if ((before == null && room(record.maxSessions()) == 0)
                || (record.will().length > 0 && table.dueWills().size() >= MAX_DUE_WILLS)) {
            return Status.LIMIT;
        }
        List<MqttOwner> recent =
                before == null ? List.of(record.owner()) : before.attachment().recentWith(record.owner());
        if (before != null) {
            vacate(before, record.cleanStart());
        }
        MqttSessionState kept = table.session(record.clientId());
        MqttAttachment attachment = new MqttAttachment(
                table.nextId(),
                record.owner(),
                recent,
                kept != null,
                now,
                record.expirySeconds(),
                record.will(),
                record.willDelaySeconds(),
                record.userKey(),
                record.userName());
        if (kept != null) {
            return new MqttOutcome.Attached(table.attach(kept, attachment));
        }
        MqttSessionState created = new MqttSessionState(attachment.epoch(), record.clientId(), false, attachment);
        table.add(created);
        return new MqttOutcome.Attached(created);
    }

    /** Makes way for a new connection. A will whose delay has not passed is left for that connection to replace. */
    private void vacate(MqttSessionState session, boolean cleanStart) {
        if (cleanStart) {
            end(session);
        } else if (session.owner() != null) {
            detach(session, true, -1);
        } else {
            applyDeadline(session);
        }
    }

    private int room(int maxSessions) {
        int most = Math.min(maxSessions, MqttSessionTable.MAX_SESSIONS);
        return Math.max(0, most - table.sessionCount() - table.groupCount());
    }

    private void detach(MqttSessionState session, boolean publishWill, long expirySeconds) {
        MqttAttachment last =
                publishWill ? session.attachment() : session.attachment().withoutWill();
        applyDeadline(table.attach(session, last.ended(now, expirySeconds < 0 ? last.expirySeconds() : expirySeconds)));
    }

    private MqttOutcome expire() {
        for (int left = MAX_EXPIRED_PER_RECORD; left > 0 && table.nextDeadline() <= now; left--) {
            applyDeadline(table.firstDue());
        }
        return Status.DONE;
    }

    private void applyDeadline(MqttSessionState session) {
        if (session.attachment().expiresAt() <= now) {
            end(session);
        } else if (session.attachment().deadline() <= now) {
            makeWillDue(session);
            table.attach(session, session.attachment().withoutWill());
        }
    }

    private MqttOutcome remove(MqttSessionState session) {
        if (session == null) {
            return Status.STALE;
        }
        end(session);
        return new MqttOutcome.Removed(session);
    }

    private void end(MqttSessionState session) {
        makeWillDue(session);
        table.remove(session);
        removeEmptyGroups(session.subscriptions());
    }

    private void makeWillDue(MqttSessionState session) {
        if (session.attachment().will().length > 0) {
            table.putWill(new MqttDueWill(table.nextId(), session.attachment().will(), 0));
        }
    }

    // --- subscriptions --------------------------------------------------------------------------------------------

    private MqttOutcome subscribe(MqttSessionState session, MqttRecord.Subscribe record) {
        Map<String, MqttSubscription> next = byFilter(session);
        long start = table.lastSequence() + 1;
        for (MqttSubscription wanted : record.subscriptions()) {
            MqttSubscription old = next.get(wanted.filter());
            next.put(wanted.filter(), wanted.startingAt(old != null && old.qos() > 0 ? old.start() : start));
        }
        return next.size() <= MAX_FILTERS_OF_SUBSCRIBE && replace(session, next, session.ended(), record.maxSessions())
                ? Status.DONE
                : Status.LIMIT;
    }

    private MqttOutcome unsubscribe(MqttSessionState session, List<String> filters) {
        Map<String, MqttSubscription> next = byFilter(session);
        filters.forEach(next::remove);
        return replace(session, next, session.ended(), 0) ? Status.DONE : Status.LIMIT;
    }

    private MqttOutcome changeSubscriptions(MqttSessionState session, MqttRecord.Change record) {
        Map<String, MqttSubscription> before = byFilter(session);
        Map<String, MqttSubscription> next = byFilter(session);
        long last = table.lastSequence();
        for (MqttSubscription wanted : record.added()) {
            MqttSubscription old = before.get(wanted.filter());
            boolean continues = old != null && (old.qos() > 0) == (wanted.qos() > 0);
            next.put(wanted.filter(), wanted.startingAt(continues ? old.start() : last + 1));
        }
        record.removed().forEach(next::remove);
        if (next.equals(before)) {
            return new MqttOutcome.Changed(repeatedFrom(session, record, next));
        }
        boolean compares = (long) record.removed().size() * next.size() <= MAX_COMPARED_PAIRS;
        List<MqttSubscription> ended = new ArrayList<>(session.ended());
        for (MqttSubscription old : session.queued()) {
            if (!old.hasEnded() && session.nextSequence(old) <= last && staysOwed(old, next, compares)) {
                ended.add(old.endingAt(last));
            }
        }
        boolean fits = Math.max(next.size(), ended.size()) <= MqttSessionState.MAX_FILTERS;
        return fits && replace(session, next, ended, record.maxSessions())
                ? new MqttOutcome.Changed(last + 1)
                : Status.LIMIT;
    }

    /**
     * Where a change took effect that a link repeats. A removal that has left no trace counts from now, so a subscription at
     * QoS 0 that overlaps it may miss a message, but gets none twice.
     */
    private long repeatedFrom(MqttSessionState session, MqttRecord.Change record, Map<String, MqttSubscription> held) {
        Set<String> removed = Set.copyOf(record.removed());
        return LongStream.concat(
                        record.added().stream()
                                .map(each -> held.get(each.filter()))
                                .filter(Objects::nonNull)
                                .mapToLong(MqttSubscription::start),
                        session.ended().stream()
                                .filter(each -> removed.contains(each.filter()))
                                .mapToLong(each -> each.end() + 1))
                .max()
                .orElse(table.lastSequence() + 1);
    }

    /** The connection has skipped the live copies of the waiting messages, and may still subscribe to their topics. */
    private static boolean staysOwed(MqttSubscription old, Map<String, MqttSubscription> next, boolean compares) {
        MqttSubscription now = next.get(old.filter());
        return now != null
                ? now.qos() == 0
                : !compares || next.values().stream().anyMatch(other -> !other.shared() && other.overlaps(old));
    }

    /** Returns false, and changes nothing, if there is no room for the new shared groups. */
    private boolean replace(
            MqttSessionState session,
            Map<String, MqttSubscription> next,
            List<MqttSubscription> ended,
            int maxSessions) {
        List<MqttSubscription> before = session.subscriptions();
        List<MqttSubscription> newGroups = next.values().stream()
                .filter(each -> each.shared() && table.group(each.filter()) == null)
                .toList();
        if (newGroups.size() > room(maxSessions)) {
            return false;
        }
        newGroups.forEach(member -> createGroup(member, table.lastSequence() + 1));
        table.subscribe(session, List.copyOf(next.values()), ended);
        removeEmptyGroups(before);
        return true;
    }

    private static Map<String, MqttSubscription> byFilter(MqttSessionState session) {
        Map<String, MqttSubscription> subscriptions = new LinkedHashMap<>();
        session.subscriptions().forEach(each -> subscriptions.put(each.filter(), each));
        return subscriptions;
    }

    private void createGroup(MqttSubscription member, long start) {
        long id = table.nextId();
        MqttSessionState group = new MqttSessionState(id, member.filter(), true, MqttAttachment.ofGroup(id, now));
        group.subscribe(List.of(new MqttSubscription(member.filter(), member.patterns(), 1, false, false, 0, start)));
        table.add(group);
    }

    private void removeEmptyGroups(List<MqttSubscription> candidates) {
        for (MqttSubscription subscription : candidates) {
            MqttSessionState group = table.group(subscription.filter());
            if (group != null && !table.hasMembers(group.name())) {
                table.remove(group);
            }
        }
    }

    // --- messages -------------------------------------------------------------------------------------------------

    private MqttOutcome publish(MqttSessionState session, MqttRecord.Publish record) {
        MqttOutcome repeated = session.inbound.repeated(record.epoch(), record.number(), record.packetId());
        MqttOutcome outcome = repeated != null ? repeated : queue.apply(record.message());
        if (outcome instanceof MqttOutcome.Published published) {
            table.edit(
                    session,
                    changed -> changed.inbound.accepted(
                            record.epoch(), record.number(), record.packetId(), published.sequence()));
        }
        return outcome;
    }

    private MqttOutcome release(MqttSessionState session, int packetId) {
        int before = session.openPacketIds();
        int after = table.edit(session, changed -> changed.inbound.release(packetId))
                .openPacketIds();
        return after < before ? Status.DONE : Status.NOT_OPEN;
    }

    private MqttOutcome queueWill(MqttRecord.QueueWill record) {
        MqttDueWill will = table.dueWill(record.will());
        if (will == null) {
            return Status.STALE;
        }
        if (will.sequence() != 0) {
            return new MqttOutcome.Published(will.sequence(), true);
        }
        MqttOutcome outcome = queue.apply(record.message());
        if (outcome instanceof MqttOutcome.Published published) {
            table.putWill(new MqttDueWill(will.id(), will.message(), published.sequence()));
        }
        return outcome;
    }
}
