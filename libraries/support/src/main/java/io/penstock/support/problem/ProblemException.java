package io.penstock.support.problem;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A refusal, which the service's exception mapper renders as problem+json (RFC 9457). Immutable. */
public final class ProblemException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient ProblemCode code;
    private final transient Map<String, Object> params;
    private final transient List<InvalidParameter> invalid;
    private final transient Map<String, String> headers;

    /** A field or parameter that is wrong. `source` is body, query, path or header. */
    public record InvalidParameter(String field, String rule, String reason, String source) {}

    private record InternalCode(int status, String code) implements ProblemCode {}

    private ProblemException(
            ProblemCode code,
            String detail,
            Map<String, Object> params,
            List<InvalidParameter> invalid,
            Map<String, String> headers) {
        super(detail);
        this.code = code;
        this.params = params;
        this.invalid = invalid;
        this.headers = headers;
    }

    public static ProblemException of(ErrorCode code, String detail) {
        return new ProblemException(code, detail, Map.of(), List.of(), Map.of());
    }

    /** A refusal between services, whose code need not be part of the public API. */
    public static ProblemException of(int status, String code, String detail) {
        return new ProblemException(new InternalCode(status, code), detail, Map.of(), List.of(), Map.of());
    }

    public static ProblemException conflict(String detail) {
        return of(ErrorCode.STATE_CONFLICT, detail);
    }

    /** The one answer for what does not exist and for what belongs to somebody else. */
    public static ProblemException notFound() {
        return of(ErrorCode.NOT_FOUND, "There is nothing at this address, or it is not yours.");
    }

    public static ProblemException invalidField(ErrorCode code, String field, String rule, String reason) {
        return invalid(code, List.of(new InvalidParameter(field, rule, reason, "body")));
    }

    public static ProblemException invalidQuery(String parameter, String reason) {
        return invalid(ErrorCode.INVALID_REQUEST, List.of(new InvalidParameter(parameter, "syntax", reason, "query")));
    }

    public static ProblemException invalid(String detail) {
        return of(ErrorCode.VALIDATION_FAILED, detail);
    }

    public static ProblemException invalid(String field, String reason) {
        return invalid(field, "value", reason);
    }

    public static ProblemException invalid(String field, String rule, String reason) {
        return invalidField(ErrorCode.VALIDATION_FAILED, field, rule, reason);
    }

    public static ProblemException invalid(ErrorCode code, List<InvalidParameter> invalid) {
        InvalidParameter first = invalid.getFirst();
        return new ProblemException(
                code, first.field() + ": " + first.reason(), Map.of(), List.copyOf(invalid), Map.of());
    }

    public ProblemException param(String name, Object value) {
        Map<String, Object> more = new LinkedHashMap<>(params);
        more.put(name, value);
        return new ProblemException(code, getMessage(), more, invalid, headers);
    }

    public ProblemException withInvalid(List<InvalidParameter> fields) {
        return new ProblemException(code, getMessage(), params, List.copyOf(fields), headers);
    }

    /** Names the field of the body that the detail is about. */
    public ProblemException at(String field, String rule) {
        return withInvalid(List.of(new InvalidParameter(field, rule, getMessage(), "body")));
    }

    public ProblemException header(String name, String value) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(name, value);
        return new ProblemException(code, getMessage(), params, invalid, more);
    }

    public ProblemCode code() {
        return code;
    }

    public Map<String, Object> params() {
        return params;
    }

    public List<InvalidParameter> invalidParameters() {
        return invalid;
    }

    public Map<String, String> headers() {
        return headers;
    }
}
