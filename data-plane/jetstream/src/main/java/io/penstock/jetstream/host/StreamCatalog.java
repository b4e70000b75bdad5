package io.penstock.jetstream.host;

import io.penstock.jetstream.backup.RestoreTarget;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.function.Consumer;

/**
 * Knows all streams of the accounts, and answers the requests that no stream's leader on this node answers. One
 * implementation serves a node alone, another a cluster. Called on the control loop.
 */
public interface StreamCatalog {
    /**
     * Deals with a request.
     *
     * @param tokens of the subject, {@code $JS} and {@code API} first
     * @throws InvalidJsonException when the body cannot be read
     * @return true when it is answered, or will be by this node or another; false when the general handlers are to try
     */
    boolean handle(ApiCall call, String[] tokens) throws InvalidJsonException;

    /**
     * Where a stream is to live that comes from a backup; asked when {@link #handle} left the request.
     *
     * @throws io.penstock.protocol.jetstream.JsException when it may not come to be
     */
    default RestoreTarget restore(ApiCall call, StreamConfig asked) {
        throw JsError.STREAM_RESTORE.raise("nobody here places streams in the cluster");
    }

    /** Passes a request about dead letters on to its stream, if that is in another region. */
    default void forwardLetters(ApiCall call) {}

    /** The account's stream, on any node, that takes messages of this subject, or null. Any thread. */
    default StreamConfig streamFor(String account, String subject) {
        return null;
    }

    /** Tells {@code done} true once this node has all changes that its region answered before the call, or false. */
    default void catchUp(Consumer<Boolean> done) {
        done.accept(true);
    }

    /** As {@link #catchUp}, and for the account's other regions too. */
    default void catchUpEverywhere(HostedAccount account, Consumer<Boolean> done) {
        catchUp(done);
    }

    /** Whether this node is the one that answers for the catalog. Any thread. */
    default boolean leads() {
        return true;
    }

    /** A request has arrived, whichever loop or node is to answer it. */
    default void heard(ApiCall call) {}

    /** See {@link ApiCall#skip}. */
    default void skipped(ApiCall call) {}
}
