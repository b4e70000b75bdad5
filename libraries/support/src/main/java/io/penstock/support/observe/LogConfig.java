package io.penstock.support.observe;

import io.smallrye.config.ConfigMapping;
import java.util.Optional;

/** What the log looks like. */
@ConfigMapping(prefix = "penstock.log")
public interface LogConfig {
    /** One JSON object a line. The default in production mode. */
    boolean json();

    /** By default {@code changes} in a JSON log, and {@code none} in a text log. */
    Optional<Requests> requests();

    /** Which requests get a line in the log. */
    enum Requests {
        NONE,
        /** All but reads, and every answer with a status of 500 or more. */
        CHANGES,
        ALL
    }
}
