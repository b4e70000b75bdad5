package io.penstock.consensus;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Runs the groups of a node. Safe for use from any thread. */
public interface RaftEngine extends AutoCloseable {
    /** This node's name. */
    String node();

    /**
     * Takes a group up, found on disk or new; {@link RaftGroup#start} sets it going. A replica that is found goes by
     * what its log says of the voters; a new one with no initial voters waits to be added, and casts no vote until then:
     * it may stand in for one that has forgotten what it voted.
     *
     * @param group letters, digits, {@code _} and {@code -}, at most 128
     * @param loop the loop everything of the group happens on; several groups may share it
     * @param initialVoters names of the nodes the group begins with, the same on each of them; empty to wait
     * @param snapshots the state machine's part in catching up
     */
    RaftGroup open(String group, GroupLoop loop, List<String> initialVoters, Snapshots snapshots);

    /** Groups that are on disk here, open or not. */
    List<String> stored();

    /**
     * Closes a group and forgets its log and vote. Its state is the state machine's to remove. The group may be opened
     * again at once on the same loop.
     */
    void remove(String group);

    /** Takes the vote from every stored replica until a leader adds it again. Their logs stay. */
    void withholdVotes();

    /** Refuses the requests of peers that this predicate does not accept. It is called on any thread. */
    default void admit(Predicate<String> peers) {}

    /**
     * Keeps sick nodes from leading. One thread calls it about ten times a second, and it waits for no disk, loop or lock.
     *
     * @return the groups whose requests this node must leave to others, because it hangs
     */
    default Set<String> heed(Fitness fitness) {
        return Set.of();
    }

    /** Closes all groups. */
    @Override
    void close();
}
