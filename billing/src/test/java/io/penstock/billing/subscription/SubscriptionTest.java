package io.penstock.billing.subscription;

import static io.penstock.billing.catalog.TestingCatalog.version;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.customer.DirectoryEntry;
import io.penstock.billing.invoice.InvoiceView;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.rating.Accrual;
import io.penstock.billing.testing.InvoicingTest;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@QuarkusTest
class SubscriptionTest extends InvoicingTest {
    @Inject
    PlanChanges changes;

    @Inject
    PlanSchedule schedule;

    @Inject
    Subscriptions subscriptions;

    @Inject
    Estimates estimates;

    @Inject
    Accruals accruals;

    private static Instant middle(BillingPeriod period) {
        return period.start().plusSeconds(period.seconds() / 2);
    }

    /** The clock keeps running, so tests that need an exact second name it. */
    private void chooseAt(Org org, String plan, Instant time) {
        if (clock.now().isBefore(time)) {
            clock.moveTo(time);
        }
        changes.choose(org.id(), plan, null, time);
    }

    /** The plan and version after the background job has run at this time. */
    private String planAt(Org org, Instant time) {
        clock.moveTo(time);
        schedule.round();
        Subscription subscription = transactions.tenant(org.id(), () -> subscriptions.current(org.id()));
        return subscription.plan().key() + " " + subscription.plan().version()
                + (subscription.trialing() ? " trial" : "");
    }

    private void use(Org org, long generation, Map<String, Long> used) {
        directory.put(org.id(), org.entry(generation, null, used));
    }

    private JsonNode preview(Org org, String plan) {
        return api().get(org.path("/subscription/preview?plan=" + plan)).expect(200);
    }

    @Test
    void everyCustomerStartsOnTheDefaultOrItsInitialPlan() {
        JsonNode free = subscription(newOrg());

        assertThat(free.at("/plan/key").asText()).isEqualTo("free");
        assertThat(free.at("/standing/state").asText()).isEqualTo("active");
        assertThat(Instant.parse(free.get("period_end").asText())).isEqualTo(month.end());
        assertThat(subscription(newOrg("unlimited")).at("/plan/limits/accounts").asLong())
                .isEqualTo(-1);
    }

    @Test
    void upgradeCreditsUnusedTimeAndPricesTheExcessOnThePlanOfItsTime() {
        Org org = customer("developer", "US");
        pay(org, close(month, org), 5800);
        BillingPeriod next = month.next();
        addEgress(org, day(next, 5), "60");
        addEgress(org, day(next, 25), "600");

        chooseAt(org, "pro", middle(next));

        assertThat(lines(invoicesOf(org).getLast())).containsExactly("PRORATION -1450", "PRORATION 9950");
        assertThat(lines(close(next, org))).containsExactly("USAGE 0", "USAGE 880", "FLAT 19900");
    }

    @Test
    void upgradeBeforeTheFeeWasBilledLeavesTheOldPlansDaysToTheMonthlyRun() {
        Org org = customer("developer", "US");

        chooseAt(org, "pro", middle(month));

        assertThat(lines(invoicesOf(org).getLast())).containsExactly("PRORATION 9950");
        assertThat(lines(close(month, org))).containsExactly("PRORATION 1450", "FLAT 19900");
    }

    @Test
    void previewEqualsTheInvoice() {
        Org org = customer(null, "NZ");
        grant(org, 500, null);
        clock.moveTo(middle(month));

        JsonNode preview = preview(org, "pro");
        assertThat(invoicesOf(org)).isEmpty();
        chooseAt(org, "pro", Instant.parse(preview.get("effective_at").asText()));

        JsonNode invoice = api().get(
                        org.path("/invoices/" + invoicesOf(org).getLast().id()))
                .expect(200);
        assertThat(preview.get("kind").asText()).isEqualTo("upgrade");
        assertThat(preview.get("tax").asLong()).isPositive();
        for (String field : List.of("subtotal", "tax", "credits_applied", "total", "currency")) {
            assertThat(preview.get(field)).as(field).isEqualTo(invoice.get(field));
        }
        for (String field : List.of("description", "amount")) {
            assertThat(preview.get("lines").findValues(field))
                    .isEqualTo(invoice.get("lines").findValues(field));
        }
    }

