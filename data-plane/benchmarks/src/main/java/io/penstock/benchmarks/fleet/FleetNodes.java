package io.penstock.benchmarks.fleet;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The three nodes of a {@link FleetRun}, and the accounts on them. All lists of nodes have the same order. */
interface FleetNodes extends AutoCloseable {
    List<String> names();

    /** For clients. */
    List<Integer> ports();

    /** Throws if a node has ended. */
    List<Long> pids() throws IOException;

    /** A folder on the disk of the stores. */
    Path disk();

    /** For each tenant and then for the heavy writer, a user name that is also its password. */
    List<String> users();

    /** Sends SIGKILL and starts the node again. Returns the nanoseconds from the new process's start until it is ready. */
    long killAndStart(int node, int limitSeconds) throws IOException, InterruptedException;

    @Override
    void close() throws IOException;
}
