package io.penstock.billing.subscription;

import io.penstock.billing.catalog.Catalog;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.invoice.InvoiceView;
import io.penstock.billing.invoice.Invoices;
import io.penstock.billing.money.Money;
import io.penstock.billing.store.Transactions;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.util.Comparator;

/** Gives a tenant an invoice with which it can make its first payment now. */
@Consumes(MediaType.WILDCARD)
@Path("/internal/v1")
@Produces("application/json")
@RunOnVirtualThread
public class FirstPaymentResource {

    private final Transactions transactions;
    private final Catalog catalog;
    private final Customers customers;
    private final Invoices invoices;
    private final FirstPayment firstPayment;

    record NoFields() {}

    FirstPaymentResource(
            Transactions transactions,
            Catalog catalog,
            Customers customers,
            Invoices invoices,
            FirstPayment firstPayment) {
        this.transactions = transactions;
        this.catalog = catalog;
        this.customers = customers;
        this.invoices = invoices;
        this.firstPayment = firstPayment;
    }

    /** Answers with the largest open invoice. Repeating the call issues no further one. */
    @POST
    @Path("/orgs/{org}/subscription/actions/invoice-first-payment")
    public InvoiceView invoice(@PathParam("org") String org, NoFields form) {
        return transactions.change(org, () -> {
            long missing = firstPayment
                    .awaited(org)
                    .orElseThrow(() -> ProblemException.conflict("The plan does not wait for a first payment."))
                    .missing();
            firstPayment.invoice(org);
            return invoices.unpaid(org).stream()
                    .max(Comparator.comparingLong(InvoiceView::amountDue))
                    .map(invoice -> invoices.view(org, invoice.id()))
                    .orElseThrow(() -> ProblemException.conflict("No fee can be invoiced now. Transfer "
                            + Money.format(missing, customers.get(org).currency) + " with the reference " + org
                            + "; it pays your next invoices. "
                            + catalog.current().bankTransferInstructions().strip()));
        });
    }
}
