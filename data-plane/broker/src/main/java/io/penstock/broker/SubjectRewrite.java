package io.penstock.broker;

/** A pure function from a subject to the subject that is shown to a receiver. Wire bytes as strings. */
@FunctionalInterface
public interface SubjectRewrite {
    String rewrite(String subject);

    /** Whether a message's trace may show what happens to it under the new subject. */
    default boolean allowsTrace() {
        return false;
    }
}
