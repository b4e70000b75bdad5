package io.penstock.accountservice;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.accountservice.TestingControlPlane.Answer;
import io.penstock.accountservice.account.Housekeeping;
import io.penstock.accountservice.account.RevocationService;
import io.penstock.accountservice.store.AccountEntity;
import io.penstock.accountservice.store.Accounts;
import io.penstock.support.sql.Transaction;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
@QuarkusTestResource(TestingEnvironment.class)
class LedgerTest extends AccountTestBase {
    @Inject
    Housekeeping housekeeping;

    @Inject
    RevocationService revocations;

    @Inject
    Accounts accounts;

    @BeforeEach
    void create() {
        createAccount();
    }

    private String state(Answer issued) {
        return api.get("/issuances/" + issued.text("issuance_id")).text("state");
    }

    private Answer rotate(long seconds) {
        return api.post(groups + "apps/actions/rotate", Map.of("keep_previous_seconds", seconds));
    }

    @Test
    void anEntrySaysWhoGotWhatFromWhom() {
        Answer issued = issueToService();

        Answer entry = api.get("/issuances/" + issued.text("issuance_id"));

        assertThat(Stream.of("account_id", "group_id", "key_version", "user_id", "name", "issued_by", "channel")
                        .map(entry::text))
                .containsExactly(id, "apps", "1", "user_auth", "auth", "user_1", "console");
        assertThat(List.of("user_public_key", "jti", "issued_at", "expires_at"))
                .allSatisfy(field -> assertThat(entry.text(field)).isNotNull().isEqualTo(issued.text(field)));
        assertThat(entry.body().get("tags")).hasToString("[\"team:red\"]");
    }

    @Test
    void pagesHoldAHundredEntriesNewestFirstAndLoseNoneOfOneInstant() {
        copy(issueToService(), 99);
        assertThat(api.get(account + "/issuances").text("next_cursor")).isNull();
        String newest = ok(issue("apps", "other")).text("issuance_id");

        Answer first = api.get(account + "/issuances");
        Answer second = api.get(account + "/issuances?cursor=" + first.text("next_cursor"));

        assertThat(first.body().findValuesAsText("issuance_id"))
                .hasSize(100)
                .startsWith(newest)
                .doesNotContainAnyElementsOf(second.body().findValuesAsText("issuance_id"));
        assertThat(second.body().get("data")).hasSize(1);
        assertThat(api.get(account + "/issuances?user_id=user_other").body().findValuesAsText("issuance_id"))
                .containsExactly(newest);
        assertThat(api.get(account + "_none/issuances").status()).isEqualTo(404);
    }

    @Test
    void aTokenIsExpiringInItsLastTenthAndSupersededByTheNextOfItsKey() {
        Answer issued = issueToService();

        update("issuance set issued_at = issued_at - 27000");
        assertThat(state(issued)).isEqualTo("active");
        update("issuance set issued_at = issued_at - 5500");
        assertThat(state(issued)).isEqualTo("expiring");

        Answer next = ok(api.post(
                groups + "apps/issue",
                Wishes.issue(UUID.randomUUID().toString(), "auth", issued.text("user_public_key"))));
        assertThat(List.of(state(issued), state(next))).containsExactly("superseded", "active");
        ok(revoke("*"));
        assertThat(state(next)).isEqualTo("revoked");
    }

    @Test
    void aRotationWithoutOverlapEndsEveryEarlierKeyAndHousekeepingEndsAnOverlap() {
        Answer first = issueToService();
        assertThat(rotate(366 * 86_400 + 1).status()).isEqualTo(422);
        ok(rotate(366 * 86_400));
        Answer second = issueToService();
        assertThat(state(first)).isEqualTo("active");

        ok(rotate(0));
        assertThat(List.of(state(first), state(second))).containsOnly("sk_removed");

        Answer third = issueToService();
        String retiring = api.get(groups + "apps").text("public_key");
        ok(rotate(3600));
        Transaction.run(() -> sql.update(
                "update account_service.signing_key_version set retire_at = created_at where public_key = ?",
                retiring));
        List<String> _ = housekeeping.run();
        assertThat(state(third)).isEqualTo("sk_removed");
    }

    @Test
    void aRevocationIsDroppedAnHourAfterItsLastTokenAndAConnectorsAfterADayMore() {
        long now = Instant.now().getEpochSecond();
        String user = issueToService().text("user_public_key");
        String recent = userKey();
        ok(revoke(user));
        Transaction.run(() -> {
            AccountEntity locked = accounts.lock(id).orElseThrow();
            revocations.revokeConnectorUser(locked, recent, now - 86_400 - 3000);
            revocations.revokeConnectorUser(locked, userKey(), now - 86_400 - 3601);
        });

        update("issuance set expires_at = " + (now - 3000));
        boolean _ = revocations.prune(id);
        assertThat(claims().revocations()).containsOnlyKeys(user, recent);
        assertThat(api.get(account).body().get("revocations").findValuesAsText("user_public_key"))
                .containsExactly(user);

        update("issuance set expires_at = " + (now - 3601));
        boolean _ = revocations.prune(id);
        assertThat(claims().revocations()).containsOnlyKeys(recent);
    }

    @Test
    void anAccountHasFourPasswordsForEachConnection() {
        Map<String, Object> wish = Wishes.account(2, "acme", "active");
        wish.put("limits", Map.of("connections", 251));
        ok(api.put(account, wish));
        issueToService();
        ok(password("first", null));
        Transaction.run(() -> sql.update("""
                insert into account_service.device_record (record_key, issuance_id, account_id, user_id, password_hash, tags, expires_at)
                select left(md5(account_id), 8) || n, issuance_id, account_id, 'filler', '', '', expires_at
                from account_service.device_record, generate_series(2, 1003) n where account_id = ?
                """, id));
        try {
            assertThat(password("own_key", userKey()).text("detail")).contains("takes no public_key");
            ok(password("last", null));
            assertThat(password("beyond", null).text("detail")).contains("limit of 1004 passwords");

            ok(api.put(account, Map.of("generation", 3, "name", "unlimited")));
            ok(password("beyond", null));
        } finally {
            Transaction.run(() -> sql.update("delete from account_service.device_record where account_id = ?", id));
        }
    }

    private Answer password(String user, String publicKey) {
        Map<String, Object> wish = Wishes.issue(UUID.randomUUID().toString(), user, publicKey);
        wish.put("password", true);
        return api.post(groups + "apps/issue", wish);
    }
}
