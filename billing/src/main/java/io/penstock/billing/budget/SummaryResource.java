package io.penstock.billing.budget;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.penstock.billing.catalog.MeterTerms;
import io.penstock.billing.catalog.PlanView;
import io.penstock.billing.credit.Credits;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.invoice.Invoices;
import io.penstock.billing.store.Transactions;
import io.penstock.billing.subscription.Estimate;
import io.penstock.billing.subscription.FirstPayment;
import io.penstock.billing.subscription.NextInvoice;
import io.penstock.billing.usage.UsageTotals;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import java.math.BigInteger;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** The month to date and its forecast, before tax. */
@Path("/internal/v1")
@Produces("application/json")
@RunOnVirtualThread
public class SummaryResource {
    private final Transactions transactions;
    private final Spendings spendings;
    private final Customers customers;
    private final UsageTotals totals;
    private final Invoices invoices;
    private final Credits credits;
    private final NextInvoice nextInvoice;

    public record Summary(
            Instant now,
            String period,
            Instant periodStart,
            Instant periodEnd,
            String currency,
            long monthToDate,
            long forecast,
            long forecastLow,
            long forecastHigh,
            Instant nextInvoiceAt,
            boolean invoiceExpected,
            long balanceDue,
            long creditBalance,
            Instant updatedAt,
            List<Estimate.Line> lines,
            List<Estimate.Meter> meters,
            List<ProjectShare> projects,
            FirstPaymentView firstPayment) {}

    /** {@code missing} is in minor units. */
    public record FirstPaymentView(long missing, List<CapView> caps) {
        static FirstPaymentView of(FirstPayment.Awaited awaited) {
            return new FirstPaymentView(
                    awaited.missing(),
                    awaited.caps().stream()
                            .map(cap -> new CapView(
                                    cap.meter().key(), PlanView.decimal(cap.used()), PlanView.decimal(cap.allowance())))
                            .toList());
        }
    }

    /** Both quantities are in GB. */
    public record CapView(String meter, String used, String cap) {}

    public record ProjectShare(String projectId, String name, long amount) {}

    /** The bytes that a capped meter has left. */
    public record Left(
            BigInteger untilUsedUp,
            BigInteger untilDisconnected,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean untilFirstPayment) {
        Left least(Left other) {
            return untilUsedUp.compareTo(other.untilUsedUp) <= 0 ? this : other;
        }

        static Left of(Estimate.Cap cap, boolean untilFirstPayment) {
            return new Left(
                    cap.bytesUntil(100).max(BigInteger.ZERO),
                    cap.bytesUntil(MeterTerms.DISCONNECT_PERCENT).max(BigInteger.ZERO),
                    untilFirstPayment);
        }
    }

    SummaryResource(
            Transactions transactions,
            Spendings spendings,
            Customers customers,
            UsageTotals totals,
            Invoices invoices,
            Credits credits,
            NextInvoice nextInvoice) {
        this.transactions = transactions;
        this.spendings = spendings;
        this.customers = customers;
        this.totals = totals;
        this.invoices = invoices;
        this.credits = credits;
        this.nextInvoice = nextInvoice;
    }

    @GET
    @Path("/orgs/{org}/usage/summary")
    public Summary get(@PathParam("org") String org) {
        return transactions.tenant(org, () -> {
            Spending spending = spendings.of(org);
            Estimate estimate = spending.estimate();
            long expected = spending.expected(null);
            // With volume pricing more use can cost less, so the range is taken from the amounts.
            LongSummaryStatistics range = LongStream.of(
                            spending.estimateWith(spending.forecast().low()).total(),
                            expected,
                            spending.estimateWith(spending.forecast().high()).total())
                    .summaryStatistics();
            Optional<Instant> invoiceAt = nextInvoice.at(org);
            return new Summary(
                    spending.now(),
                    estimate.period().toString(),
                    estimate.period().start(),
                    estimate.period().end(),
                    estimate.currency(),
                    estimate.total(),
                    expected,
                    range.getMin(),
                    range.getMax(),
                    invoiceAt.orElseGet(() -> nextInvoice.nextRun(org)),
                    invoiceAt.isPresent(),
                    invoices.balanceDue(org),
                    credits.balance(org),
                    totals.mark(org).updatedAt(),
                    estimate.lines(),
                    estimate.meters(),
                    projects(org, spending),
                    spending.awaited().map(FirstPaymentView::of).orElse(null));
        });
    }

    /** By meter. */
    @GET
    @Path("/orgs/{org}/usage/caps")
    public Map<String, Left> caps(@PathParam("org") String org) {
        return transactions.tenant(org, () -> {
            Spending spending = spendings.of(org);
            return spending.estimate().withMoreCaps(spending.unpaidCaps()).caps().stream()
                    .collect(Collectors.toMap(
                            cap -> cap.meter().key(),
                            cap -> Left.of(cap, spending.unpaidCaps().contains(cap)),
                            Left::least));
        });
    }

    private List<ProjectShare> projects(String org, Spending spending) {
        Map<String, String> names = customers.projects(org).stream()
                .collect(Collectors.toMap(Customers.Project::id, Customers.Project::name));
        return spending.byProject().entrySet().stream()
                .map(share -> new ProjectShare(
                        share.getKey(), names.getOrDefault(share.getKey(), share.getKey()), share.getValue()))
                .sorted(Comparator.comparingLong(ProjectShare::amount).reversed())
                .toList();
    }
}
