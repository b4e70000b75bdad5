package io.penstock.billing.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.cycle.InvoiceRun;
import io.penstock.billing.ledger.Ledger;
import io.penstock.billing.ledger.LedgerAccount;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.payment.PayingTest;
import io.penstock.billing.payment.stripe.TestingStripe.Fault;
import io.penstock.billing.store.Ids;
import io.penstock.billing.subscription.MonthClose;
import io.penstock.billing.testing.Database;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Takes the whole database back to a copy, while Stripe keeps what happened since. */
@QuarkusTest
class RestoreTest extends PayingTest {
    private static final String EACH_TABLE = """
            do $$ declare t record; begin
              set local session_replication_role = replica;
              for t in select relname, (select string_agg(quote_ident(attname), ',') from pg_attribute
                                        where attrelid = c.oid and attnum > 0 and not attisdropped and attgenerated = '') columns
                       from pg_class c where relnamespace = 'billing'::regnamespace and relkind = 'r' loop
                execute format('%s', t.relname, t.columns);
              end loop;
            end $$
            """;

    @Inject
    Release release;

    @Inject
    InvoiceRun run;

    @Inject
    Ledger ledger;

    private BillingPeriod month;
    private Org org;
    private String card;

    @BeforeEach
    void enterCard() {
        month = startMonth();
        org = payingOrg();
        card = addCard(org);
    }

    @AfterEach
    void leaveBillingRunning() throws SQLException {
        asSuperuser("drop schema if exists copy cascade; update billing_hold set state = 'RUNNING', series = null,"
                + " charges_since = null, unchecked_since = null, unplaced = '{}', identity = database_identity(), timeline = database_timeline(),"
                + " started_at = pg_postmaster_start_time()");
    }

    @Test
    void anInvoiceThatWasPaidSinceIsNotChargedAgain() throws SQLException {
        String invoice = issue(org, 2900);
        backUp();
        worker.round();
        stripe.refundInDashboard(card, 400, "succeeded");
        restore();

        pass(Duration.ofDays(60));
        assertThat(stripe.charged(card)).containsExactly(2900L);
        assertThat(standing(org)).isEqualTo("active none null");
        assertThat(pay(org, invoice).expect(409).toString()).contains("after a restore");

        releaseBilling();
        pass(Duration.ofHours(2));
        assertThat(status(org, invoice)).isEqualTo("paid");
        assertThat(stripe.charged(card)).containsExactly(2900L);
        assertThat(cash()).isEqualTo(2500);
    }

    @Test
    void aMonthThatIsClosedAgainGetsANewNumberAndTheEarlierCharge() throws SQLException {
        upgrade(200);
        backUp();
        clock.moveTo(MonthClose.dueAt(month));
        run.round(org.id());
        worker.round();
        List<String> given = numbers();
        List<Long> charged = stripe.charged(card);
        assertThat(charged).hasSize(2);
        restore();

        run.round(org.id());
        assertThat(numbers()).hasSize(1);
        releaseBilling();
        run.round(org.id());
        pass(Duration.ofDays(8));

        assertThat(numbers()).hasSize(2).first().isNotIn(given);
        assertThat(invoices().findValuesAsText("status")).containsExactly("paid", "paid");
        assertThat(stripe.charged(card)).isEqualTo(charged);
        assertThat(cash()).isEqualTo(stripe.kept(card)).isEqualTo(5800);
        assertThat(mails(org, "Our billing was restored")).hasSize(1);
    }

    @Test
    void aLostUpgradeIsNotPaidTwiceAndOtherwiseGoesBack() throws SQLException {
        backUp();
        upgrade(200);
        restore();
        upgrade(409);
        releaseBilling();
        upgrade(200);
        assertThat(stripe.charged(card)).containsExactly(2900L);

        restore();
        releaseBilling();
        pass(Duration.ofDays(8));
        assertThat(stripe.kept(card)).isZero();
    }

    @Test
    void aChargeThatWasUnderWayAtTheBackupIsBookedOnce() throws SQLException {
        String invoice = issue(org, 2900);
        stripe.faults(_ -> Fault.RATE_LIMITED);
        worker.round();
        backUp();
        stripe.reset();
        pass(Duration.ofMinutes(5));
        restore();
        stripe.forgetKeys();

        releaseBilling();
        pass(Duration.ofHours(2));
        pass(Duration.ofHours(2));

        assertThat(status(org, invoice)).isEqualTo("paid");
        assertThat(stripe.charged(card)).containsExactly(2900L);
        assertThat(cash()).isEqualTo(2900);
    }

