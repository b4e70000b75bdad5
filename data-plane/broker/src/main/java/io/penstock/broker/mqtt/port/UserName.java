package io.penstock.broker.mqtt.port;

import java.util.List;
import java.util.Locale;

/**
 * What a user keeps when its credential is replaced, and so what a stored session belongs to.
 *
 * @param current empty if the user has no lasting name
 * @param former the names that it had in earlier credentials, in lower case
 */
public record UserName(String current, List<String> former) {
    public static final UserName UNKNOWN = new UserName("", List.of());

    /** Whether a session of this name is known to be another user's. */
    public boolean differsFrom(String name) {
        return !current.isEmpty()
                && !name.isEmpty()
                && !current.equals(name)
                && !former.contains(name.toLowerCase(Locale.ROOT));
    }
}
