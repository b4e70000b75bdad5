package io.penstock.billing.reconciliation;

import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;

/** Compares the ledger with itself, the invoices and the credits, in the caller's worker transaction. */
@ApplicationScoped
class LedgerChecks {
    private static final String UNBALANCED = """
            select format('%s: debits minus credits is %s in minor units of %s', org_id, sum(amount), currency)
            from ledger_entry group by org_id, currency having sum(amount) <> 0 order by org_id limit ?
            """;

    /**
     * Each part is signed so that the ledger and the documents cancel out. What is billed for a payment without an invoice
     * is in no invoice's {@code amount_rebilled}, so the entry that carries it is left out. So are entries in another
     * currency than the organisation's, which have no documents.
     */
    private static final String DIFFERENT = """
            with parts (org_id, account, amount) as (
              select org_id, replace(account, 'CARRIED', 'REVENUE'), amount from ledger_entry join customer using (org_id, currency)
              where account in ('RECEIVABLE', 'REVENUE', 'CARRIED', 'TAX', 'CUSTOMER_CREDIT')
                and not (account = 'CARRIED' and starts_with(source, 'pay_'))
              union all
              select org_id, v.* from invoice,
                lateral (values ('RECEIVABLE', -amount_due), ('REVENUE', subtotal - amount_rebilled), ('TAX', tax)) v
              union all
              select org_id, 'CUSTOMER_CREDIT', remaining from credit where state = 'GRANTED')
            select format('%s: %s differs by %s minor units', org_id, lower(account), sum(amount))
            from parts group by org_id, account having sum(amount) <> 0 order by org_id, account limit ?
            """;

    private static final String GAPS = """
            with issued as (
              select kind, count(distinct n) numbers, count(*) documents, min(n) lowest, max(n) highest
              from (select kind, substring(number from '\\d+$')::bigint n from invoice) i group by kind)
            select format('%s: %s documents numbered %s to %s, counter at %s',
                          lower(kind), coalesce(documents, 0), lowest, highest, last_number)
            from issued full join invoice_counter using (kind)
            where (lowest, highest, numbers, documents) is distinct from (1, last_number, last_number, last_number)
            order by kind limit ?
            """;

    private final Sql sql;

    LedgerChecks(Sql sql) {
        this.sql = sql;
    }

    List<Check> run() {
        return List.of(
                check("ledger_balanced", UNBALANCED, "Debits equal credits for every organisation"),
                check(
                        "ledger_matches_invoices",
                        DIFFERENT,
                        "Receivables, revenue, tax and credit balances equal the invoices and credits"),
                check("invoice_numbers_gapless", GAPS, "Invoices and credit notes are numbered without gaps"));
    }

    private Check check(String name, String query, String whenOk) {
        return Check.of(name, sql.list(query, row -> row.getString(1), Check.MAX_FINDINGS + 1), whenOk);
    }
}