    @Test
    void upgradeBelowTheMinimumChargeWaitsForTheMonthlyInvoice() {
        Org org = customer(null, "US");

        chooseAt(org, "developer", month.end().minusSeconds(month.seconds() / 100));

        assertThat(invoicesOf(org)).isEmpty();
        assertThat(lines(close(month, org))).containsExactly("PRORATION 29", "FLAT 2900");
    }

    @Test
    void everyChangeIsMailedOnce() {
        Org org = customer(null, "US");

        Stream.of("free", "developer", "developer", "free", "free", "developer")
                .forEach(plan -> choose(org, plan).expect(200));
        transactions.change(org.id(), () -> {
            changes.assign(org.id(), "pro");
            return null;
        });

        assertThat(mailSubjects(org))
                .filteredOn(subject -> !subject.startsWith("Invoice"))
                .containsExactlyInAnyOrder(
                        "Your plan is now Developer",
                        "Your plan changes to Free on " + month.next() + "-01",
                        "You stay on Developer",
                        "Your plan is now Pro");
    }

    @Test
    void concurrentUpgradesMakeOneInvoice() {
        Org org = customer(null, "US");

        Stream.generate(() -> CompletableFuture.supplyAsync(
                        () -> choose(org, "developer"),
                        task -> Thread.ofVirtual().start(task)))
                .limit(6)
                .toList()
                .forEach(answer -> answer.join().expect(200));

        assertThat(invoicesOf(org)).hasSize(1);
    }

    @Test
    void refusesWhatCannotBeChosen() {
        Org org = newOrg();

        assertThat(choose(org, "developer").expect(422).get("detail").asText()).contains("complete billing profile");
        assertThat(preview(org, "developer").get("blockers")).hasSize(1);
        assertThat(choose(org, "unlimited").expect(422).get("detail").asText())
                .isEqualTo("plan: one of free, developer, pro");
        api().put(org.path("/subscription"), "{}").expect(422);
        api().get(org.path("/subscription/preview")).expect(422);
        completeProfile(org, "US", "USD");
        String etag = subscription(org).get("etag").asText();
        api().put(org.path("/subscription"), "{\"plan\":\" Developer \"}", "If-Match", etag)
                .expect(200);
        api().put(org.path("/subscription"), "{\"plan\":\"free\"}", "If-Match", etag)
                .expect(412);
    }

    @Test
    void noUpgradeWhileAnInvoiceIsOverdue() {
        Org org = customer(null, "US");
        choose(org, "developer").expect(200);
        InvoiceView invoice = invoicesOf(org).getFirst();
        clock.moveTo(invoice.dueAt());

        assertThat(choose(org, "pro").expect(402).get("detail").asText()).contains(invoice.number());
        choose(org, "free").expect(200);
        pay(org, invoice, invoice.total());
        assertThat(choose(org, "pro").expect(200).get("scheduled").isNull()).isTrue();
    }

    @Test
    void case10UpgradeAndDowngradeWithinOneSecond() {
        Org org = customer(null, "US");

        for (String plan : List.of("developer", "pro", "developer", "pro", "free")) {
            chooseAt(org, plan, middle(month));
        }

        assertThat(invoicesOf(org))
                .map(InvoicingTest::lines)
                .containsExactly(List.of("PRORATION 1450"), List.of("PRORATION -1450", "PRORATION 9950"));
        assertThat(planAt(org, month.end().minusSeconds(60))).isEqualTo("pro 1");
        close(month, org);
        assertThat(subscription(org).at("/plan/key").asText()).isEqualTo("free");
        assertThat(invoicesOf(org)).hasSize(2);
    }

