package io.penstock.support.problem;

/** The kind of a problem: an {@link ErrorCode} of the public API, or a code that only other services see. */
public interface ProblemCode {
    int status();

    /** The code as it stands in answers, such as {@code not_found}. */
    String code();

    default String title() {
        return code().replace('_', ' ');
    }

    /** Whether the same call may succeed later. */
    default boolean retryable() {
        return status() == 429 || status() >= 502;
    }
}
