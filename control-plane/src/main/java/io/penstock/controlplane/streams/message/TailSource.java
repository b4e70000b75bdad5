package io.penstock.controlplane.streams.message;

/** Fills a {@link TailBuffer}. Used by the request's thread. */
sealed interface TailSource extends AutoCloseable permits StreamSource, SubjectSource {
    /** Called before each line. Throws a {@code ProblemException} when the tail cannot go on with exact counts. */
    void advance();

    /** The last sequence that is accounted for; null for a subject. */
    default String position() {
        return null;
    }

    /** Messages that had left the stream when the tail came to them. */
    default long removed() {
        return 0;
    }

    @Override
    default void close() {}
}
