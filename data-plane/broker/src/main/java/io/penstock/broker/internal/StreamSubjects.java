package io.penstock.broker.internal;

import java.util.List;

/**
 * A stream as permissions see it. Strings are wire bytes.
 *
 * @param subjects where somebody must be allowed to publish in order to overwrite all its messages
 * @param acks whether it answers its publishers
 */
public record StreamSubjects(String name, List<String> subjects, boolean acks) {
    /** A stream that this node does not know, such as an edge site's. */
    public static final StreamSubjects UNKNOWN = new StreamSubjects("*", List.of(">"));

    public StreamSubjects(String name, List<String> subjects) {
        this(name, subjects, true);
    }

    /** A user who may publish to all subjects of a stream could also roll them up one by one. */
    public boolean mayBeEmptiedBy(PublishRights rights) {
        return rights.covers("$JS.API.STREAM.PURGE." + name)
                || subjects.stream().allMatch(rights::covers);
    }
}
