package io.penstock.localstack.drill;

import java.util.List;

/** The broker nodes of one region. Each is a zone of its own. */
public interface Cluster {
    /** Sends SIGKILL to the named nodes and waits until they have exited. */
    void kill(List<String> names);

    /** Sends SIGSTOP to the named node. */
    void pause(String name);

    /** Resumes the paused nodes, starts the killed ones, and waits until they have caught up. */
    void restore();
}
