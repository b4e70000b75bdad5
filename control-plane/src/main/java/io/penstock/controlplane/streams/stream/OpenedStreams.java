package io.penstock.controlplane.streams.stream;

import io.penstock.controlplane.platform.tenancy.Locator;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;

/** Notes that an account has got a stream, so that an upgrade counts the account as used before history has sampled it. */
@ApplicationScoped
class OpenedStreams {
    private static final Duration PRECISION = Duration.ofHours(1);

    private final Tenancy tenancy;
    private final Locator locator;
    private final Sql sql;
    private final Clock clock;

    OpenedStreams(Tenancy tenancy, Locator locator, Sql sql, Clock clock) {
        this.tenancy = tenancy;
        this.locator = locator;
        this.sql = sql;
        this.clock = clock;
    }

    void opened(@Observes StreamOpened event) {
        Instant now = clock.instant();
        tenancy.worker(() -> locator.organizationOfAccount(event.account()))
                .ifPresent(org -> tenancy.runAs(
                        org,
                        _ -> sql.update(
                                "update account set stream_opened_at = ?2 where id = ?1 and (stream_opened_at is null or stream_opened_at < ?3)",
                                event.account(),
                                now,
                                now.minus(PRECISION))));
    }
}
