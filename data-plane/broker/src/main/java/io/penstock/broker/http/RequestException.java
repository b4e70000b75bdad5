package io.penstock.broker.http;

/** A request is refused before any of it is carried out. */
final class RequestException extends Exception {
    private static final long serialVersionUID = 1L;

    final transient Problem problem;

    RequestException(Problem problem) {
        super(problem.detail(), null, false, false);
        this.problem = problem;
    }
}
