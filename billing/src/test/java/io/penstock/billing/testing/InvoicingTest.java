package io.penstock.billing.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.catalog.TestingCatalog;
import io.penstock.billing.credit.Credits;
import io.penstock.billing.cycle.InvoiceRun;
import io.penstock.billing.invoice.InvoiceView;
import io.penstock.billing.invoice.Invoices;
import io.penstock.billing.ledger.Ledger;
import io.penstock.billing.ledger.LedgerAccount;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.subscription.MonthClose;
import io.penstock.billing.usage.Usage;
import io.penstock.billing.usage.UsageWriter;
import jakarta.inject.Inject;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Base of tests that issue invoices. Each starts a month, and ends by checking its organisations' books. */
public abstract class InvoicingTest extends BillingTest {
    @Inject
    protected TestingCatalog plans;

    @Inject
    protected InvoiceRun run;

    @Inject
    protected Invoices invoices;

    @Inject
    protected Credits credits;

    @Inject
    protected Ledger ledger;

    @Inject
    protected UsageWriter usageWriter;

    /** The month in which the test starts. */
    protected BillingPeriod month;

    private final List<Org> orgs = new ArrayList<>();

    @BeforeEach
    protected void startInvoicing() {
        plans.withdraw();
        orgs.clear();
        month = startMonth();
    }

    @AfterEach
    protected void checkBooks() {
        plans.withdraw();
        for (Org org : orgs) {
            long due = transactions.tenant(org.id(), () -> invoices.balanceDue(org.id()));
            long credit = transactions.tenant(
                    org.id(),
                    () -> sql.first(
                                    "select coalesce(sum(remaining), 0) from credit where state = 'GRANTED'",
                                    row -> row.getLong(1))
                            .orElseThrow());
            assertThat(balance(org, LedgerAccount.RECEIVABLE)).isEqualTo(due);
            assertThat(balance(org, LedgerAccount.CUSTOMER_CREDIT)).isEqualTo(-credit);
        }
    }

    /** On this plan since the hour began, with a complete profile in USD and no invoice yet. */
    protected Org customer(String plan, String country) {
        Org org = newOrg(plan);
        completeProfile(org, country, "USD");
        orgs.add(org);
        return org;
    }

    protected long balance(Org org, LedgerAccount account) {
        return transactions.tenant(org.id(), () -> ledger.balance(org.id(), account));
    }

    protected long creditBalance(Org org) {
        return transactions.tenant(org.id(), () -> credits.balance(org.id()));
    }

    protected String grant(Org org, long amount, Instant expiresAt) {
        return transactions
                .tenant(org.id(), () -> credits.grant(org.id(), amount, "Welcome", expiresAt, "usr_a"))
                .id();
    }

    protected static Instant day(BillingPeriod period, int day) {
        return period.start().plus(Duration.ofDays(day - 1));
    }

    protected void addUsage(Org org, Instant hour, Usage usage) {
        transactions.tenant(org.id(), () -> {
            usageWriter.add(org.id(), org.accountId(), org.projectId(), hour, usage);
            return null;
        });
    }

    protected void addEgress(Org org, Instant hour, String gigabytes) {
        addUsage(org, hour, egress(gigabytes));
    }

    protected static Usage egress(String gigabytes) {
        return Usage.only(
                "egress_bytes", new BigDecimal(gigabytes).movePointRight(9).toBigIntegerExact());
    }

    /** Moves the clock to where the month is due, runs the organisations, and returns the first one's newest invoice. */
    protected InvoiceView close(BillingPeriod period, Org... organisations) {
        clock.moveTo(MonthClose.dueAt(period));
        for (Org org : organisations) {
            run.round(org.id());
        }
        List<InvoiceView> all = invoicesOf(organisations[0]);
        return all.isEmpty() ? null : all.getLast();
    }

    /** Oldest first, with lines. */
    protected List<InvoiceView> invoicesOf(Org org) {
        return transactions.tenant(
                org.id(),
                () -> invoices.list(org.id(), null, 500).data().reversed().stream()
                        .map(invoice -> invoices.view(org.id(), invoice.id()))
                        .toList());
    }

    protected InvoiceView pay(Org org, InvoiceView invoice, long amount) {
        return transactions.tenant(org.id(), () -> invoices.recordPayment(org.id(), invoice.id(), amount, "transfer"));
    }

    /** Each line as its kind and amount, such as {@code FLAT 2900}. */
    protected static List<String> lines(InvoiceView invoice) {
        return invoice.lines().stream()
                .map(line -> line.kind() + " " + line.amount())
                .toList();
    }

    protected TestingControlPlane.Answer choose(Org org, String plan) {
        return api().put(org.path("/subscription"), "{\"plan\":\"" + plan + "\"}");
    }

    protected JsonNode subscription(Org org) {
        return api().get(org.path("/subscription")).expect(200);
    }
}
