package io.penstock.billing.web;

import java.util.List;
import java.util.Map;

/** A refusal. The control plane passes it on to the caller, so codes are those of the public API. */
public final class Problem extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final String code;
    private final transient Map<String, ?> params;
    private final transient List<FieldError> errors;

    /** What is wrong with one field or query parameter. */
    public record FieldError(String field, String message) {}

    private Problem(int status, String code, String detail, Map<String, ?> params, List<FieldError> errors) {
        super(detail);
        this.status = status;
        this.code = code;
        this.params = params;
        this.errors = errors;
    }

    public static Problem of(int status, String code, String detail) {
        return of(status, code, detail, Map.of());
    }

    public static Problem of(int status, String code, String detail, Map<String, ?> params) {
        return new Problem(status, code, detail, params, List.of());
    }

    public static Problem notFound(String detail) {
        return of(404, "not_found", detail);
    }

    public static Problem conflict(String detail) {
        return of(409, "state_conflict", detail);
    }

    public static Problem unavailable(String detail) {
        return of(503, "unavailable", detail);
    }

    public static Problem invalid(String field, String message) {
        return fields(422, "validation_failed", List.of(new FieldError(field, message)));
    }

    static Problem fields(int status, String code, List<FieldError> errors) {
        List<String> details = errors.stream()
                .map(error -> error.field() + ": " + error.message())
                .toList();
        return new Problem(status, code, String.join("; ", details), Map.of(), errors);
    }

    public int status() {
        return status;
    }

    public String code() {
        return code;
    }

    public Map<String, ?> params() {
        return params;
    }

    public List<FieldError> errors() {
        return errors;
    }
}
