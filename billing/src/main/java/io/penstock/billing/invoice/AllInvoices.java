package io.penstock.billing.invoice;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.web.Page;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;

/** Lists the invoices and credit notes of all organisations, in the caller's worker transaction. */
@ApplicationScoped
public class AllInvoices {
    private final EntityManager entities;
    private final BillingClock clock;

    /** An invoice without its lines, and its organisation. */
    public record Row(String orgId, InvoiceView invoice, boolean overdue) {}

    /** A null member matches everything. {@code from} and {@code to} bound the time of issue, and {@code to} is exclusive. */
    public record Filter(
            String orgId,
            InvoiceView.Kind kind,
            InvoiceView.Status status,
            Instant dueBefore,
            String currency,
            Instant from,
            Instant to) {}

    AllInvoices(EntityManager entities, BillingClock clock) {
        this.entities = entities;
        this.clock = clock;
    }

    /** Newest first. {@code cursor} is null for the first page. */
    public Page<Row> list(Filter filter, String cursor, int limit) {
        Map<String, Object> conditions = new LinkedHashMap<>();
        conditions.put("i.orgId = ?%d", filter.orgId());
        conditions.put("i.kind = ?%d", filter.kind());
        conditions.put("i.status = ?%d", filter.status());
        conditions.put("i.dueAt < ?%d", filter.dueBefore());
        conditions.put("i.currency = ?%d", filter.currency());
        conditions.put("i.issuedAt >= ?%d", filter.from());
        conditions.put("i.issuedAt < ?%d", filter.to());
        conditions.put("i.position < (select p.position from Invoice p where p.id = ?%d)", cursor);
        conditions.values().removeIf(Objects::isNull);
        StringJoiner where = new StringJoiner(" and ", " where ", "").setEmptyValue("");
        List<Object> arguments = new ArrayList<>();
        conditions.forEach((condition, value) -> {
            arguments.add(value);
            where.add(String.format(Locale.ROOT, condition, arguments.size()));
        });
        var query = entities.createQuery("from Invoice i" + where + " order by i.position desc", Invoice.class);
        for (int i = 0; i < arguments.size(); i++) {
            query.setParameter(i + 1, arguments.get(i));
        }
        List<Row> rows = query.setMaxResults(limit + 1).getResultList().stream()
                .map(invoice -> new Row(
                        invoice.orgId,
                        InvoiceView.of(invoice, null),
                        invoice.amountDue() > 0 && invoice.dueAt.isBefore(clock.now())))
                .toList();
        return Page.of(rows, limit, row -> row.invoice().id());
    }
}
