package io.penstock.billing.staff;

import io.penstock.billing.catalog.Limits;
import io.penstock.billing.credit.CreditView;
import io.penstock.billing.credit.Credits;
import io.penstock.billing.customer.Customer;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.customer.TaxStatus;
import io.penstock.billing.entitlement.Entitlement;
import io.penstock.billing.entitlement.Entitlements;
import io.penstock.billing.entitlement.LimitOverride;
import io.penstock.billing.entitlement.Overrides;
import io.penstock.billing.entitlement.Standing;
import io.penstock.billing.invoice.InvoiceView;
import io.penstock.billing.invoice.Invoices;
import io.penstock.billing.subscription.Estimates;
import io.penstock.billing.web.Page;
import io.penstock.billing.web.Texts;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Tenants as staff see them. Methods run in the caller's transaction. */
@ApplicationScoped
class Tenants {
    private static final int MAX_QUERY_LENGTH = 200;
    private static final int MAX_DETAIL_ROWS = 200;

    private final Sql sql;
    private final Customers customers;
    private final Entitlements entitlements;
    private final Overrides overrides;
    private final Estimates estimates;
    private final Invoices invoices;
    private final Credits credits;

    public record Tenant(
            String id,
            String name,
            List<String> ownerEmails,
            Entitlement.PlanRef plan,
            Standing standing,
            String currency,
            long monthToDate,
            long balanceDue,
            Map<String, Long> used,
            Instant createdAt) {}

    public record Detail(
            Tenant tenant,
            Map<String, Long> limits,
            List<LimitOverride> overrides,
            List<CreditView> credits,
            List<InvoiceView> invoices,
            String taxId,
            TaxStatus taxStatus) {}

    /** {@code allocated} leaves out unlimited amounts; {@code unlimitedTenants} counts the tenants that have one. */
    public record Allocation(Map<String, Long> allocated, long unlimitedTenants) {}

    Tenants(
            Sql sql,
            Customers customers,
            Entitlements entitlements,
            Overrides overrides,
            Estimates estimates,
            Invoices invoices,
            Credits credits) {
        this.sql = sql;
        this.customers = customers;
        this.entitlements = entitlements;
        this.overrides = overrides;
        this.estimates = estimates;
        this.invoices = invoices;
        this.credits = credits;
    }

    /** The ids of the matching tenants, newest first. */
    Page<String> search(String query, String state, String cursor, int limit) {
        StringBuilder select = new StringBuilder("select org_id from customer c where true");
        List<Object> arguments = new ArrayList<>();
        String text = Texts.line("query", query, MAX_QUERY_LENGTH);
        if (text != null) {
            select.append(
                    " and concat_ws(E'\\n', org_id, name, legal_name, array_to_string(owner_emails, E'\\n')) ~ ?");
            arguments.add(anyCase(text));
        }
        if (state != null && !state.isBlank()) {
            select.append(" and org_id in (select org_id from entitlement where state = ?)");
            arguments.add(state(state));
        }
        if (cursor != null) {
            select.append(" and (created_at, org_id) < (select created_at, org_id from customer where org_id = ?)");
            arguments.add(cursor);
        }
        arguments.add(limit + 1);
        return Page.of(
                sql.list(
                        select + " order by created_at desc, org_id desc limit ?",
                        row -> row.getString(1),
                        arguments.toArray()),
                limit,
                id -> id);
    }

    /** A regular expression for exactly this text in any case. ILIKE would depend on the database's locale. */
    private static String anyCase(String text) {
        return text.codePoints()
                .mapToObj(
                        c -> "[\\U%08X\\U%08X\\U%08X]".formatted(c, Character.toLowerCase(c), Character.toUpperCase(c)))
                .collect(Collectors.joining());
    }

    private static Standing.State state(String name) {
        return Arrays.stream(Standing.State.values())
                .filter(state -> state.name().equalsIgnoreCase(name.strip()))
                .findFirst()
                .orElseThrow(() -> ProblemException.invalid(
                        "state",
                        "one of " + Arrays.toString(Standing.State.values()).toLowerCase(Locale.ROOT)));
    }

    Tenant get(String orgId) {
        Customer customer = customers.get(orgId);
        Entitlement entitlement = entitlements.compute(orgId);
        return new Tenant(
                orgId,
                customer.name,
                customer.ownerEmails,
                entitlement.plan(),
                entitlement.standing(),
                customer.currency,
                estimates.thisMonth(orgId).total(),
                invoices.balanceDue(orgId),
                customer.used,
                customer.createdAt);
    }

    Detail detail(String orgId) {
        Customer customer = customers.get(orgId);
        return new Detail(
                get(orgId),
                entitlements.compute(orgId).limits(),
                overrides.list(orgId),
                credits.list(orgId, true, null, MAX_DETAIL_ROWS).data(),
                invoices.list(orgId, null, MAX_DETAIL_ROWS).data(),
                customer.taxId,
                customer.taxStatus);
    }

    Allocation allocation() {
        String[] pooled = Limits.POOLED.toArray(String[]::new);
        Map<String, Long> allocated = new LinkedHashMap<>();
        Limits.POOLED.forEach(limit -> allocated.put(limit, 0L));
        sql.list("""
                        select key, least(sum(value::numeric), 9223372036854775807)::bigint from customer, jsonb_each_text(used)
                        where not closed and key = any (?::text[]) and value <> '-1' group by key
                        """, row -> Map.entry(row.getString(1), row.getLong(2)), (Object) pooled)
                .forEach(sum -> allocated.put(sum.getKey(), sum.getValue()));
        long unlimited = sql.first("""
                        select count(distinct org_id) from customer, jsonb_each_text(used)
                        where not closed and key = any (?::text[]) and value = '-1'
                        """, row -> row.getLong(1), (Object) pooled).orElseThrow();
        return new Allocation(allocated, unlimited);
    }
}
