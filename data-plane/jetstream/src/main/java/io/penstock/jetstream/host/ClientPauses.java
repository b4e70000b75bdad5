package io.penstock.jetstream.host;

import java.util.function.Consumer;

/** Makes the clients of a group wait, on all nodes. Calls and callbacks are on any thread, and every callback runs. */
public interface ClientPauses {
    ClientPauses NONE = new ClientPauses() {};

    /** @param drained runs once the messages that were sent before the pause have reached this node */
    default void pause(String group, Runnable drained) {
        drained.run();
    }

    /** @param done hears whether {@code leader} serves the group's streams and the other nodes route to it */
    default void awaitServing(String group, String leader, Consumer<Boolean> done) {
        done.accept(false);
    }

    default void release(String group) {}
}
