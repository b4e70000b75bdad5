package io.penstock.billing.subscription;

import static io.penstock.billing.catalog.TestingCatalog.version;
import static java.time.temporal.ChronoUnit.DAYS;
import static java.time.temporal.ChronoUnit.HOURS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.catalog.TestingCatalog;
import io.penstock.billing.cycle.InvoiceRun;
import io.penstock.billing.ledger.Ledger;
import io.penstock.billing.ledger.LedgerAccount;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.payment.PayingTest;
import io.penstock.billing.rating.Accrual;
import io.penstock.billing.subscription.TestingAccountant.Document;
import io.penstock.billing.subscription.TestingAccountant.Plan;
import io.penstock.billing.subscription.TestingAccountant.Scale;
import io.penstock.billing.subscription.TestingAccountant.Terms;
import io.penstock.billing.usage.Usage;
import io.penstock.billing.usage.UsageWriter;
import io.penstock.support.sql.Sql;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A move to another version, then twelve generated months of changes, suspensions, late usage, refunds and lost
 * disputes. Invoices, the ledger and the exports must agree with {@link TestingAccountant} to the cent.
 */
@QuarkusTest
class SimulatedYearTest extends PayingTest {
    private static final String BULK_METERS = """
            meters: { egress_bytes: { included: %d GB, pricing: volume, tiers: [ \
            { up_to: 3 TB, unit_price: { USD: 0.071, EUR: 1, GBP: 1, JPY: 1 } }, \
            { unit_price: { USD: 0.0433, EUR: 1, GBP: 1, JPY: 1 } } ] }, \
            storage_byte_seconds: { included: 300 GB-month, pricing: package, package_size: 100 GB-month, \
            unit_price: { USD: 11, EUR: 1, GBP: 1, JPY: 1 } } }""";

    @Inject
    TestingCatalog catalog;

    @Inject
    PlanChanges changes;

    @Inject
    Accruals accruals;

    @Inject
    InvoiceRun run;

    @Inject
    UsageWriter writer;

    @Inject
    Ledger ledger;

    private enum Event {
        UPGRADE,
        UPGRADE_BY_A_CLOCK_THAT_IS_BEHIND,
        UPGRADE_IN_THE_LAST_MINUTE,
        DOWNGRADE,
        ASSIGNMENT,
        SUSPENSION,
        REFUND_BY_STAFF,
        REFUND_AT_STRIPE,
        LOST_DISPUTE
    }

    private final Set<Event> happened = EnumSet.noneOf(Event.class);
    private final List<Instant> edges = new ArrayList<>();
    private final Map<String, JsonNode> asIssued = new HashMap<>();
    private Random random;
    private TestingAccountant books;
    private List<Plan> plans;
    private Org org;
    private String card;
    private Plan planned;
    private Instant plannedAt;
    private long transferred;

    private static Plan bulk(String key, long fee, String included) {
        return new Plan(
                key,
                fee,
                new Terms(included, Scale.VOLUME, "7.1", 3000, "4.33"),
                Terms.perHundred("300", "1100"),
                Terms.free("0"));
    }

