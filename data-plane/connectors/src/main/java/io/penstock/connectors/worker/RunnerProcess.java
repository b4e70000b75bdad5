package io.penstock.connectors.worker;

import io.penstock.connectors.runner.RunnerProtocol;
import java.io.IOException;
import java.util.OptionalInt;

/** A runner as the worker sees it. No call blocks, even if the process is frozen. */
interface RunnerProcess {
    /** Replaces any command that has not been written yet. */
    void send(RunnerProtocol.Command command);

    RunnerProtocol.Status status();

    /** Asks the runner to stop its connectors and exit. */
    void stop();

    void kill();

    /** Present once the process has ended and its last status has been read. */
    OptionalInt exitCode();

    /** Starts runners. */
    interface Launcher {
        RunnerProcess start() throws IOException;
    }
}
