package io.penstock.broker.internal;

import java.util.List;

/**
 * A stream as permissions see it. Strings are wire bytes.
 *
 * @param subjects where somebody must be allowed to publish in order to overwrite all its messages
 */
public record StreamSubjects(String name, List<String> subjects) {
    /** A stream that this node does not know, such as an edge site's. */
    public static final StreamSubjects UNKNOWN = new StreamSubjects("*", List.of(">"));

    /** A user who may publish to all subjects of a stream could also roll them up one by one. */
    public boolean mayBeEmptiedBy(PublishRights rights) {
        return rights.covers("$JS.API.STREAM.PURGE." + name)
                || subjects.stream().allMatch(rights::covers);
    }
}