    @Test
    void downgradeMustFitWhenAskedForAndWhenItIsDue() {
        Org org = customer("developer", "US");
        use(org, 2, Map.of("accounts", 4L, "streams", -1L, "members", 5L));
        assertThat(choose(org, "free").expect(409).at("/params/excess").toString())
                .isEqualTo("""
                [{"limit":"accounts","allowed":3,"used":4},{"limit":"streams","allowed":150,"used":-1}]""");
        assertThat(preview(org, "free").get("feasible").asBoolean()).isFalse();

        use(org, 3, Map.of("accounts", 3L));
        assertThat(Instant.parse(choose(org, "free")
                        .expect(200)
                        .at("/scheduled/effective_at")
                        .asText()))
                .isEqualTo(month.end());
        use(org, 4, Map.of("accounts", 4L));

        assertThat(planAt(org, month.end())).isEqualTo("developer 1");
        assertThat(mailSubjects(org))
                .containsExactly(
                        "Your plan changes to Free on " + month.next() + "-01", "Your change to Free is waiting");
        assertThat(lines(close(month, org))).containsExactly("FLAT 2900", "FLAT 2900");
        use(org, 5, Map.of("accounts", 3L));
        assertThat(planAt(org, middle(month.next()))).isEqualTo("free 1");
        assertThat(lines(close(month.next(), org))).containsExactly("PRORATION -1450");
    }

    @Test
    void onlyWhatIsInUseHoldsUpACancellation() {
        Org org = customer("pro", "US");
        String path = "/orgs/" + org.id() + "/subscription";
        use(org, 2, Map.of("streams", 3_000L));
        assertThat(api().get(path + "/target?plan=free")
                        .expect(200)
                        .at("/limits/streams")
                        .asLong())
                .isEqualTo(150);
        api().put(path + "/in-use", "{\"in_use\":{\"streams\":151}}").expect(200);
        assertThat(choose(org, "free").expect(409).at("/params/excess/0/used").asLong())
                .isEqualTo(151);

        String fitting = "{\"in_use\":{\"streams\":150}}";
        assertThat(api().put(path + "/in-use", fitting).expect(200).hasNonNull("due_in_seconds"))
                .isFalse();
        choose(org, "free").expect(200);
        assertThat(api().put(path + "/in-use", fitting)
                        .expect(200)
                        .get("due_in_seconds")
                        .asLong())
                .isPositive();
        use(org, 3, Map.of("streams", 5_000L, "payload_bytes", 8L << 20));

        assertThat(planAt(org, month.end())).isEqualTo("free 1");
    }

    @Test
    void unmeasuredUseLetsACancellationBeScheduledButNotApplied() {
        Org org = customer("pro", "US");
        use(org, 2, Map.of("streams", 3_000L));
        api().put("/orgs/" + org.id() + "/subscription/in-use", "{\"in_use\":{}}")
                .expect(200);

        choose(org, "free").expect(200);

        assertThat(planAt(org, month.end())).isEqualTo("pro 1");
    }

    @Test
    void overrideCountsWhileItLasts() {
        Org org = customer("developer", "US");
        use(org, 2, Map.of("accounts", 8L));
        String override = "{\"value\":8,\"expires_at\":\"" + day(month, 20) + "\",\"note\":\"Migration\"}";
        api().put("/staff/tenants/" + org.id() + "/overrides/accounts", override)
                .expect(200);

        assertThat(choose(org, "free").expect(200).at("/scheduled/excess")).isEmpty();

        assertThat(planAt(org, month.end())).isEqualTo("developer 1");
        assertThat(subscription(org).at("/scheduled/excess/0/limit").asText()).isEqualTo("accounts");
    }

    @Test
    void presentPlanWithdrawsACancellation() {
        Org org = customer("developer", "US");
        choose(org, "free").expect(200);

        assertThat(choose(org, "developer").expect(200).get("scheduled").isNull())
                .isTrue();
        assertThat(planAt(org, month.end())).isEqualTo("developer 1");
    }

