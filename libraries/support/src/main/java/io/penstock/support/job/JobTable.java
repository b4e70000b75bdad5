package io.penstock.support.job;

/**
 * A table whose rows are jobs. Taking a row counts the attempt and postpones the row by the backoff. That hides it from
 * other processes and retries it after a failure or a crash, until the work deletes or reschedules the row.
 *
 * <p>Every string becomes SQL text and must be a constant.
 *
 * @param key the columns of the primary key
 */
public record JobTable(String table, String key, String dueColumn, String attemptsColumn, Backoff backoff) {
    /** The statement that takes and returns the row due the longest. It contains the expression {@code now} twice. */
    public String take(String now) {
        return take(now, "true", dueColumn);
    }

    /** As {@link #take(String)}, for the first due row in {@code order} that meets {@code condition}. */
    public String take(String now, String condition, String order) {
        return """
                update %1$s set %4$s = %4$s + 1, %3$s = %5$s + %6$s
                where (%2$s) = (select %2$s from %1$s where %3$s <= %5$s and (%7$s)
                                order by %8$s limit 1 for update skip locked)
                returning *
                """.formatted(table, key, dueColumn, attemptsColumn, now, backoff.sql(attemptsColumn), condition, order);
    }
}