    @Test
    void theReleaseWaitsForStripeAndNamesChargesOfLostOrganisations() throws SQLException {
        backUp();
        Org later = payingOrg();
        addCard(later);
        issue(later, 1234);
        worker.round();
        restore();

        stripe.faults(_ -> Fault.RATE_LIMITED);
        api().post("/staff/billing-hold/actions/release", "").expect(200);
        release.round();
        assertThat(hold().get("state").asText()).isEqualTo("releasing");
        assertThat(hold().get("problem").asText()).contains("429");

        stripe.reset();
        release.round();
        assertThat(hold().get("state").asText()).isEqualTo("running");
        assertThat(api().get("/staff/reconciliation").expect(200).toString()).contains("12.34 USD was charged");
    }

    @Test
    void staffRecordTransfersWhileItIsHeldAndDunningWaitsAWeekAfterTheRelease() throws SQLException {
        org = payingOrg();
        String first = issue(org, 1000);
        String second = issue(org, 2000);
        backUp();
        restore();
        clock.advance(Duration.ofDays(40));

        markPaid(org, first, null).expect(200);
        staff(org, "/invoices/" + second + "/actions/void", NOTE).expect(409);
        releaseBilling();
        pass(Duration.ofDays(6));
        assertThat(standing(org)).isEqualTo("active none null");
        pass(Duration.ofDays(2));
        assertThat(standing(org)).startsWith("past_due");
    }

    @Test
    void aDumpAndAPointInTimeAreNoticedButNotAFailoverOrALongStop() throws SQLException {
        assertThat(stateAfter("timeline = 'earlier', seen_at = pg_postmaster_start_time() + interval '1 second'"))
                .isEqualTo("running");
        assertThat(stateAfter("seen_at = now() - interval '30 days'")).isEqualTo("running");
        assertThat(stateAfter("timeline = 'earlier', seen_at = pg_postmaster_start_time() - interval '1 second'"))
                .isEqualTo("held");
        releaseBilling();

        String seen = transactions.worker(
                () -> sql.one("select identity || ' ' || timeline from billing_hold", row -> row.getString(1)));
        assertThat(seen)
                .as("the server's id, the table's id and the timeline can all be read")
                .matches("\\d+/\\d+\\S* 00000001");
        assertThat(stateAfter("identity = regexp_replace(identity, '/\\d+', '/1')"))
                .isEqualTo("held");
    }

    @Test
    void aSnapshotIsFoundBeforeACardIsChargedAgain() throws SQLException {
        String invoice = issue(org, 2900);
        backUp();
        worker.round();

        goBack();
        pass(Duration.ofMinutes(5));
        assertThat(hold().get("state").asText()).isEqualTo("held");
        releaseBilling();
        pass(Duration.ofHours(2));

        assertThat(status(org, invoice)).isEqualTo("paid");
        assertThat(stripe.charged(card)).containsExactly(2900L);
        assertThat(cash()).isEqualTo(2900);
    }

    @Test
    void anInvoiceThatIsIssuedAgainOnASnapshotGetsANewNumberAndTheEarlierCharge() throws SQLException {
        backUp();
        issue(org, 2900);
        worker.round();
        List<String> given = numbers();

        goBack();
        restartServer();
        String again = issue(org, 2900);
        worker.round();
        releaseBilling();
        pass(Duration.ofDays(8));

        assertThat(numbers()).singleElement().isNotIn(given);
        assertThat(status(org, again)).isEqualTo("paid");
        assertThat(stripe.charged(card)).containsExactly(2900L);
        assertThat(cash()).isEqualTo(stripe.kept(card)).isEqualTo(2900);
    }

    @Test
    void anUpgradeThatIsRepeatedOnASnapshotUsesTheEarlierCharge() throws SQLException {
        backUp();
        upgrade(200);

        goBack();
        upgrade(402);
        releaseBilling();
        upgrade(200);
        pass(Duration.ofHours(2));

        assertThat(stripe.charged(card)).containsExactly(2900L);
    }

