package io.penstock.billing.catalog;

import io.penstock.billing.roll.PreviousRelease;
import io.penstock.billing.store.Transactions;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Remembers the terms of every plan version that has had a subscriber, so that no edit can change them. */
@ApplicationScoped
public class SoldVersions {
    private final Transactions transactions;
    private final Sql sql;
    private final PreviousRelease previous;

    SoldVersions(Transactions transactions, Sql sql, PreviousRelease previous) {
        this.previous = previous;
        this.transactions = transactions;
        this.sql = sql;
    }

    /** Runs in the caller's transaction. Fails if another process has sold the version from a different file. */
    public void record(PlanVersion plan, String currency) {
        Map<String, String> terms = plan.terms(currency);
        sql.update(
                "insert into sold_plan_version values (?, ?, ?, ?) on conflict do nothing",
                plan.key(),
                plan.version(),
                currency,
                terms.entrySet().stream()
                        .map(term -> term.getKey() + "=" + term.getValue())
                        .toArray(String[]::new));
        SoldVersion sold = sql.first(
                        "select * from sold_plan_version where plan_key = ? and version = ? and currency = ?",
                        SoldVersions::read,
                        plan.key(),
                        plan.version(),
                        currency)
                .orElseThrow();
        if (!sold.terms().equals(terms)) {
            throw ProblemException.of(
                    ErrorCode.UNAVAILABLE, "The plan " + plan.name() + " is being changed. Try again later.");
        }
    }

    List<SoldVersion> all() {
        return transactions.worker(
                () -> sql.list("select * from sold_plan_version order by 1, 2, 3", SoldVersions::read));
    }

    /** That release fails on a sold version that its catalogue lacks. */
    boolean areReadByPreviousRelease() {
        return transactions.worker(previous::runs);
    }

    private static SoldVersion read(ResultSet row) throws SQLException {
        Map<String, String> terms = Arrays.stream(
                        (String[]) row.getArray("terms").getArray())
                .map(term -> term.split("=", 2))
                .collect(Collectors.toMap(term -> term[0], term -> term[1]));
        return new SoldVersion(row.getString("plan_key"), row.getInt("version"), row.getString("currency"), terms);
    }
}
