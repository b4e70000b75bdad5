package io.penstock.billing.invoice;

import io.penstock.billing.rating.Interval;
import io.penstock.billing.store.Transactions;
import io.penstock.billing.usage.UsageHour;
import io.penstock.billing.usage.UsageTotals;
import io.penstock.billing.web.Page;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An organisation's invoices, and the hours behind their lines. */
@Path("/internal/v1")
@Produces("application/json")
@RunOnVirtualThread
public class InvoiceResource {
    /** The index of one of the line's windows, and the position in it. */
    private static final Pattern HOURS_CURSOR = Pattern.compile("(\\d{1,6}):(.+)");

    private final Transactions transactions;
    private final Invoices invoices;
    private final InvoiceStore store;
    private final UsageTotals usage;

    InvoiceResource(Transactions transactions, Invoices invoices, InvoiceStore store, UsageTotals usage) {
        this.transactions = transactions;
        this.invoices = invoices;
        this.store = store;
        this.usage = usage;
    }

    @GET
    @Path("/orgs/{org}/invoices")
    public Page<InvoiceView> list(
            @PathParam("org") String org, @QueryParam("cursor") String cursor, @QueryParam("limit") Integer limit) {
        return transactions.tenant(org, () -> invoices.list(org, cursor, Page.limit(limit)));
    }

    @GET
    @Path("/orgs/{org}/invoices/{id}")
    public InvoiceView get(@PathParam("org") String org, @PathParam("id") String id) {
        return transactions.tenant(org, () -> invoices.view(org, id));
    }

    /** A line without usage has no hours. */
    @GET
    @Path("/orgs/{org}/invoices/{id}/lines/{line}/hours")
    public Page<UsageHour> hours(
            @PathParam("org") String org,
            @PathParam("id") String id,
            @PathParam("line") String lineId,
            @QueryParam("cursor") String cursor,
            @QueryParam("limit") Integer limit) {
        return transactions.tenant(org, () -> {
            Invoice invoice = store.get(org, id);
            InvoiceLine line = store.lines(invoice).stream()
                    .filter(candidate -> candidate.id.equals(lineId))
                    .findFirst()
                    .orElseThrow(() -> ProblemException.of(ErrorCode.NOT_FOUND, "The invoice has no such line."));
            return hours(invoice, line, cursor, Page.limit(limit));
        });
    }

    private Page<UsageHour> hours(Invoice invoice, InvoiceLine line, String cursor, int limit) {
        int first = 0;
        String after = null;
        if (cursor != null) {
            Matcher position = HOURS_CURSOR.matcher(cursor);
            if (!position.matches()) {
                throw ProblemException.invalid("cursor", "use the next_cursor of the previous page");
            }
            first = Integer.parseInt(position.group(1));
            after = position.group(2);
        }
        List<Interval> windows = line.windows();
        List<Map.Entry<Integer, UsageHour>> rows = new ArrayList<>();
        for (int i = first; i < windows.size() && rows.size() <= limit; i++) {
            Interval window = windows.get(i);
            for (UsageHour hour : usage.hours(
                    invoice.orgId,
                    line.meter.key(),
                    window.from(),
                    window.to(),
                    invoice.usageCutOff,
                    i == first ? after : null,
                    limit + 1 - rows.size())) {
                rows.add(Map.entry(i, hour));
            }
        }
        Page<Map.Entry<Integer, UsageHour>> page =
                Page.of(rows, limit, row -> row.getKey() + ":" + row.getValue().cursor());
        return new Page<>(page.data().stream().map(Map.Entry::getValue).toList(), page.nextCursor());
    }
}
