package io.penstock.accountservice;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.accountservice.TestingControlPlane.Answer;
import io.penstock.accountservice.account.ManagementGroup;
import io.penstock.accountservice.store.StoredTokens;
import io.penstock.accountservice.sync.SyncQueue;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.NKeys;
import io.penstock.support.sql.Sql;
import io.penstock.support.sql.Transaction;
import jakarta.inject.Inject;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/** Base of tests that work on an account of their own through the internal API. */
abstract class AccountTestBase {
    static final SecureRandom RANDOM = new SecureRandom();

    final TestingControlPlane api = new TestingControlPlane(TestingEnvironment.statementSecret());
    final TestingControlPlane operator = new TestingControlPlane("operator", TestingEnvironment.operatorSecret());
    final String id = "acc_" + UUID.randomUUID();
    final String account = "/accounts/" + id;
    final String groups = account + "/signing-key-groups/";
    final String callout = account + "/auth-callout";
    final NKeyPair key = NKeyPair.generate(KeyType.ACCOUNT, RANDOM);
    String accountKey;

    @Inject
    Sql sql;

    @Inject
    SyncQueue queue;

    void createAccount() {
        accountKey = ok(api.put(account, Wishes.account(1, "acme", "active"))).text("public_key");
    }

    /** The signed claims after one more push, whether or not a node takes them. */
    AccountClaims claims() {
        boolean _ = queue.request(id).handle((_, _) -> true).join();
        return StoredTokens.account(api.get(account).text("jwt"), id);
    }

    /** Adds ledger entries like this one, each for another user key. */
    void copy(Answer issued, int count) {
        List<String> keys =
                Stream.generate(AccountTestBase::userKey).limit(count).toList();
        Transaction.run(() -> sql.update("""
                insert into account_service.issuance
                select (jsonb_populate_record(i, jsonb_build_object('issuance_id', k, 'user_public_key', k))).*
                from account_service.issuance i, unnest(?2) k where issuance_id = ?1
                """, issued.text("issuance_id"), keys));
    }

    long revision() {
        return api.get(account).body().get("revision").asLong();
    }

    /** The details of this action's latest audit event. */
    String audited(String action) {
        return Transaction.call(() -> sql.one(
                "select details from account_service.audit_event where action = ? order by seq desc limit 1",
                Sql.TEXT,
                action));
    }

    /** Asks for the management role, which no tenant's group may get. */
    Answer register(String group, String publicKey, boolean unscoped) {
        Map<String, Object> wish = new HashMap<>(Wishes.group(ManagementGroup.ID, List.of("a"), List.of("a")));
        wish.put("public_key", publicKey);
        wish.put("unscoped", unscoped);
        return api.put(groups + group, wish);
    }

    Answer putCallout(List<String> targets) {
        return api.put(callout, Map.of("service_user_id", "user_auth", "target_account_ids", targets));
    }

    Answer issueToService() {
        ok(api.put(groups + "apps", Wishes.group("apps", List.of(">"), List.of(">"))));
        return ok(issue("apps", "auth"));
    }

    Answer issue(String group, String name) {
        return api.post(
                groups + group + "/issue", Wishes.issue(UUID.randomUUID().toString(), name, null));
    }

    Answer revoke(String user) {
        return api.post(account + "/revocations", Map.of("user_public_key", user));
    }

    void update(String tableAndValues) {
        Transaction.run(() -> sql.update("update account_service." + tableAndValues + " where account_id = ?", id));
    }

    static String userKey() {
        byte[] raw = new byte[NKeys.RAW_LENGTH];
        RANDOM.nextBytes(raw);
        return NKeys.encodePublicKey(KeyType.USER, raw);
    }

    static Answer ok(Answer answer) {
        assertThat(answer.status()).as(answer.body().toString()).isBetween(200, 204);
        return answer;
    }
}
