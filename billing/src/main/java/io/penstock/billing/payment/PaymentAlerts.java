package io.penstock.billing.payment;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.money.Money;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/** Lists the payments that staff have to look at. */
@ApplicationScoped
public class PaymentAlerts {
    /** States of a dispute in which the seller keeps the money. */
    static final Set<String> DISPUTE_WON = Set.of("won", "warning_closed", "prevented");

    /** How long a failed refund, or a lost dispute in a currency that the organisation has left, stays listed. */
    private static final Duration SHOWN_FOR = Duration.ofDays(30);

    private static final Duration STUCK_AFTER = Duration.ofDays(1);
    private static final int MAX_ALERTS = 100;

    private final Sql sql;
    private final BillingClock clock;

    PaymentAlerts(Sql sql, BillingClock clock) {
        this.sql = sql;
        this.clock = clock;
    }

    /** One line for each dispute, failed refund, and charge or refund that has had no outcome for a day. Newest first. */
    public List<String> open() {
        Instant shownSince = clock.now().minus(SHOWN_FOR);
        Instant stuckBefore = clock.now().minus(STUCK_AFTER);
        return sql.list(
                """
                select org_id, description, amount, currency, 'is disputed: ' || dispute_status, disputed_at as at
                from payment p
                where disputed_at is not null and dispute_status <> all (?::text[])
                      and (dispute_status <> 'lost'
                           or (disputed_at > ? and currency <> (select currency from customer where org_id = p.org_id)))
                union all
                select org_id, description, amount, currency, 'has no outcome', created_at from payment
                where next_at is not null and state in ('PENDING', 'REQUIRES_ACTION') and created_at < ?
                union all
                select r.org_id, p.description, r.amount, p.currency,
                       'was not refunded: ' || coalesce(r.failure_code, 'no outcome')
                         || case when c.id is null then '' else '; it is now credit, which staff can refund' end,
                       coalesce(r.failed_at, r.created_at)
                from payment_refund r join payment p on p.id = r.payment_id left join credit c on c.id = r.credit_id
                where (r.failed_at > ? and c.remaining is distinct from 0) or (r.next_at is not null and r.created_at < ?)
                order by at desc limit ?
                """,
                row -> "%s, %s: %s %s"
                        .formatted(
                                row.getString(1),
                                row.getString(2),
                                Money.format(row.getLong(3), row.getString(4)),
                                row.getString(5)),
                DISPUTE_WON.toArray(String[]::new),
                shownSince,
                stuckBefore,
                shownSince,
                stuckBefore,
                MAX_ALERTS);
    }
}
