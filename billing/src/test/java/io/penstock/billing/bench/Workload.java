package io.penstock.billing.bench;

import io.penstock.billing.money.BillingPeriod;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A month of usage for organisations with one account each, which makes the most invoices, and what it costs by the
 * shipped catalogue. The prices are repeated here so that the expected sum does not come from billing's code.
 */
record Workload(int accounts, BillingPeriod month) {
    /** Prices in cents. Egress stays inside the first tier. */
    private record Plan(
            String key,
            int fee,
            int egressGb,
            String perGb,
            int storageGb,
            int perGbMonth,
            int connections,
            int per100) {}

    private static final List<Plan> PLANS = List.of(
            new Plan("developer", 2900, 100, "12", 20, 20, 500, 500),
            new Plan("pro", 19_900, 1000, "11.5", 200, 15, 2500, 400));

    /** Ids have the length of real ones. */
    static String org(int i) {
        return "org_%026d".formatted(i);
    }

    static String publicKey(int i) {
        return "A%055d".formatted(i);
    }

    long hours() {
        return month.seconds() / 3600;
    }

    String directoryEntry(int i) {
        return """
                {"generation":1,"name":"Tenant %1$d","created_at":"%2$s","closed":false,"initial_plan":"%3$s",
                 "owner_emails":["owner%1$d@example.com"],"used":{"accounts":1},
                 "projects":[{"id":"proj_%1$026d","name":"default"}],
                 "accounts":[{"id":"acct_%1$026d","name":"default","project_id":"proj_%1$026d","public_key":"%4$s",
                              "deleted":false}]}
                """.formatted(i, Instant.now(), plan(i).key(), publicKey(i));
    }

    /** Rows are stored hour by hour, as intake does, so that an organisation's month is scattered over the table. */
    String insertHour(long hour) {
        return """
                insert into billing.usage_hour (hour, after_cut_off, org_id, account_id, project_id, estimated,
                  egress_bytes, ingress_bytes, messages_out, messages_in, storage_byte_seconds, connections_max)
                select '%1$s', 'epoch', 'org_' || id, 'acct_' || id, 'proj_' || id, false,
                  (10 + i %% 200 + %2$d) * 10000000::bigint, 50000000, 100000, 50000,
                  (10 + i %% 400) * 3600000000000, 50 + i %% 30 * 100
                from generate_series(0, %3$d) i, lpad(i::text, 26, '0') id
                """.formatted(month.start().plusSeconds(hour * 3600), hour % 24, accounts - 1);
    }

    long expectedCents() {
        return IntStream.range(0, accounts).mapToLong(this::expectedCents).sum();
    }

    /** The first invoice has this month's fee and the next one's. */
    private long expectedCents(int i) {
        Plan plan = plan(i);
        long sumOfHoursOfDay = hours() / 24 * (23 * 24 / 2);
        BigDecimal gigabytes = BigDecimal.valueOf((10 + i % 200) * hours() + sumOfHoursOfDay, 2);
        long egress = gigabytes
                .subtract(BigDecimal.valueOf(plan.egressGb()))
                .max(BigDecimal.ZERO)
                .multiply(new BigDecimal(plan.perGb()))
                .setScale(0, RoundingMode.HALF_UP)
                .longValueExact();
        long storage = Math.max(0L, 10 + i % 400 - plan.storageGb()) * plan.perGbMonth();
        long packages = Math.ceilDiv(Math.max(0, 50 + i % 30 * 100 - plan.connections()), 100);
        return 2L * plan.fee() + egress + storage + packages * plan.per100();
    }

    private static Plan plan(int i) {
        return PLANS.get(i % PLANS.size());
    }
}
