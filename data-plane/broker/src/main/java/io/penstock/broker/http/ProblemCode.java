package io.penstock.broker.http;

/** The codes of the REST API that a node uses too, with their statuses. */
enum ProblemCode {
    INVALID_REQUEST(400, "The request cannot be understood"),
    UNKNOWN_FIELD(400, "The body names a field that does not exist"),
    UNAUTHENTICATED(401, "The password is missing or not valid"),
    PERMISSION_DENIED(403, "The password does not allow this"),
    ACCOUNT_SUSPENDED(403, "The account is suspended"),
    NOT_FOUND(404, "There is no such thing"),
    METHOD_NOT_ALLOWED(405, "This path does not have that method"),
    PAYLOAD_TOO_LARGE(413, "The body is too large"),
    URI_TOO_LONG(414, "The address is too long"),
    UNSUPPORTED_MEDIA_TYPE(415, "The body must not be compressed"),
    VALIDATION_FAILED(422, "A value is not allowed"),
    BROKER_REJECTED(422, "The broker refused"),
    RATE_LIMITED(429, "Too many calls"),
    QUOTA_EXCEEDED(429, "A quota is used up"),
    HEADERS_TOO_LARGE(431, "The headers are too large"),
    BROKER_ERROR(502, "The broker failed"),
    UNAVAILABLE(503, "Not available at the moment"),
    BROKER_TIMEOUT(504, "The broker did not answer in time");

    final int status;
    final String title;

    ProblemCode(int status, String title) {
        this.status = status;
        this.title = title;
    }

    boolean isRetryable() {
        return status == 429 || status > 500;
    }

    Problem because(String detail) {
        return new Problem(this, detail, 0);
    }

    RequestException refuse(String detail) {
        return new RequestException(because(detail));
    }
}