    @Test
    void trialIsNeverChargedAutomaticallyAndComesOnce() {
        String plan = plans.add(version(1, 30, "trial_days: 10"));
        Org org = customer(null, "US");

        JsonNode trial = choose(org, plan).expect(200);
        assertThat(trial.get("status").asText()).isEqualTo("trialing");
        assertThat(trial.at("/scheduled/plan").asText()).isEqualTo("free");
        use(org, 2, Map.of("accounts", 40L));
        Instant end = Instant.parse(trial.get("trial_ends_at").asText());
        for (int days : List.of(7, 5, 3, 1)) {
            assertThat(planAt(org, end.minus(Duration.ofDays(days)))).isEqualTo(plan + " 1 trial");
        }

        assertThat(mailSubjects(org))
                .hasSize(4)
                .startsWith("Your Test trial has started")
                .filteredOn(subject -> subject.contains("trial ends"))
                .hasSize(3);
        assertThat(planAt(org, end)).isEqualTo("free 1");
        assertThat(close(month, org)).isNull();
        assertThat(choose(org, plan).expect(200).get("status").asText()).isEqualTo("active");
        assertThat(invoicesOf(org)).hasSize(1);
    }

    @Test
    void confirmedTrialIsChargedFromItsEnd() {
        String plan = plans.add(version(1, 30, "trial_days: 10"));
        Org org = customer(null, "US");
        chooseAt(org, plan, middle(month).minus(Duration.ofDays(10)));

        assertThat(choose(org, plan).expect(200).get("scheduled").isNull()).isTrue();

        assertThat(invoicesOf(org)).isEmpty();
        assertThat(lines(close(month, org))).containsExactly("PRORATION 1500", "FLAT 3000");
    }

    @Test
    void case25NewPriceAppliesOnlyAfterNoticeAndAtAPeriodsStart() {
        String plan = plans.add(version(1, 10, ""));
        Org org = customer(plan, "US");
        plans.set(plan, version(1, 10, ""), version(2, 20, ""));
        assertThat(lines(close(month, org))).containsExactly("FLAT 1000", "FLAT 1000");
        assertThat(subscription(customer(plan, "US")).at("/plan/version").asInt())
                .isEqualTo(2);

        BillingPeriod announced = month.next();
        plans.set(plan, version(1, 10, "move_to: 2"), version(2, 20, ""));
        assertThat(planAt(org, day(announced, 15))).isEqualTo(plan + " 1");

        assertThat(mailSubjects(org))
                .contains("The Test plan changes on " + announced.next().next() + "-01");
        assertThat(choose(org, plan).expect(200).at("/scheduled/version").asInt())
                .isEqualTo(2);
        assertThat(lines(close(announced, org))).containsExactly("FLAT 1000");
        assertThat(lines(close(announced.next(), org))).containsExactly("FLAT 2000");
    }

    @Test
    void case26CurrencyIsFixedOnceMoneyIsInvolved() {
        Org org = newOrg();
        completeProfile(org, "JP", "JPY");
        chooseAt(org, "developer", middle(month));

        InvoiceView invoice = invoicesOf(org).getFirst();
        assertThat(invoice.currency() + " " + invoice.total()).isEqualTo("JPY 2200");
        Org credited = newOrg();
        grant(credited, 100, null);
        for (Org fixed : List.of(org, credited, newOrg("developer"))) {
            assertThat(api().put(fixed.path("/billing-profile"), "{\"currency\":\"EUR\"}")
                            .status())
                    .isBetween(409, 422);
            assertThat(subscription(fixed).at("/plan/currency").asText()).isNotEqualTo("EUR");
        }
        api().put(org.path("/subscription"), "{\"plan\":\"pro\",\"currency\":\"USD\"}")
                .expect(400);
    }

