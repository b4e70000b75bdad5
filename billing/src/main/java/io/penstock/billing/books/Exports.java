package io.penstock.billing.books;

import static io.penstock.billing.document.Csv.text;

import io.penstock.billing.document.Csv;
import io.penstock.billing.web.Page;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Locale;
import java.util.Objects;

/** Writes the books as CSV, one part at a time, in the caller's worker transaction. */
@ApplicationScoped
public class Exports {
    static final int MAX_ROWS_PER_PART = 5_000;

    private static final String DOCUMENTS = """
            select d.*, customer ->> 'name' customer_name, customer ->> 'taxId' tax_id,
                   (select number from invoice where id = d.corrects) corrected
            from (""" + Books.DOCUMENTS + """
            ) d where position > coalesce((select position from invoice where id = ?4), 0) order by position limit ?5
            """;

    private static final String RECEIVABLES = """
            select b.*, coalesce(legal_name, name) customer_name, closed from (
              select org_id,
                     coalesce(sum(amount) filter (where account = 'RECEIVABLE' and posted_at < ?2), 0) opening,
                     coalesce(sum(amount) filter (where account = 'RECEIVABLE'), 0) receivable,
                     coalesce(sum(amount) filter (where account = 'CARRIED'), 0) carried,
                     coalesce(-sum(amount) filter (where account = 'CUSTOMER_CREDIT'), 0) credit
              from ledger_entry
              where currency = ?1 and posted_at < ?3 and org_id > ?4 and account in ('RECEIVABLE', 'CARRIED', 'CUSTOMER_CREDIT')
              group by org_id) b
            join customer using (org_id) where (opening, receivable, carried, credit) <> (0, 0, 0, 0) order by org_id limit ?5
            """;

    /** The cursor is a posting's id, a colon and an account. */
    private static final String LEDGER = """
            select e.*, (select number from invoice where id = source) number, coalesce(
                     (select reference from payment p where p.id = substring(memo from '^Payment (pay_\\w+)') and p.org_id = e.org_id),
                     (select reason from credit where id = source and prepaid and invoice_id is null)) reference
            from ledger_entry e
            where currency = ?1 and posted_at < ?3 and (posted_at, posting_id, account) > (
              greatest(?2, (select min(posted_at) from ledger_entry where posting_id = split_part(?4, ':', 1))),
              split_part(?4, ':', 1), split_part(?4, ':', 2))
            order by posted_at, posting_id, account limit ?5
            """;

    private final Sql sql;
    private final Books books;

    /** What an export lists. */
    enum Report {
        /** Each invoice and credit note. */
        DOCUMENTS("number,kind,issued_at,due_at,corrects,org_id,customer,customer_tax_id,country,tax_rate,"
                + "reverse_charge,currency,net,tax,carried,credits_applied,total"),
        /** Revenue and tax for each country and rate. */
        TAX("country,tax_rate,reverse_charge,documents,currency,net,tax"),
        /** What each organisation owes and is owed at the end of the period. */
        RECEIVABLES("org_id,customer,closed,currency,opening_receivable,receivable,carried,credit"),
        /** Each entry of the ledger. */
        LEDGER("posted_at,posting_id,org_id,source,number,memo,account,currency,debit,credit,reference");

        private final String header;

        Report(String header) {
            this.header = header;
        }
    }

    /** The parts' texts make the file when joined. {@code next} asks for the following part, and is null in the last. */
    public record Part(String text, String next) {}

    private record Line(String cursor, String text) {
        static Line of(String cursor, Object... cells) {
            return new Line(cursor, Csv.row(cells));
        }
    }

    Exports(Sql sql, Books books) {
        this.sql = sql;
        this.books = books;
    }

    /** {@code after} is null for the first part, which has the header. */
    Part part(Report report, Selection in, String after, int maxRows) {
        Object[] arguments = {in.currency(), in.from(), in.to(), Objects.toString(after, ""), maxRows + 1};
        Page<Line> page = switch (report) {
            case DOCUMENTS -> Page.of(sql.list(DOCUMENTS, row -> document(row, in), arguments), maxRows, Line::cursor);
            case RECEIVABLES ->
                Page.of(sql.list(RECEIVABLES, row -> debtor(row, in), arguments), maxRows, Line::cursor);
            case LEDGER -> Page.of(sql.list(LEDGER, row -> entry(row, in), arguments), maxRows, Line::cursor);
            case TAX ->
                new Page<>(books.taxes(in).stream().map(row -> tax(row, in)).toList(), null);
        };
        StringBuilder out = new StringBuilder(after == null ? Csv.header(report.header) : "");
        page.data().forEach(line -> out.append(line.text()));
        return new Part(out.toString(), page.nextCursor());
    }

    private static Line document(ResultSet row, Selection in) throws SQLException {
        return Line.of(
                row.getString("id"),
                row.getString("number"),
                row.getString("kind").toLowerCase(Locale.ROOT),
                Sql.instant(row, "issued_at"),
                Sql.instant(row, "due_at"),
                row.getString("corrected"),
                row.getString("org_id"),
                text(row.getString("customer_name")),
                text(row.getString("tax_id")),
                row.getString("country"),
                row.getBigDecimal("tax_rate").stripTrailingZeros().toPlainString(),
                row.getBoolean("reverse_charge"),
                in.currency(),
                in.amount(row.getLong("net")),
                in.amount(row.getLong("tax")),
                in.amount(row.getLong("subtotal") - row.getLong("net")),
                in.amount(row.getLong("credits_applied")),
                in.amount(row.getLong("total")));
    }

    private static Line tax(Books.TaxRow row, Selection in) {
        return Line.of(
                null,
                row.country(),
                row.rate(),
                row.reverseCharge(),
                row.documents(),
                in.currency(),
                in.amount(row.net()),
                in.amount(row.tax()));
    }

    private static Line debtor(ResultSet row, Selection in) throws SQLException {
        String orgId = row.getString("org_id");
        return Line.of(
                orgId,
                orgId,
                text(row.getString("customer_name")),
                row.getBoolean("closed"),
                in.currency(),
                in.amount(row.getLong("opening")),
                in.amount(row.getLong("receivable")),
                in.amount(row.getLong("carried")),
                in.amount(row.getLong("credit")));
    }

    private static Line entry(ResultSet row, Selection in) throws SQLException {
        long amount = row.getLong("amount");
        return Line.of(
                row.getString("posting_id") + ":" + row.getString("account"),
                Sql.instant(row, "posted_at"),
                row.getString("posting_id"),
                row.getString("org_id"),
                row.getString("source"),
                row.getString("number"),
                text(row.getString("memo")),
                row.getString("account").toLowerCase(Locale.ROOT),
                in.currency(),
                in.amount(Math.max(0, amount)),
                in.amount(Math.max(0, -amount)),
                text(row.getString("reference")));
    }
}
