package io.penstock.jetstream.cluster.meta;

import io.penstock.jetstream.account.SubjectTree;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.state.AuditEvent;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/** Applies the metadata's records: the same records give the same state. Owned by the control loop. */
final class MetaApplier {
    /** Written by the control loop, read by any thread. */
    private volatile MetaState state;

    /** Replaced after each entry. */
    volatile Object version = new Object();
    /** The subjects of the streams, by account. Other loops read them, so each tree is guarded by itself. */
    private final Map<String, SubjectTree> subjects = new ConcurrentHashMap<>();

    /** Costs all streams of the state. */
    MetaApplier(MetaState initial) {
        state = initial;
        for (String account : initial.accounts()) {
            initial.accountStreams(account).entries().forEach(stream -> replaceSubjects(null, stream.assignment()));
        }
    }

    MetaState state() {
        return state;
    }

    /** A stream other than {@code without} whose subjects overlap with this one, or null. */
    String overlapping(String account, String subject, String without) {
        SubjectTree tree = subjects.get(account);
        if (tree == null) {
            return null;
        }
        synchronized (tree) {
            return tree.overlapping(subject, without);
        }
    }

    /**
     * Applies a record.
     *
     * @param index of its entry
     * @param now time of the entry, nanoseconds since the epoch
     * @param live whether the client that asked may still wait for an answer
     * @return false when the record does not fit the state, and changes nothing
     */
    boolean apply(long index, long now, MetaRecord record, boolean live, MetaListener listener) {
        return switch (record) {
            case MetaRecord.Founded r -> found(r);
            case MetaRecord.ClusterVersion r -> raiseVersion(index, r);
            case MetaRecord.BalancerPaused r -> {
                update(before -> before.withBalancerPaused(r.paused()));
                yield true;
            }
            case MetaRecord.NodeJoined r -> join(index, r, listener);
            case MetaRecord.NodeChanged r -> change(r, listener);
            case MetaRecord.GroupSet r -> set(index, r, listener);
            case MetaRecord.Cleared r -> clear(r, listener);
            case MetaRecord.Forgot r -> markRejoining(state.group(r.group()), r.node(), listener);
            case MetaRecord.StreamSet r -> set(index, now, r, live, listener);
            case MetaRecord.StreamChanged r -> change(index, now, r, live, listener);
            case MetaRecord.StreamMoved r -> moved(index, r, listener);
            case MetaRecord.StreamDeleted r -> delete(r, listener);
            case MetaRecord.Audited r -> {
                listener.audited(r.event());
                yield true;
            }
        };
    }

    private void update(UnaryOperator<MetaState> change) {
        MetaState next = change.apply(state);
        state = next;
    }

    // --- nodes and groups -----------------------------------------------------------------------------------------

    private boolean found(MetaRecord.Founded r) {
        if (state.origin() != 0) {
            return false;
        }
        update(before -> before.withOrigin(r.origin()));
        return true;
    }

    private boolean raiseVersion(long index, MetaRecord.ClusterVersion r) {
        if (r.version() <= state.clusterVersion()) {
            return false;
        }
        if (state.clusterVersion() < DeletedStreams.FIRST_VERSION && r.version() >= DeletedStreams.FIRST_VERSION) {
            update(before -> before.with(DeletedStreams.listedSince(before.origin() + index)));
        }
        update(before -> before.withClusterVersion(r.version()));
        return true;
    }

    private boolean join(long index, MetaRecord.NodeJoined r, MetaListener listener) {
        NodeEntry before = state.node(r.name());
        boolean same = before != null && before.incarnation().equals(r.incarnation());
        if (same && before.state() == NodeEntry.State.REMOVED) {
            return false;
        }
        NodeEntry node = new NodeEntry(
                r.name(),
                r.incarnation(),
                r.tags(),
                same ? before.state() : NodeEntry.State.MEMBER,
                same ? before.joined() : index);
        update(present -> present.with(node));
        if (before != null && !same) {
            // The node lost its disk: each of its groups must add it again as a learner.
            state.groups().values().forEach(group -> markRejoining(group, r.name(), listener));
        }
        listener.node(before, node);
        return true;
    }

    private boolean markRejoining(GroupEntry group, String node, MetaListener listener) {
        if (group == null || !group.target().contains(node) || group.rejoining().contains(node)) {
            return false;
        }
        List<String> rejoining = new ArrayList<>(group.rejoining());
        rejoining.add(node);
        put(group, group.rejoining(rejoining), listener);
        return true;
    }

    private boolean change(MetaRecord.NodeChanged r, MetaListener listener) {
        NodeEntry before = state.node(r.name());
        if (before == null || before.state() == r.state()) {
            return false;
        }
        NodeEntry node = before.with(r.state());
        update(present -> present.with(node));
        listener.node(before, node);
        return true;
    }

    private boolean set(long index, MetaRecord.GroupSet r, MetaListener listener) {
        GroupEntry before = state.group(r.name());
        GroupEntry after = before == null
                ? new GroupEntry(r.name(), r.replicas(), r.target(), r.target(), r.ranked(), List.of(), index)
                : before.target(r.target(), r.ranked());
        put(before, after, listener);
        return true;
    }

