package io.penstock.jetstream.account;

import java.util.function.Consumer;

/** This node's copy of the stream catalogs of all regions, which may be behind. Any thread. */
public interface CatalogView {
    /** Whether the copy has a stream that takes this subject and acknowledges publishes, with or without a leader. */
    boolean acknowledges(Account account, String subject);

    /** Whether the copy is known to be complete without {@link #catchUp}. */
    boolean isCurrent();

    /**
     * Reads the catalogs that may hold streams of an account.
     *
     * @param done runs on any loop within seconds; true means that the copy has every change answered before this call
     */
    void catchUp(Account account, Consumer<Boolean> done);
}
