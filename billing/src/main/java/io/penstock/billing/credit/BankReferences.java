package io.penstock.billing.credit;

import io.penstock.billing.money.Money;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.text.Normalizer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.regex.Pattern;

/** Keeps a bank transfer from being recorded twice, on invoices or as a prepayment. */
@ApplicationScoped
public class BankReferences {
    private static final Pattern SEPARATORS = Pattern.compile("[^\\p{L}\\p{N}]");

    /** Stripe's id of a charge, a refund or a dispute. */
    private static final Pattern PROVIDER_ID = Pattern.compile("\\b(pi|ch|py|re|dp|du)_\\p{Alnum}{14,}");

    private final Sql sql;

    BankReferences(Sql sql) {
        this.sql = sql;
    }

    private record Recorded(String reference, String currency, Instant at, String place) {}

    /** The letters and digits of a reference, in capitals. People type the rest in many ways. */
    public static String compact(String reference) {
        return SEPARATORS
                .matcher(Normalizer.normalize(reference, Normalizer.Form.NFKC))
                .replaceAll("")
                .toUpperCase(Locale.ROOT);
    }

    /** Refuses what the organisation has already, unless that was reversed. The caller holds the organisation's lock. */
    public void requireNew(String orgId, long amount, String reference) {
        if (PROVIDER_ID.matcher(reference).find()) {
            throw ProblemException.conflict(
                    "The reference names a card payment at Stripe. Billing books those itself; record only bank transfers.");
        }
        String wanted = compact(reference);
        for (Recorded earlier : sql.list(
                """
                select p.reference, p.currency, p.created_at, 'for ' || i.number from payment p join invoice i on i.id = p.invoice_id
                where p.org_id = ?1 and p.amount = ?2 and p.kind = 'BANK_TRANSFER' and p.state = 'SUCCEEDED'
                union all
                select reason, currency, created_at, 'as a prepayment' from credit
                where org_id = ?1 and amount = ?2 and prepaid and invoice_id is null and state in ('GRANTED', 'PENDING_APPROVAL')
                """,
                row -> new Recorded(row.getString(1), row.getString(2), Sql.instant(row, 3), row.getString(4)),
                orgId,
                amount)) {
            if (compact(earlier.reference()).equals(wanted)) {
                throw ProblemException.conflict(
                        "%s with this reference was recorded %s on %s. If this is another transfer, add its date to the reference."
                                .formatted(
                                        Money.format(amount, earlier.currency()),
                                        earlier.place(),
                                        LocalDate.ofInstant(earlier.at(), ZoneOffset.UTC)));
            }
        }
    }
}