    private boolean clear(MetaRecord.Cleared r, MetaListener listener) {
        GroupEntry group = state.group(r.group());
        if (group == null || !group.rejoining().contains(r.node())) {
            return false;
        }
        List<String> others =
                group.rejoining().stream().filter(n -> !n.equals(r.node())).toList();
        put(group, group.rejoining(others), listener);
        return true;
    }

    private void put(GroupEntry before, GroupEntry after, MetaListener listener) {
        update(present -> present.with(after));
        assert after.target().containsAll(after.rejoining()) : "a node rejoins " + after.name() + " without a replica";
        listener.group(before, after);
    }

    // --- streams --------------------------------------------------------------------------------------------------

    private boolean set(long index, long now, MetaRecord.StreamSet r, boolean live, MetaListener listener) {
        StreamAssignment before = state.stream(r.account(), r.stream());
        boolean fits = (before == null ? 0 : before.generation()) == r.expected();
        if (!fits || (before != null && !before.target().isEmpty())) {
            return false;
        }
        StreamAssignment after = new StreamAssignment(
                r.account(),
                JetStreamJson.readOwn(r.config(), StreamConfig.class),
                r.group(),
                before != null ? before.created() : r.created() != 0 ? r.created() : now,
                before == null ? state.origin() + index : before.generation(),
                state.origin() + index,
                null);
        put(before, new StreamEntry(after, r.config(), null));
        listener.stream(withRequest(after, live ? r.request() : null));
        return true;
    }

    private boolean change(long index, long now, MetaRecord.StreamChanged r, boolean live, MetaListener listener) {
        StreamAssignment before = state.stream(r.account(), r.stream());
        boolean fits = before != null
                && before.generation() == r.generation()
                && (r.version() == 0 || before.version() == r.version())
                && !before.group().equals(r.target());
        if (!fits) {
            return false;
        }
        StreamConfig desired = JetStreamJson.readOwn(r.config(), StreamConfig.class);
        boolean stays = r.target().isEmpty();
        StreamConfig config = stays ? desired : desired.placedAs(before.config());
        StreamAssignment after = placed(before, config, before.group(), index, r.target());
        put(
                before,
                new StreamEntry(after, JetStreamJson.write(config), stays ? null : new MetaState.Move(desired, now)));
        listener.stream(withRequest(after, live ? r.request() : null));
        return true;
    }

    private boolean moved(long index, MetaRecord.StreamMoved r, MetaListener listener) {
        StreamAssignment before = state.stream(r.account(), r.stream());
        boolean fits = before != null
                && before.generation() == r.generation()
                && before.version() == r.version()
                && !before.target().isEmpty();
        if (!fits) {
            return false;
        }
        listener.moveEnds(before);
        StreamConfig config = state.desired(before);
        StreamAssignment after = placed(before, config, before.target(), index, "");
        put(before, new StreamEntry(after, JetStreamJson.write(config), null));
        listener.stream(after);
        return true;
    }

    private boolean delete(MetaRecord.StreamDeleted r, MetaListener listener) {
        StreamAssignment before = state.stream(r.account(), r.stream());
        if (before == null || before.generation() != r.generation()) {
            return false;
        }
        replaceSubjects(before, null);
        MetaState previous = state;
        update(present -> present.without(r.account(), r.stream())
                .with(present.deleted().plus(r.account(), r.stream(), r.generation())));
        assert MetaInvariants.check(previous, state, r.account(), r.stream());
        if (state.accountStreams(r.account()).size() == 0) {
            subjects.remove(r.account());
        }
        listener.removed(r.account(), r.stream(), r.generation());
        if (r.event() != null) {
            listener.audited(new AuditEvent(r.account(), AuditEvent.Kind.STREAM_DELETION, r.event()));
        }
        return true;
    }

    private static StreamAssignment withRequest(StreamAssignment a, StreamAssignment.Request request) {
        return request == null
                ? a
                : new StreamAssignment(
                        a.account(),
                        a.config(),
                        a.group(),
                        a.created(),
                        a.generation(),
                        a.version(),
                        request,
                        a.target());
    }

    private StreamAssignment placed(StreamAssignment a, StreamConfig config, String group, long index, String target) {
        return new StreamAssignment(
                a.account(), config, group, a.created(), a.generation(), state.origin() + index, null, target);
    }

    boolean overlapsAdded(String account, StreamConfig config, boolean bounded) {
        SubjectTree tree = subjects.get(account);
        if (tree == null) {
            return false;
        }
        synchronized (tree) {
            return tree.overlapsAdded(config.subjects(), config.name(), bounded);
        }
    }

    private void put(StreamAssignment before, StreamEntry after) {
        replaceSubjects(before, after.assignment());
        MetaState previous = state;
        update(present -> present.with(after));
        assert MetaInvariants.check(previous, state, after.assignment().account(), after.assignment().stream());
    }

    /** One of the two may be null. */
    private void replaceSubjects(StreamAssignment before, StreamAssignment after) {
        SubjectTree tree =
                subjects.computeIfAbsent((before == null ? after : before).account(), _ -> new SubjectTree());
        synchronized (tree) {
            if (before != null) {
                before.config().subjects().forEach(subject -> tree.remove(subject, before.stream()));
            }
            if (after != null) {
                after.config().subjects().forEach(subject -> tree.add(subject, after.stream()));
            }
        }
    }
}
