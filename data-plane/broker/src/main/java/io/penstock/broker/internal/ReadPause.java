package io.penstock.broker.internal;

import java.time.Duration;

/** A pause in reading from a publisher's connection. */
@FunctionalInterface
public interface ReadPause {

    /** A stream's pause ends by itself after this time, because the connection also carries acknowledgements and PONGs. */
    Duration LONGEST = Duration.ofSeconds(1);

    /** The result for a publisher that cannot be paused. */
    ReadPause NONE = () -> {};

    /** Ends the pause. Any thread may call it, and further calls have no effect. */
    void resume();
}
