package io.penstock.jetstream.repair;

import io.penstock.storage.store.StoreTransfer.Purpose;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/** How one stream of a group is copied from another replica. Called on the loop. */
public interface Copies {
    /**
     * Fetches a stream from the group's leader beside the present state.
     *
     * @param index the copy must contain everything up to here
     * @param done hears, on the loop, where it lies, or why it did not come about
     */
    void fetch(long id, long index, Purpose purpose, BiConsumer<String, Exception> done);

    /** Puts what was fetched in the place of what is there; the stream is closed. */
    void install(String name) throws IOException;

    /** At the leader: makes a checkpoint that contains everything up to an index, and describes a stream in it. */
    CompletionStage<byte[]> describe(long id, long index);

    /** At the leader: of these streams no sound copy is to be waited for, who needs one takes what there is. */
    void unmendable(Set<Long> ids);

    /** At the leader: reads a piece of a file that was described; empty at its end. */
    CompletionStage<byte[]> read(String file, long offset);

    /**
     * Keeps copies from trusting a stream's files, also after a restart, and takes a checkpoint, so that the files which
     * are set aside hold all that the stream has.
     *
     * @param saved runs on the loop afterwards
     */
    void markDiverged(long id, Runnable saved);

    /** The streams that are marked as diverged on disk. */
    List<Long> diverged();

    /** Deletes what interrupted snapshots and repairs have left. */
    void discardUnfinished() throws IOException;

    /** Reports the messages that made room for an interrupted snapshot as damaged. */
    void reportGivenUp();
}
