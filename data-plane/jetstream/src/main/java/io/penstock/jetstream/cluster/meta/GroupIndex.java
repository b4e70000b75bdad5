package io.penstock.jetstream.cluster.meta;

import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.Collection;
import java.util.List;
import org.pcollections.TreePMap;

/** The streams of a group and those that move to it, with running totals for placement. Immutable. */
public final class GroupIndex {
    static final GroupIndex NONE = new GroupIndex(
            TreePMap.empty(), TreePMap.empty(), Reservation.NONE, Reservation.NONE, TreePMap.empty(), TreePMap.empty());

    private final TreePMap<Long, StreamAssignment> byGeneration;
    private final TreePMap<Long, StreamAssignment> leaving;
    private final Reservation memory;
    private final Reservation files;
    /** Number of streams by account. */
    private final TreePMap<String, Integer> accounts;
    /** Number of streams by placement tag. */
    private final TreePMap<String, Integer> tags;

    private GroupIndex(
            TreePMap<Long, StreamAssignment> byGeneration,
            TreePMap<Long, StreamAssignment> leaving,
            Reservation memory,
            Reservation files,
            TreePMap<String, Integer> accounts,
            TreePMap<String, Integer> tags) {
        this.byGeneration = byGeneration;
        this.leaving = leaving;
        this.memory = memory;
        this.files = files;
        this.accounts = accounts;
        this.tags = tags;
    }

    GroupIndex plus(StreamEntry stream, String group) {
        return change(byGeneration.plus(stream.assignment().generation(), stream.assignment()), stream, group, 1);
    }

    GroupIndex minus(StreamEntry stream, String group) {
        return change(byGeneration.minus(stream.assignment().generation()), stream, group, -1);
    }

    private GroupIndex change(TreePMap<Long, StreamAssignment> streams, StreamEntry stream, String group, int sign) {
        StreamAssignment assignment = stream.assignment();
        StreamConfig config = assignment.config();
        boolean inMemory = config.storage() == StorageType.MEMORY;
        // A stream that moves here asks for the tags of its new configuration.
        var placement = (assignment.target().equals(group) ? stream.desired() : config).placement();
        TreePMap<String, Integer> nextTags = tags;
        for (String tag : placement == null ? List.<String>of() : placement.tags()) {
            nextTags = count(nextTags, tag, sign);
        }
        boolean leaves = sign > 0 && stream.move() != null && assignment.group().equals(group);
        return new GroupIndex(
                streams,
                leaves ? leaving.plus(assignment.generation(), assignment) : leaving.minus(assignment.generation()),
                inMemory ? memory.plus(config, sign) : memory,
                inMemory ? files : files.plus(config, sign),
                count(accounts, assignment.account(), sign),
                nextTags);
    }

    private static TreePMap<String, Integer> count(TreePMap<String, Integer> counts, String key, int sign) {
        int count = counts.getOrDefault(key, 0) + sign;
        return count == 0 ? counts.minus(key) : counts.plus(key, count);
    }

    /** The stream of this generation, or null. */
    StreamAssignment get(long generation) {
        return byGeneration.get(generation);
    }

    /** The streams, oldest first. */
    public Collection<StreamAssignment> all() {
        return byGeneration.values();
    }

    /** The streams that are moving to another group. */
    public Collection<StreamAssignment> leaving() {
        return leaving.values();
    }

    public int size() {
        return byGeneration.size();
    }

    /** The sum of {@code max_bytes} of the streams with this storage. */
    public long reserved(StorageType storage) {
        return (storage == StorageType.MEMORY ? memory : files).clamped();
    }

    public boolean hasAccount(String account) {
        return accounts.containsKey(account);
    }

    /** The placement tags that any of the streams asks for, sorted. */
    public List<String> tags() {
        return List.copyOf(tags.keySet());
    }
}
