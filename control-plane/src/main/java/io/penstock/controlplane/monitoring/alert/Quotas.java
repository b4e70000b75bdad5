package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.monitoring.advisor.Codes;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;

/** Counts what an organisation sends in a day, in the caller's transaction. */
@ApplicationScoped
class Quotas {
    private final Sql sql;
    private final AlertLimits limits;
    private final Clock clock;

    enum Kind {
        MAILS,
        WEBHOOKS,
        CONFIRMATIONS,
        /** Further attempts at webhooks. */
        RETRIES;

        static Kind of(ChannelEntity channel) {
            return channel.type == ChannelEntity.Type.EMAIL ? MAILS : WEBHOOKS;
        }
    }

    Quotas(Sql sql, AlertLimits limits, Clock clock) {
        this.sql = sql;
        this.limits = limits;
        this.clock = clock;
    }

    /** False when the day's quota is used up. */
    boolean take(String orgId, Kind kind) {
        return most(kind) > 0
                && sql.update(
                                "insert into alert_quota as q (org_id, kind, day, used) values (?1, ?2, ?3, 1)"
                                        + " on conflict (org_id, kind) do update set day = greatest(q.day, excluded.day),"
                                        + " used = case when q.day < excluded.day then 1 else q.used + 1 end"
                                        + " where q.day < excluded.day or q.used < ?4",
                                orgId,
                                kind.name(),
                                LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC),
                                most(kind))
                        == 1;
    }

    void require(String orgId, Kind kind) {
        if (!take(orgId, kind)) {
            long seconds =
                    Math.max(1, Duration.between(clock.instant(), nextDay()).toSeconds());
            throw ProblemException.of(
                            ErrorCode.QUOTA_EXCEEDED,
                            "Not sent: " + exhausted(kind) + ". Try again in " + Math.ceilDiv(seconds, 3600) + " h.")
                    .header("Retry-After", Long.toString(seconds));
        }
    }

    /** When the quotas begin anew. */
    Instant nextDay() {
        return clock.instant().truncatedTo(ChronoUnit.DAYS).plus(Duration.ofDays(1));
    }

    String exhausted(Kind kind) {
        return "the organisation has sent its " + most(kind) + " " + Codes.of(kind) + " of this day (UTC)";
    }

    private int most(Kind kind) {
        return switch (kind) {
            case MAILS -> limits.mailsPerDay();
            case WEBHOOKS, RETRIES -> limits.webhooksPerDay();
            case CONFIRMATIONS -> limits.confirmationsPerDay();
        };
    }
}
