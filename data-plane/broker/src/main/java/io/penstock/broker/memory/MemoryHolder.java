package io.penstock.broker.memory;

/** Something that can give up its memory when a budget is exceeded, usually by closing a connection. */
public interface MemoryHolder {

    /** Bytes that it keeps alive; from any thread. */
    long charged();

    /** Gives up the memory, now or soon, and then runs {@code done}. Called from any thread; must not block. */
    void evict(Runnable done);
}
