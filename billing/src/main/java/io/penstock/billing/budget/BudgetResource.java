package io.penstock.billing.budget;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.store.Transactions;
import io.penstock.billing.web.Page;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.CurrentStatement;
import io.penstock.support.web.Etags;
import io.penstock.support.web.IdempotencyKey;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jboss.resteasy.reactive.RestResponse;

/** An organisation's budgets. Each change is evaluated in its own transaction, so it holds when the answer arrives. */
@Consumes(MediaType.WILDCARD)
@Path("/internal/v1")
@Produces("application/json")
@RunOnVirtualThread
public class BudgetResource {
    static final int MAX_BUDGETS = 20;

    private static final Duration LIFT = Duration.ofHours(24);

    private final Transactions transactions;
    private final BudgetStore store;
    private final Evaluation evaluation;
    private final Spendings spendings;
    private final Customers customers;
    private final CurrentStatement caller;
    private final BillingClock clock;
    private final FeeWarnings feeWarnings;

    BudgetResource(
            Transactions transactions,
            BudgetStore store,
            Evaluation evaluation,
            Spendings spendings,
            Customers customers,
            CurrentStatement caller,
            BillingClock clock,
            FeeWarnings feeWarnings) {
        this.transactions = transactions;
        this.store = store;
        this.evaluation = evaluation;
        this.spendings = spendings;
        this.customers = customers;
        this.caller = caller;
        this.clock = clock;
        this.feeWarnings = feeWarnings;
    }

    @GET
    @Path("/orgs/{org}/budgets")
    public Page<BudgetView> list(
            @PathParam("org") String org, @QueryParam("cursor") String cursor, @QueryParam("limit") Integer limit) {
        int size = Page.limit(limit);
        return transactions.tenant(org, () -> {
            Spending spending = spendings.of(org);
            List<BudgetView> views = store.all(org).stream()
                    .map(budget -> view(budget, spending))
                    .sorted(Comparator.comparing(BudgetView::cursor))
                    .filter(view -> cursor == null || view.cursor().compareTo(cursor) > 0)
                    .toList();
            return Page.of(views, size, BudgetView::cursor);
        });
    }

    @POST
    @Path("/orgs/{org}/budgets")
    public RestResponse<BudgetView> create(
            @PathParam("org") String org, @HeaderParam(IdempotencyKey.HEADER) String key, BudgetForm form) {
        String requestKey =
                key == null ? null : new IdempotencyKey(caller.get().subject(), String.valueOf(form), key).uuid();
        BudgetView view = transactions.change(org, () -> {
            List<Budget> budgets = store.all(org);
            for (Budget budget : budgets) {
                if (requestKey != null && requestKey.equals(budget.requestKey)) {
                    return view(budget, spendings.of(org));
                }
            }
            if (budgets.size() >= MAX_BUDGETS) {
                throw ProblemException.conflict(
                        "An organisation can have " + MAX_BUDGETS + " budgets. Delete one first.");
            }
            Budget budget = Budget.create(org, customers.get(org).currency, clock.now());
            budget.requestKey = requestKey;
            form.writeTo(budget, customers.projects(org));
            return view(budget, evaluation.after(org, spending -> {
                Evaluation.arm(budget, spending);
                store.add(budget);
            }));
        });
        return RestResponse.ResponseBuilder.create(RestResponse.Status.CREATED, view)
                .header("ETag", view.etag())
                .build();
    }

    @GET
    @Path("/orgs/{org}/budgets/{id}")
    public RestResponse<BudgetView> get(@PathParam("org") String org, @PathParam("id") String id) {
        return Etags.ok(transactions.tenant(org, () -> view(store.get(org, id), spendings.of(org))));
    }

    @PUT
    @Path("/orgs/{org}/budgets/{id}")
    public RestResponse<BudgetView> put(
            @PathParam("org") String org,
            @PathParam("id") String id,
            @HeaderParam("If-Match") String ifMatch,
            BudgetForm form) {
        return Etags.ok(transactions.change(org, () -> {
            Budget budget = current(org, id, ifMatch);
            return view(budget, evaluation.after(org, spending -> rewrite(budget, form, spending)));
        }));
    }

    /** Thresholds that the new amount puts ahead again will mail again. */
    private void rewrite(Budget budget, BudgetForm form, Spending spending) {
        evaluation.settleNow(budget, spending);
        long oldAmount = budget.amount;
        String oldProject = budget.projectId;
        form.writeTo(budget, customers.projects(budget.orgId));
        budget.version++;
        Evaluation.arm(budget, spending);
        List<Integer> reached = budget.thresholdsReachedBy(spending.spent(budget.projectId));
        budget.fired = budget.fired.stream().filter(reached::contains).toList();
        if (budget.amount > oldAmount || !Objects.equals(budget.projectId, oldProject)) {
            budget.forecastFired = false;
        }
    }

    @DELETE
    @Path("/orgs/{org}/budgets/{id}")
    public void delete(
            @PathParam("org") String org, @PathParam("id") String id, @HeaderParam("If-Match") String ifMatch) {
        transactions.change(org, () -> {
            Budget budget = current(org, id, ifMatch);
            return evaluation.after(org, spending -> {
                evaluation.settleNow(budget, spending);
                store.remove(budget);
            });
        });
    }

    @POST
    @Path("/orgs/{org}/budgets/{id}/actions/lift")
    public RestResponse<BudgetView> lift(
            @PathParam("org") String org, @PathParam("id") String id, @HeaderParam("If-Match") String ifMatch) {
        return Etags.ok(transactions.change(org, () -> {
            Budget budget = current(org, id, ifMatch);
            if (budget.action == Action.ALERT) {
                throw ProblemException.conflict("This budget only sends mails, so there is nothing to lift.");
            }
            return view(budget, evaluation.after(org, spending -> {
                evaluation.settleNow(budget, spending);
                budget.liftedUntil = spending.now().plus(LIFT);
            }));
        }));
    }

    private Budget current(String org, String id, String ifMatch) {
        Budget budget = store.get(org, id);
        Etags.checkLeniently(ifMatch, Etags.ofVersion(budget.version));
        return budget;
    }

    private BudgetView view(Budget budget, Spending spending) {
        return BudgetView.of(budget, spending, feeWarnings.of(budget).orElse(null));
    }
}
