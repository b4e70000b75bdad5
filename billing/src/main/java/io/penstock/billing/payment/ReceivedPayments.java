package io.penstock.billing.payment;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.invoice.Reversals;
import io.penstock.billing.web.Page;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;

/** The payments that were booked on invoices, for staff. Methods run in the caller's transaction. */
@ApplicationScoped
public class ReceivedPayments {
    private static final String SELECT = """
            select p.*, i.number from payment p join invoice i on i.id = p.invoice_id
            where p.org_id = ?1 and (p.state = 'SUCCEEDED' or p.reversed_at is not null)
            """;

    private final EntityManager entities;
    private final Sql sql;
    private final Reversals reversals;
    private final BillingClock clock;

    /** How the money came. */
    public enum Method {
        /** The card provider confirmed it. */
        CARD,
        /** Staff recorded it. */
        BANK_TRANSFER
    }

    /** A payment as the API shows it. {@code reversedAt} is null unless staff or a lost dispute reversed all of it. */
    public record View(
            String id,
            String invoiceId,
            String invoiceNumber,
            Method method,
            String currency,
            long amount,
            long refunded,
            String reference,
            Instant createdAt,
            Instant reversedAt) {}

    ReceivedPayments(EntityManager entities, Sql sql, Reversals reversals, BillingClock clock) {
        this.entities = entities;
        this.sql = sql;
        this.reversals = reversals;
        this.clock = clock;
    }

    /** Newest first. {@code cursor} is null for the first page. */
    public Page<View> list(String orgId, String cursor, int limit) {
        List<View> rows = sql.list(SELECT + """
                and (?2::text is null or (p.created_at, p.id) < (select created_at, id from payment where id = ?2))
                order by p.created_at desc, p.id desc limit ?3
                """, ReceivedPayments::read, orgId, cursor, limit + 1);
        return Page.of(rows, limit, View::id);
    }

    /** Reversing a payment again changes nothing. The caller holds the organisation's lock. */
    public View reverse(String orgId, String paymentId, String note) {
        View view = get(orgId, paymentId);
        if (view.reversedAt() != null) {
            return view;
        }
        if (view.method() == Method.CARD) {
            throw ProblemException.conflict("A card payment cannot be reversed. Refund the invoice instead.");
        }
        Payment payment = entities.find(Payment.class, paymentId);
        payment.state = Payment.State.FAILED;
        payment.reversedAt = clock.now();
        String memo = "Payment " + payment.id + " reversed: " + note;
        reversals.payment(orgId, payment.invoiceId, payment.id, payment.amount, Reversals.Cause.MISTAKE, memo);
        return get(orgId, paymentId);
    }

    private View get(String orgId, String paymentId) {
        return sql.first(SELECT + "and p.id = ?2", ReceivedPayments::read, orgId, paymentId)
                .orElseThrow(() -> ProblemException.of(ErrorCode.NOT_FOUND, "There is no such payment."));
    }

    private static View read(ResultSet row) throws SQLException {
        return new View(
                row.getString("id"),
                row.getString("invoice_id"),
                row.getString("number"),
                Payment.Kind.valueOf(row.getString("kind")) == Payment.Kind.BANK_TRANSFER
                        ? Method.BANK_TRANSFER
                        : Method.CARD,
                row.getString("currency"),
                row.getLong("amount"),
                row.getLong("refunded"),
                row.getString("reference"),
                Sql.instant(row, "created_at"),
                Sql.instant(row, "reversed_at"));
    }
}