    private static List<Plan> plansByFee(String bulk) {
        return List.of(
                new Plan("free", 0, Terms.free("50"), Terms.free("16.10612736"), Terms.free("0")),
                new Plan(
                        "developer",
                        2900,
                        Terms.each("100", "9"),
                        Terms.each("20", "20"),
                        Terms.perHundred("500", "500")),
                new Plan(
                        "pro",
                        19_900,
                        new Terms("1000", Scale.GRADUATED, "8", 10_000, "5"),
                        Terms.each("200", "15"),
                        Terms.perHundred("2500", "400")),
                bulk(bulk, 44_900, "1500"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void invoicesLedgerAndExportsAgreeWithAnIndependentCalculation(int seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        BillingPeriod first = startMonth();
        subscribe(first, seed % 2 == 0);
        BillingPeriod month = first;
        for (int number = 0; number < 14; number++, month = month.next()) {
            boolean changing = number >= 2;
            edges.clear();
            applyPlanned(month);
            if (changing && random.nextInt(3) == 0) {
                changePlan(between(month.start().plus(1, HOURS), month.start().plus(2, DAYS)));
            }
            if (number > 0) {
                close(month.previous());
                returnMoney();
                use(between(month.previous().start(), month.start()), month.previous(), 1500);
            }
            for (int week = 0; changing && week < 3; week++) {
                Instant start = month.start().plus(4 + 8L * week, DAYS);
                if (random.nextInt(3) == 0 || (week == 0 && number % 6 == 0)) {
                    suspend(between(start, start.plus(3, DAYS)), between(start.plus(4, DAYS), start.plus(7, DAYS)));
                } else {
                    changePlan(between(start, start.plus(7, DAYS)));
                }
            }
            endMonth(month, changing ? number % 4 : 0);
            use(month);
        }
        applyPlanned(month);
        close(month.previous());

        assertThat(happened).containsExactly(Event.values());
        compareExports(first.start(), month.end(), seed % 2 == 0);
        asIssued.forEach(
                (id, lines) -> assertThat(invoice(org, id).get("lines")).isEqualTo(lines));
    }

    private void subscribe(BillingPeriod month, boolean taxed) {
        String bulk = catalog.add(version(1, 399, BULK_METERS.formatted(2000)));
        plans = plansByFee(bulk);
        org = newOrg(bulk);
        completeProfile(org, taxed ? "IS" : "US", "USD");
        card = addCard(org);
        books = new TestingAccountant(taxed ? 24 : 0);
        books.change(bulk(bulk, 39_900, "2000"), month.start().getEpochSecond());
        catalog.set(
                bulk,
                version(1, 399, "move_to: 2, " + BULK_METERS.formatted(2000)),
                version(2, 449, BULK_METERS.formatted(1500)));
        changes.choose(org.id(), bulk, null, month.start().plusSeconds(1));
        planned = plans.getLast();
        plannedAt = BillingPeriod.of(month.start().plus(30, DAYS)).end();
    }

    private void applyPlanned(BillingPeriod month) {
        if (planned != null && plannedAt.equals(month.start())) {
            books.change(planned, plannedAt.getEpochSecond());
            planned = null;
        }
    }

    private Instant between(Instant from, Instant to) {
        return Instant.ofEpochSecond(random.nextLong(from.getEpochSecond(), to.getEpochSecond()));
    }

    private Plan anyPlan(Predicate<Plan> wanted) {
        List<Plan> choice = plans.stream().filter(wanted).toList();
        return choice.get(random.nextInt(choice.size()));
    }

    private void changePlan(Instant at) {
        clock.moveTo(at);
        if (books.plan().equals(plans.getLast()) || random.nextInt(3) == 0) {
            assign(plan -> true);
        } else {
            upgrade(at, Event.UPGRADE);
        }
    }

    private Instant assign(Predicate<Plan> wanted) {
        Plan plan = anyPlan(wanted.and(other -> !other.equals(books.plan())));
        transactions.change(org.id(), () -> {
            changes.assign(org.id(), plan.key());
            return null;
        });
        Instant at = latest("subscription_phase");
        books.change(plan, at.getEpochSecond());
        happened.add(Event.ASSIGNMENT);
        return at;
    }

    /** The clock runs on, so only billing knows the second at which it made a change. */
    private Instant latest(String table) {
        edges.add(transactions.tenant(
                org.id(),
                () -> sql.first("select max(starts_at) as at from " + table, row -> Sql.instant(row, "at"))
                        .orElseThrow()));
        return edges.getLast();
    }

    private void upgrade(Instant at, Event event) {
        Plan plan = anyPlan(other -> other.fee() > books.plan().fee());
        changes.choose(org.id(), plan.key(), null, at);
        books.upgrade(plan, at.getEpochSecond(), BillingPeriod.of(at).month());
        edges.add(at);
        happened.add(event);
        compare();
    }

    private void endMonth(BillingPeriod month, int variant) {
        if (variant == 0) {
            return;
        }
        clock.moveTo(between(month.end().minus(20, HOURS), month.end().minus(1, HOURS)));
        Instant at = assign(plan -> variant == 1 ? plan.fee() > 0 : !plan.equals(plans.getLast()));
        if (variant == 1) {
            planned = anyPlan(plan -> plan.fee() < books.plan().fee());
            plannedAt = month.end();
            changes.choose(org.id(), planned.key(), null, at);
            happened.add(Event.DOWNGRADE);
        } else if (variant == 2) {
            upgrade(at.minusSeconds(90), Event.UPGRADE_BY_A_CLOCK_THAT_IS_BEHIND);
        } else {
            upgrade(month.end().minusSeconds(30), Event.UPGRADE_IN_THE_LAST_MINUTE);
        }
    }

    private void suspend(Instant from, Instant to) {
        books.suspend(accrue(from, Accrual.STORAGE_ONLY), accrue(to, Accrual.FULL));
        happened.add(Event.SUSPENSION);
    }

    private long accrue(Instant at, Accrual accrual) {
        clock.moveTo(at);
        transactions.change(org.id(), () -> {
            accruals.set(org.id(), accrual);
            return null;
        });
        return latest("accrual_change").getEpochSecond();
    }

    /** Bursts at any time and on both sides of each change, and two peaks of connections. */
    private void use(BillingPeriod month) {
        int size = List.of(20, 200, 3000).get(random.nextInt(3));
        for (Instant edge : edges) {
            use(edge.minusSeconds(1 + random.nextInt(30)), month, size);
            use(edge.plusSeconds(random.nextInt(30)), month, size);
        }
        Map<UsageWriter.Bucket, Usage> hours = new HashMap<>();
        for (int peak = 0; peak < 2; peak++) {
            use(between(month.start(), month.end()), month, size);
            Instant start =
                    between(month.start(), month.end().minus(100, HOURS)).truncatedTo(HOURS);
            for (int hour = 10 + random.nextInt(90); hour > 0; hour--) {
                long count = random.nextInt(6000);
                Instant time = start.plus(hour, HOURS);
                books.connect(time.getEpochSecond(), count);
                hours.merge(
                        new UsageWriter.Bucket(org.id(), org.accountId(), org.projectId(), time),
                        Usage.NONE.withConnections(count),
                        Usage::plus);
            }
        }
        transactions.tenant(org.id(), () -> {
            writer.add(hours);
            return null;
        });
    }

    private void use(Instant time, BillingPeriod month, long mostGigabytes) {
        BigInteger bytes = BigInteger.valueOf(random.nextLong(mostGigabytes * 1_000_000_000));
        BigInteger byteSeconds = BigInteger.valueOf(random.nextLong(mostGigabytes * 200_000_000))
                .multiply(BigInteger.valueOf(month.seconds()));
        books.use(time.getEpochSecond(), false, bytes);
        books.use(time.getEpochSecond(), true, byteSeconds);
        Usage usage = Usage.only("egress_bytes", bytes).plus(Usage.only("storage_byte_seconds", byteSeconds));
        String account = "acct_" + random.nextInt(2);
        transactions.tenant(org.id(), () -> {
            writer.add(org.id(), account, org.projectId(), time, usage);
            return null;
        });
    }

    private void close(BillingPeriod month) {
        clock.moveTo(MonthClose.dueAt(month));
        run.round(org.id());
        books.close(month.month());
        worker.round();
        compare();
    }

    /** Takes money back from the newest document, if the card has just paid that. The three ways take turns. */
    private void returnMoney() {
        Document paid = books.documents.getLast();
        if (paid.total() <= 0) {
            return;
        }
        String id = documentIds().getLast();
        long amount = 1 + random.nextLong(paid.total());
        List<Event> ways = List.of(Event.REFUND_BY_STAFF, Event.REFUND_AT_STRIPE, Event.LOST_DISPUTE);
        Event way = ways.stream()
                .filter(event -> !happened.contains(event))
                .findFirst()
                .orElse(ways.get(random.nextInt(3)));
        happened.add(way);
        if (way == Event.LOST_DISPUTE) {
            stripe.updateDispute(stripe.dispute(card), "lost", false);
        } else if (way == Event.REFUND_AT_STRIPE) {
            stripe.refundInDashboard(card, amount, "succeeded");
        } else {
            staff(org, "/invoices/" + id + "/actions/refund", "{\"amount\":" + amount + ",\"note\":\"Outage\"}")
                    .expect(200);
        }
        deliver(stripe.takeWebhooks(card));
        worker.round();
        if (way == Event.LOST_DISPUTE) {
            assertThat(balance(LedgerAccount.RECEIVABLE)).isEqualTo(paid.total());
            markPaid(org, id, paid.total()).expect(200);
            transferred += paid.total();
        } else {
            books.refund(paid, amount);
        }
        compare();
    }

    /** Oldest first. */
    private List<String> documentIds() {
        return transactions.tenant(
                org.id(), () -> sql.list("select id from invoice order by position", row -> row.getString(1)));
    }

    private void compare() {
        List<String> ids = documentIds();
        assertThat(ids).hasSameSizeAs(books.documents);
        for (int i = asIssued.size(); i < ids.size(); i++) {
            JsonNode invoice = invoice(org, ids.get(i));
            Document expected = books.documents.get(i);
            asIssued.put(ids.get(i), invoice.get("lines"));
            assertThat(invoice.get("lines")
                            .valueStream()
                            .map(line -> line.get("amount") + "+" + line.get("tax"))
                            .filter(line -> !line.equals("0+0")))
                    .as("%s%nshould be %s", invoice.get("lines"), expected)
                    .containsExactlyInAnyOrderElementsOf(expected.lines().stream()
                            .map(line -> line.net() + "+" + line.tax())
                            .filter(line -> !line.equals("0+0"))
                            .toList());
            assertThat(invoice.get("total").asLong()).isEqualTo(expected.total());
        }
        expectedBalances()
                .forEach((account, amount) ->
                        assertThat(balance(account)).as(account.name()).isEqualTo(amount));
        assertThat(stripe.kept(card) + transferred).isEqualTo(balance(LedgerAccount.CASH));
    }

    private Map<LedgerAccount, Long> expectedBalances() {
        long revenue = sum(document -> document.net() - document.carried());
        long tax = sum(Document::tax);
        return Map.of(
                LedgerAccount.RECEIVABLE,
                0L,
                LedgerAccount.GOODWILL,
                0L,
                LedgerAccount.REVENUE,
                -revenue,
                LedgerAccount.TAX,
                -tax,
                LedgerAccount.CARRIED,
                books.carried,
                LedgerAccount.CUSTOMER_CREDIT,
                -books.credit,
                LedgerAccount.CASH,
                revenue + tax - books.carried + books.credit);
    }

    private long sum(ToLongFunction<Document> amount) {
        return books.documents.stream().mapToLong(amount).sum();
    }

    private long balance(LedgerAccount account) {
        return transactions.tenant(org.id(), () -> ledger.balance(org.id(), account));
    }

    private void compareExports(Instant from, Instant to, boolean taxed) {
        String range = "&currency=USD&from=" + from + "&to=" + to;
        assertThat(rows("documents" + range, org.id()))
                .map(row -> row.subList(12, 17).stream()
                        .map(SimulatedYearTest::cents)
                        .toList())
                .isEqualTo(books.documents.stream()
                        .map(of ->
                                List.of(of.net() - of.carried(), of.tax(), of.carried(), of.creditUsed(), of.total()))
                        .toList());
        Map<String, Long> entries = rows("ledger" + range, org.id()).stream()
                .collect(Collectors.toMap(row -> row.get(6), row -> cents(row.get(8)) - cents(row.get(9)), Long::sum));
        expectedBalances()
                .forEach((account, amount) -> assertThat(
                                entries.getOrDefault(account.name().toLowerCase(Locale.ROOT), 0L))
                        .isEqualTo(amount));
        assertThat(rows("receivables" + range, org.id()))
                .map(row ->
                        row.subList(5, 8).stream().map(SimulatedYearTest::cents).toList())
                .isEqualTo(
                        books.carried + books.credit == 0
                                ? List.of()
                                : List.of(List.of(0L, books.carried, books.credit)));
        if (taxed) {
            assertThat(rows("tax" + range, "IS,24"))
                    .map(row -> List.of(cents(row.get(5)), cents(row.get(6))))
                    .containsExactly(List.of(-balance(LedgerAccount.REVENUE), sum(Document::tax)));
        }
    }

    private List<List<String>> rows(String report, String containing) {
        return api().get("/staff/books/export?report=" + report)
                .expect(200)
                .get("text")
                .asText()
                .lines()
                .filter(line -> line.contains(containing))
                .map(line -> List.of(line.split(",(?=(?:[^\"]*\"[^\"]*\")*[^\"]*$)", -1)))
                .toList();
    }

    private static long cents(String amount) {
        return new BigDecimal(amount).movePointRight(2).longValueExact();
    }
}
