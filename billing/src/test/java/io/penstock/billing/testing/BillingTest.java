package io.penstock.billing.testing;

import io.penstock.billing.catalog.TestingCatalog;
import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.customer.Directory;
import io.penstock.billing.customer.DirectoryEntry;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.store.Ids;
import io.penstock.billing.store.Transactions;
import io.penstock.support.sql.Sql;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.common.http.TestHTTPResource;
import jakarta.inject.Inject;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;

/**
 * Base of every {@code @QuarkusTest}. All share one service, database and clock, and the clock only moves forward. A
 * test makes its own organisations, starts from {@link #startMonth} and asserts nothing about other organisations.
 */
@QuarkusTestResource(Database.class)
public abstract class BillingTest {
    @Inject
    protected Transactions transactions;

    @Inject
    protected Sql sql;

    @Inject
    protected BillingClock clock;

    @Inject
    protected Directory directory;

    @Inject
    TestingCatalog testingCatalog;

    @TestHTTPResource
    URI base;

    @BeforeEach
    void loadCatalog() {
        testingCatalog.withdraw();
    }

    /** An organisation with one project and one account. */
    public record Org(String id, String projectId, String accountId, String publicKey) {
        public String path(String below) {
            return "/orgs/" + id + below;
        }

        public String ownerEmail() {
            return id + "@example.com";
        }

        public DirectoryEntry entry(long generation, String initialPlan, Map<String, Long> used) {
            return new DirectoryEntry(
                    generation,
                    "Test " + id,
                    Instant.now(),
                    false,
                    initialPlan,
                    List.of(ownerEmail()),
                    used,
                    List.of(new Customers.Project(projectId, "default")),
                    List.of(new Customers.Account(accountId, "default", projectId, publicKey, false)));
        }
    }

    protected TestingControlPlane api() {
        return new TestingControlPlane(base, "usr_test");
    }

    /** On the default plan, with an empty billing profile. */
    protected Org newOrg() {
        return newOrg(null);
    }

    protected Org newOrg(String initialPlan) {
        Org org = new Org(Ids.next("org"), Ids.next("proj"), Ids.next("acct"), Ids.next("A"));
        directory.put(org.id(), org.entry(1, initialPlan, Map.of("accounts", 1L, "projects", 1L, "members", 1L)));
        return org;
    }

    protected void completeProfile(Org org, String country, String currency) {
        String profile = """
                {"legal_name":"Example Ltd","address_line1":"1 Main Street","city":"Łódź","country":"%s","currency":"%s"}
                """.formatted(country, currency);
        api().put(org.path("/billing-profile"), profile).expect(200);
    }

    /** Runs a job in four threads at once. A job keeps no state in memory, so this is what four processes would do. */
    protected static void inFourProcesses(Runnable job) {
        try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
            Stream.generate(() -> CompletableFuture.runAsync(job, threads))
                    .limit(4)
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    /** Moves the clock to the first instant of the next month. It keeps running from there. */
    protected BillingPeriod startMonth() {
        BillingPeriod next = BillingPeriod.of(clock.now()).next();
        clock.moveTo(next.start());
        return next;
    }

    /** Subjects of the mails queued for the organisation's owner, oldest first. */
    protected List<String> mailSubjects(Org org) {
        return transactions.tenant(
                org.id(),
                () -> sql.list(
                        "select subject from notice where recipient = ? order by created_at, key",
                        row -> row.getString(1),
                        org.ownerEmail()));
    }
}
