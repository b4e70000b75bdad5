package io.penstock.billing.customer;

import io.penstock.billing.customer.CustomerChanged.Change;
import io.penstock.billing.store.Transactions;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.enterprise.event.Event;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.util.Optional;
import org.jboss.resteasy.reactive.RestResponse;

/** An organisation's directory entry and billing profile. */
@Consumes(MediaType.WILDCARD)
@Path("/internal/v1")
@Produces("application/json")
@RunOnVirtualThread
public class CustomerResource {
    private final Transactions transactions;
    private final Directory directory;
    private final Customers customers;
    private final Currencies currencies;
    private final Event<CustomerChanged> changes;
    private final Printable printable;
    private final Liabilities liabilities;

    CustomerResource(
            Transactions transactions,
            Directory directory,
            Customers customers,
            Currencies currencies,
            Event<CustomerChanged> changes,
            Printable printable,
            Liabilities liabilities) {
        this.transactions = transactions;
        this.directory = directory;
        this.customers = customers;
        this.currencies = currencies;
        this.changes = changes;
        this.printable = printable;
        this.liabilities = liabilities;
    }

    @PUT
    @Path("/orgs/{org}")
    public void putEntry(@PathParam("org") String org, DirectoryEntry form) {
        directory.put(org, form);
    }

    @GET
    @Path("/orgs/{org}/billing-profile")
    public RestResponse<BillingProfile> getProfile(@PathParam("org") String org) {
        BillingProfile profile = transactions.tenant(org, () -> BillingProfile.of(customers.get(org)));
        return Etags.ok(profile);
    }

    @PUT
    @Path("/orgs/{org}/billing-profile")
    public RestResponse<BillingProfile> putProfile(
            @PathParam("org") String org, @HeaderParam("If-Match") String ifMatch, ProfileForm form) {
        BillingProfile profile = transactions.change(org, () -> {
            Customer customer = customers.get(org);
            BillingProfile before = BillingProfile.of(customer);
            Etags.checkLeniently(ifMatch, before.etag());
            form.writeTo(customer, currencies.offered(), printable);
            Optional<String> cleared = BillingProfile.of(customer).neededFieldClearedSince(before);
            if (cleared.isPresent() && liabilities.owes(org)) {
                throw ProblemException.invalid(
                        cleared.get(),
                        "invoices need it, so it cannot be empty until the paid plan has ended and its last invoice is paid");
            }
            if (!customer.currency.equals(before.currency())) {
                changes.fire(new CustomerChanged(customer, Change.CURRENCY));
            }
            if (!BillingProfile.of(customer).equals(before)) {
                customer.profileVersion++;
                changes.fire(new CustomerChanged(customer, Change.PROFILE));
            }
            return BillingProfile.of(customer);
        });
        return Etags.ok(profile);
    }
}
