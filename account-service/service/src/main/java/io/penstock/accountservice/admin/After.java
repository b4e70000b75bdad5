package io.penstock.accountservice.admin;

import io.penstock.accountservice.custody.KeyRef;
import io.penstock.support.problem.ProblemException;

/**
 * Where a slice of accounts or owners begins.
 *
 * @param after the {@code next_after} of the slice before; null for the first
 */
public record After(String after) {
    static String of(After request) {
        String id = request == null || request.after() == null ? "" : request.after();
        if (!id.isEmpty() && !KeyRef.isId(id)) {
            throw ProblemException.invalid("after must be the next_after of an earlier answer");
        }
        return id;
    }
}
