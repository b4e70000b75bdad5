package io.penstock.jetstream.cluster.meta;

import io.penstock.jetstream.assignment.StreamAssignment;

/** What is true of the metadata after a record has changed a stream. */
final class MetaInvariants {
    private MetaInvariants() {}

    /** Returns true, so that it can be asserted. Visits no other stream. */
    static boolean check(MetaState before, MetaState after, String account, String name) {
        StreamEntry old = before.accountStreams(account).get(name);
        StreamEntry entry = after.accountStreams(account).get(name);
        if (old != null) {
            for (String group : old.groups()) {
                boolean stays = entry != null && entry.groups().contains(group);
                assert stays || after.groupStreams(group).get(old.assignment().generation()) == null
                        : group + " still lists " + name;
            }
        }
        if (entry == null) {
            return true;
        }
        StreamAssignment stream = entry.assignment();
        assert stream.target().isEmpty() == (entry.move() == null) : name + " has only one of a target and a move";
        assert !stream.target().equals(stream.group()) : name + " moves to its own group";
        assert old == null || old.assignment().version() <= stream.version() : "the version of " + name + " fell";
        for (String group : entry.groups()) {
            assert stream.equals(after.groupStreams(group).get(stream.generation())) : group + " does not list " + name;
            assert old != null || before.groupStreams(group).get(stream.generation()) == null
                    : name + " has the generation of another stream";
        }
        return true;
    }
}
