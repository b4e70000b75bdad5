package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Secrets;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.inject.Singleton;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** The codes that prove a new address. A person has one at a time. */
@Singleton
class EmailCodes {
    static final Duration LIFE = Duration.ofMinutes(30);
    private static final int MAX_TRIES = 5;
    private static final int MAX_CODES_PER_DAY = 5;
    private static final String LABEL = "email-change";

    private static final String ISSUE = """
            insert into email_change as c values (?1, ?2, 0, ?3, 1, ?4)
            on conflict (user_id) do update set code_mac = excluded.code_mac, tries = 0, expires_at = excluded.expires_at,
              sent_count = case when c.count_ends_at <= ?5 then 1 else c.sent_count + 1 end,
              count_ends_at = case when c.count_ends_at <= ?5 then excluded.count_ends_at else c.count_ends_at end
            returning sent_count, count_ends_at
            """;

    private final Tenancy tenancy;
    private final Sql sql;
    private final Secrets secrets;
    private final Clock clock;

    private record Sent(int count, Instant countEndsAt) {}

    EmailCodes(Tenancy tenancy, Sql sql, Secrets secrets, Clock clock) {
        this.tenancy = tenancy;
        this.sql = sql;
        this.secrets = secrets;
        this.clock = clock;
    }

    /** Replaces the person's code, or fails with 429 and keeps it. */
    String issue(Principal who, String email) {
        String code = secrets.code();
        Instant now = clock.instant();
        return tenancy.asUser(who, () -> {
            Sent sent = sql.one(
                    ISSUE,
                    row -> new Sent(row.getInt(1), Sql.instant(row, 2)),
                    who.userId(),
                    secrets.mac(LABEL, signed(who, email, code)),
                    now.plus(LIFE),
                    now.plus(Duration.ofDays(1)),
                    now);
            if (sent.count() > MAX_CODES_PER_DAY) {
                long seconds =
                        Math.max(1, Duration.between(now, sent.countEndsAt()).toSeconds());
                throw ProblemException.of(
                                ErrorCode.RATE_LIMITED,
                                "You get " + MAX_CODES_PER_DAY + " codes a day. Try again in "
                                        + Math.ceilDiv(seconds, 3600) + " h.")
                        .header("Retry-After", Long.toString(seconds));
            }
            return code;
        });
    }

    /** Counts a try, and fails unless this code was mailed to this address. */
    void require(Principal who, String email, String typed) {
        Optional<byte[]> live = tenancy.asUser(
                who,
                () -> sql.first(
                        "update email_change set tries = tries + 1"
                                + " where user_id = ?1 and tries < ?2 and expires_at > ?3 returning code_mac",
                        row -> row.getBytes(1),
                        who.userId(),
                        MAX_TRIES,
                        clock.instant()));
        if (live.isEmpty()) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT,
                    "The code was used, is too old or was tried too often. Ask for a new one.");
        }
        if (!secrets.verifies(LABEL, signed(who, email, typed.replaceAll("[\\s\\h-]", "")), live.get())) {
            throw ProblemException.invalid("code", "match", "this is not the code of the newest mail");
        }
    }

    void spend(Principal who) {
        tenancy.asUser(
                who,
                () -> sql.update("update email_change set tries = ?2 where user_id = ?1", who.userId(), MAX_TRIES));
    }

    private static String signed(Principal who, String email, String code) {
        return who.userId() + "\n" + email + "\n" + code;
    }
}
