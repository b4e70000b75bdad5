package io.penstock.controlplane.streams.schema;

import io.penstock.controlplane.platform.web.RegistryPaths;
import io.penstock.schema.SchemaException;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;

/** The registry's refusals, with the codes that Confluent's clients know. */
enum RegistryError {
    NAME_NOT_FOUND(40401),
    VERSION_NOT_FOUND(40402),
    SCHEMA_NOT_FOUND(40403),
    NAME_DELETED(40404),
    NAME_NOT_DELETED(40405),
    VERSION_DELETED(40406),
    VERSION_NOT_DELETED(40407),
    NO_COMPATIBILITY(40408),
    NO_MODE(40409),
    INVALID_SCHEMA(42201),
    INVALID_VERSION(42202),
    INVALID_COMPATIBILITY(42203),
    INVALID_MODE(42204),
    NOT_PERMITTED(42205),
    IN_USE(42206),
    ID_MISMATCH(42207),
    INVALID_NAME(42208),
    TOO_LARGE(42209);

    private final int code;

    RegistryError(int code) {
        this.code = code;
    }

    ProblemException because(String detail) {
        return ProblemException.of(code / 100 == 404 ? ErrorCode.NOT_FOUND : ErrorCode.VALIDATION_FAILED, detail)
                .param(RegistryPaths.ERROR_CODE, code);
    }

    static ProblemException of(String context, SchemaException cause) {
        ProblemException problem = (cause.kind() == SchemaException.Kind.TOO_LARGE ? TOO_LARGE : INVALID_SCHEMA)
                .because(context + ": " + cause.getMessage());
        return cause.line() > 0 ? problem.param("line", cause.line()) : problem;
    }
}
