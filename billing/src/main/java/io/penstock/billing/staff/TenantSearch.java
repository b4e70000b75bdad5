package io.penstock.billing.staff;

import io.penstock.billing.credit.BankReferences;
import io.penstock.billing.entitlement.Standing;
import io.penstock.billing.web.Page;
import io.penstock.billing.web.Texts;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.penstock.support.sql.TextPatterns;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds and ranks tenants, in a worker's transaction. */
@ApplicationScoped
class TenantSearch {
    private static final int MAX_QUERY_LENGTH = 200;
    private static final int MIN_REFERENCE_LENGTH = 3;
    private static final String CLOSED = "closed";
    private static final String TENANTS = " from customer c left join tenant_activity a using (org_id)";
    private static final Pattern WORD = Pattern.compile("[A-Z0-9_]{8,}");
    private static final String SEPARATORS = "-_/. ";

    private final Sql sql;

    /** Each order puts the highest value of its key first. */
    private enum Order {
        NEWEST("created_at"),
        TRAFFIC("coalesce(traffic_bytes, 0)"),
        STORAGE("coalesce(stored_bytes, 0)"),
        ACTIVITY("coalesce(last_active_at, 'epoch')"),
        IDLE("-extract(epoch from coalesce(last_active_at, created_at))");

        private final String key;

        Order(String key) {
            this.key = key;
        }
    }

    TenantSearch(Sql sql) {
        this.sql = sql;
    }

    /** The ids of the matching tenants. */
    Page<String> find(String query, String state, String sort, String cursor, int limit) {
        StringBuilder select = new StringBuilder("select org_id" + TENANTS + " where true");
        List<Object> arguments = new ArrayList<>();
        String text = Texts.line("query", query, MAX_QUERY_LENGTH);
        if (text != null) {
            select.append(" and (").append(matching(text, arguments)).append(')');
        }
        if (state != null && CLOSED.equalsIgnoreCase(state.strip())) {
            select.append(" and closed");
        } else if (state != null && !state.isBlank()) {
            select.append(" and not closed and org_id in (select org_id from entitlement where state = ?)");
            arguments.add(named("state", state, Standing.State.values()));
        }
        Order order = sort == null || sort.isBlank() ? Order.NEWEST : named("sort", sort, Order.values());
        if (cursor != null) {
            select.append(
                    " and (%1$s, org_id) < (select %1$s, org_id%2$s where org_id = ?)".formatted(order.key, TENANTS));
            arguments.add(cursor);
        }
        arguments.add(limit + 1);
        select.append(" order by ").append(order.key).append(" desc, org_id desc limit ?");
        return Page.of(sql.list(select.toString(), Sql.TEXT, arguments.toArray()), limit, id -> id);
    }

    /** A key, an id or an invoice number may stand inside other text, such as a metric's labels or a bank reference. */
    private static String matching(String text, List<Object> arguments) {
        StringBuilder condition = new StringBuilder(
                "concat_ws(E'\\n', org_id, name, legal_name, array_to_string(owner_emails, E'\\n')) ~ ?");
        arguments.add(TextPatterns.anyCase(text));
        String upper = text.toUpperCase(Locale.ROOT);
        List<String> words =
                WORD.matcher(upper).results().map(MatchResult::group).toList();
        if (!words.isEmpty()) {
            condition.append(" or upper(org_id) = any (?::text[]) or org_id in (select org_id from account"
                    + " where public_key ^@ any (?::text[]) or upper(account_id) = any (?::text[]))");
            arguments.addAll(List.of(words, words, words));
        }
        String compact = upper.replaceAll("[" + SEPARATORS + "]", "");
        if (compact.matches(".*\\d{4}.*")) {
            condition.append(" or org_id in (select org_id from (select org_id, translate(upper(number), ?, '') n"
                    + " from invoice offset 0) i where strpos(?, n) > 0 or right(n, ?) = ?)");
            arguments.addAll(List.of(SEPARATORS, compact, compact.length(), compact));
        }
        String reference = BankReferences.compact(text);
        if (reference.length() >= MIN_REFERENCE_LENGTH) {
            String pattern = reference
                    .codePoints()
                    .mapToObj(letter -> TextPatterns.anyCase(Character.toString(letter)))
                    .collect(Collectors.joining("[^0-9A-Za-z]*"));
            condition.append(" or org_id in (select org_id from payment where kind = 'BANK_TRANSFER' and reference ~ ?"
                    + " union all select org_id from credit where prepaid and invoice_id is null and reason ~ ?)");
            arguments.addAll(List.of(pattern, pattern));
        }
        return condition.toString();
    }

    private static <T extends Enum<T>> T named(String field, String name, T[] values) {
        return Arrays.stream(values)
                .filter(value -> value.name().equalsIgnoreCase(name.strip()))
                .findFirst()
                .orElseThrow(() -> ProblemException.invalid(
                        field, "one of " + Arrays.toString(values).toLowerCase(Locale.ROOT)));
    }
}