    @Test
    void case28TighterFreePlanKeepsSubscribersUntilTheyHadNotice() {
        String roomy = "{ version: 1, limits: unlimited, dunning: none%s }";
        String tight = """
                { version: 2, dunning: none, limits: { accounts: 1, projects: 1, members: 1, connections: 1, streams: 1, \
                storage_bytes: 1 GB, memory_bytes: 0, consumers: 1, subscriptions: 1, payload_bytes: 1 kB, imports: 0, \
                exports: 0, leaf_nodes: 0, max_ack_pending: 1 } }""";
        String plan = plans.add(roomy.formatted(""));
        Org org = customer(plan, "US");
        use(org, 2, Map.of("accounts", 3L));

        plans.set(plan, roomy.formatted(""), tight);
        assertThat(planAt(org, day(month, 10))).isEqualTo(plan + " 1");
        assertThat(mailSubjects(org)).isEmpty();

        plans.set(plan, roomy.formatted(", move_to: 2"), tight);
        assertThat(subscription(org).at("/scheduled/excess/0/limit").asText()).isEqualTo("accounts");
        plans.set(plan, roomy.formatted(""), tight);
        assertThat(subscription(org).get("scheduled").isNull()).isTrue();

        plans.set(plan, roomy.formatted(", move_to: 2"), tight);
        assertThat(planAt(org, day(month, 11))).isEqualTo(plan + " 1");
        assertThat(planAt(org, month.end())).isEqualTo(plan + " 1");
        assertThat(planAt(org, month.next().end())).isEqualTo(plan + " 2");
    }

    @Test
    void staffAssignAnyPlanAtOnce() {
        Org org = customer("developer", "US");
        use(org, 2, Map.of("accounts", 9L));
        close(month, org);
        clock.moveTo(middle(month.next()));

        transactions.worker(() -> {
            changes.assign(org.id(), "unlimited");
            return null;
        });

        assertThat(subscription(org).at("/plan/key").asText()).isEqualTo("unlimited");
        assertThat(lines(close(month.next(), org))).containsExactly("PRORATION -1450");
    }

    @Test
    void closedOrganisationGetsOneLastInvoice() {
        Org org = customer("developer", "US");
        addEgress(org, month.start(), "200");
        DirectoryEntry open = org.entry(2, null, Map.of("members", 12L));
        directory.put(
                org.id(),
                new DirectoryEntry(
                        2,
                        open.name(),
                        open.createdAt(),
                        true,
                        null,
                        open.ownerEmails(),
                        open.used(),
                        List.of(),
                        List.of()));

        choose(org, "developer").expect(409);
        InvoiceView last = close(month, org);

        assertThat(lines(last)).containsExactly("FLAT 2900", "USAGE 900");
        assertThat(close(month.next(), org)).isEqualTo(last);
    }

    @Test
    void suspendedTimeCostsNoFeeAndNoEgress() {
        Org org = customer("developer", "US");
        close(month, org);
        BillingPeriod next = month.next();
        addEgress(org, day(next, 5), "110");
        addEgress(org, day(next, 25), "900");
        clock.moveTo(middle(next));

        transactions.change(org.id(), () -> {
            accruals.set(org.id(), Accrual.STORAGE_ONLY);
            return null;
        });

        assertThat(lines(close(next, org))).containsExactly("PRORATION -1450", "USAGE 90");
    }

    @Test
    void estimateUsesTheRulesOfTheInvoice() {
        Org org = customer("developer", "US");
        Org free = customer(null, "US");
        addEgress(org, month.start(), "150");
        addEgress(free, month.start(), "49.999999999");

        transactions.worker(() -> {
            assertThat(estimates.thisMonth(org.id()).total()).isEqualTo(2900 + 450);
            assertThat(estimates.withMoreUsage(org.id()).apply(egress("100")).meters().stream()
                            .mapToLong(Estimate.Meter::amount)
                            .sum())
                    .isEqualTo(1350);
            assertThat(estimates.thisMonth(free.id()).capReached()).isFalse();
            return assertThat(estimates
                            .withMoreUsage(free.id())
                            .apply(egress("0.000000001"))
                            .capReached())
                    .isTrue();
        });
        assertThat(api().get(org.path("/usage/estimate?storage_bytes=30000000000"))
                        .text())
                .isEqualTo("""
                {"currency":"USD","gb_months":"30","included_gb_months":"20","amount":200,\
                "amount_without_allowance":600,"priced":true}""");
        api().get(org.path("/usage/estimate?storage_bytes=-1")).expect(422);
    }
}
