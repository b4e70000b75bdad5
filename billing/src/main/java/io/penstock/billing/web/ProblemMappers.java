package io.penstock.billing.web;

import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.SqlStates;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.Response;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.jboss.logging.Logger;
import org.jboss.resteasy.reactive.server.ServerExceptionMapper;

/** Answers every failure as problem+json. The text of an unexpected one stays in the log. */
class ProblemMappers {
    private static final Logger LOG = Logger.getLogger(ProblemMappers.class);

    record Body(int status, String code, String detail, Map<String, ?> params, List<FieldError> errors) {}

    record FieldError(String field, String message) {}

    @ServerExceptionMapper
    Response problem(ProblemException problem) {
        ProblemCode code = problem.code();
        List<FieldError> errors = problem.invalidParameters().stream()
                .map(invalid -> new FieldError(invalid.field(), invalid.reason()))
                .toList();
        return Response.status(code.status())
                .type("application/problem+json")
                .entity(new Body(code.status(), code.code(), problem.getMessage(), problem.params(), errors))
                .build();
    }

    @ServerExceptionMapper
    Response http(WebApplicationException failure) {
        int status = failure.getResponse().getStatus();
        return problem(
                status == 404
                        ? ProblemException.of(ErrorCode.NOT_FOUND, "There is no such thing.")
                        : ProblemException.of(ErrorCode.INVALID_REQUEST, "The request cannot be understood."));
    }

    @ServerExceptionMapper
    Response unexpected(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ProblemException problem) {
                return problem(problem);
            }
            if (cause instanceof SQLException sql && SqlStates.isTransient(sql.getSQLState())) {
                LOG.warnf("the database is not available: %s", sql.toString());
                return problem(ProblemException.of(
                        ErrorCode.UNAVAILABLE, "Billing is not available at the moment. Try again."));
            }
        }
        LOG.error("a request failed", failure);
        return problem(ProblemException.of(ErrorCode.INTERNAL, "Billing failed."));
    }
}