    @Test
    void aSnapshotFromBeforeTheFirstCardIsFoundWithoutACharge() throws SQLException {
        org = payingOrg();
        String invoice = issue(org, 2900);
        backUp();
        addCard(org);
        worker.round();

        goBack();
        restartServer();
        release.round();
        assertThat(hold().get("state").asText()).isEqualTo("held");
        releaseBilling();

        assertThat(status(org, invoice)).isEqualTo("paid");
    }

    @Test
    void aRestartThatLostNothingHoldsNothingAndKeepsCounting() throws SQLException {
        issue(org, 1000);
        worker.round();

        restartServer();
        issue(org, 2000);
        worker.round();
        release.round();
        issue(org, 3000);

        assertThat(hold().get("state").asText()).isEqualTo("running");
        assertThat(stripe.charged(card)).containsExactly(1000L, 2000L);
        List<String> numbers = numbers();
        long first = Long.parseLong(numbers.getLast().substring("INV-".length()));
        assertThat(numbers.get(1)).matches("INV-\\d{12}-%06d".formatted(first + 1));
        assertThat(numbers.getFirst()).isEqualTo(numbers.get(1).replaceAll("\\d+$", "%06d".formatted(first + 2)));
    }

    @Test
    void aCardThatWasReplacedSinceTheBackupIsFollowedToItsSuccessor() throws SQLException {
        backUp();
        String successor = addCardInPlaceOfTheOld();

        restore();
        releaseBilling();
        String invoice = issue(org, 2900);
        worker.round();
        pass(Duration.ofMinutes(5));

        assertThat(status(org, invoice)).isEqualTo("paid");
        assertThat(stripe.charged(successor)).containsExactly(2900L);
    }

    @Test
    void aCardThatWasRemovedSinceTheBackupLeavesTheBankTransfer() throws SQLException {
        backUp();
        api().delete(org.path("/payment-method"));
        worker.round();

        restore();
        releaseBilling();
        issue(org, 2900);
        worker.round();

        assertThat(paymentMethod(org).get("method").asText()).isEqualTo("bank_transfer");
    }

    private String addCardInPlaceOfTheOld() {
        String successor = addCard(org);
        worker.round();
        assertThat(stripe.attached(card)).isFalse();
        return successor;
    }

    /** The tests share one server, so this changes what billing remembers of its start. */
    private static void restartServer() throws SQLException {
        asSuperuser("update billing_hold set started_at = started_at - interval '1 second'");
    }

    private String stateAfter(String change) throws SQLException {
        asSuperuser("update billing_hold set " + change);
        release.round();
        return hold().get("state").asText();
    }

    private void backUp() throws SQLException {
        asSuperuser("create schema copy");
        asSuperuser(EACH_TABLE.replace("%s", "create table copy.%1$I as select %2$s from billing.%1$I"));
    }

    /** Nothing in the database shows this. */
    private void goBack() throws SQLException {
        asSuperuser(
                EACH_TABLE.replace(
                        "%s",
                        "delete from billing.%1$I; insert into billing.%1$I (%2$s) overriding system value select * from copy.%1$I"));
    }

    /** The tables keep their ids here, so this sets the comment as penstock-admin does. */
    private void restore() throws SQLException {
        goBack();
        asSuperuser("comment on table invoice_counter is '" + Ids.next("restore") + "'");
        assertThat(hold().get("state").asText()).isEqualTo("held");
    }

    private void releaseBilling() {
        api().post("/staff/billing-hold/actions/release", "").expect(200);
        inFourProcesses(release::round);
        assertThat(hold().get("state").asText()).as(hold().toString()).isEqualTo("running");
    }

    private static void asSuperuser(String statements) throws SQLException {
        try (Connection connection = Database.connect("postgres");
                Statement statement = connection.createStatement()) {
            statement.execute(statements);
        }
    }

    private JsonNode hold() {
        return api().get("/staff/billing-hold").expect(200);
    }

    private void upgrade(int status) {
        api().put(org.path("/subscription"), "{\"plan\":\"developer\"}").expect(status);
    }

    private JsonNode invoices() {
        return api().get(org.path("/invoices")).expect(200).get("data");
    }

    /** Newest first. */
    private List<String> numbers() {
        return invoices().findValuesAsText("number");
    }

    private long cash() {
        return transactions.tenant(org.id(), () -> ledger.balance(org.id(), LedgerAccount.CASH));
    }
}
