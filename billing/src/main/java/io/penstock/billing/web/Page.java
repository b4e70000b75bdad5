package io.penstock.billing.web;

import io.penstock.support.problem.ProblemException;
import java.util.List;
import java.util.function.Function;

/** One page of a list. The control plane seals the cursor before a caller sees it. */
public record Page<T>(List<T> data, String nextCursor) {
    private static final int DEFAULT_LIMIT = 50;
    private static final int MAX_LIMIT = 500;

    /** The page size that the query parameter {@code limit} asks for. */
    public static int limit(Integer asked) {
        if (asked == null) {
            return DEFAULT_LIMIT;
        }
        if (asked < 1 || asked > MAX_LIMIT) {
            throw ProblemException.invalid("limit", "1 to " + MAX_LIMIT);
        }
        return asked;
    }

    /** {@code rows} were read with a limit of {@code limit + 1}: the extra row shows that another page follows. */
    public static <T> Page<T> of(List<T> rows, int limit, Function<T, String> cursor) {
        return rows.size() <= limit
                ? new Page<>(rows, null)
                : new Page<>(rows.subList(0, limit), cursor.apply(rows.get(limit - 1)));
    }
}
