package io.penstock.jetstream.group;

/** Work that a group's leader does beside serving requests. Its states are a {@link Lifecycle}. Called on the loop. */
public interface LeaderTask {

    /** This node leads: begins the work, or goes on after {@link #pause}. */
    void start();

    /** This node leads no more. By default the task ends, and the next leader begins its own from the log. */
    default void pause() {
        stop();
    }

    /** Ends the task for good. Further calls of {@link #pause} and {@code stop} have no effect. */
    void stop();
}
