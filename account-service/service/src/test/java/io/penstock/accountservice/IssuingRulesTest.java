package io.penstock.accountservice;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.accountservice.TestingControlPlane.Answer;
import io.penstock.accountservice.account.ClaimsBuilder;
import io.penstock.accountservice.account.GroupService;
import io.penstock.accountservice.account.RevocationService;
import io.penstock.accountservice.account.TestingHousekeeping;
import io.penstock.accountservice.store.Accounts;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.SigningKey;
import io.penstock.support.sql.Sql;
import io.penstock.support.sql.Transaction;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The lifetimes of credentials and keys, and the edges of what may be asked for. */
@QuarkusTest
@QuarkusTestResource(TestingEnvironment.class)
class IssuingRulesTest {
    private final TestingControlPlane api = new TestingControlPlane(TestingEnvironment.statementSecret());
    private final String id = "acc_" + UUID.randomUUID();
    private final String account = "/accounts/" + id;
    private final String group = account + "/signing-key-groups/g";

    @Inject
    Accounts accounts;

    @Inject
    ClaimsBuilder builder;

    @Inject
    Sql sql;

    @Inject
    GroupService groups;

    @Inject
    RevocationService revocations;

    @BeforeEach
    void createGroup() {
        ok(api.put(account, Wishes.account(1, "acme", "active")));
        ok(api.put(group, Wishes.group("g", List.of(), List.of())));
    }

    @Test
    void aCredentialLastsAsLongAsAskedUpTo365Days() throws InvalidTokenException {
        long year = Duration.ofDays(365).toSeconds();
        var token = JwtDecoder.decodeUser(ok(issue("ttl_seconds", year)).text("jwt"))
                .registered();

        assertThat(token.expiresAt() - token.issuedAt()).isEqualTo(year);
        refused("ttl_seconds", year + 1, null);
    }

    @Test
    void namesAndTagsAreTakenUpToTheirLimits() {
        Map.of("name", 256, "user_id", 64, "channel", 32).forEach((field, longest) -> {
            ok(issue(field, "x".repeat(longest)));
            refused(field, "x".repeat(longest + 1), " ", null);
        });
        List<String> tags =
                IntStream.range(100, 165).mapToObj(i -> "x".repeat(253) + i).toList();
        ok(issue("tags", tags.subList(0, 64)));
        refused("tags", tags, List.of("x".repeat(257)), List.of("a", "b,c"), List.of(" "));
        refused("issued_by", " ", null);

        ok(api.put(account, Wishes.account(2, "x".repeat(256), "active")));
        invalid(api.put(account, Wishes.account(3, "x".repeat(257), "active")), "name");
        ok(api.put(group, Wishes.group("x".repeat(128), List.of(), List.of())));
        invalid(api.put(group, Wishes.group("x".repeat(129), List.of(), List.of())), "role");
    }

    @Test
    void eachChangeOfAGroupReachesTheKeyOfEarlierCredentials() throws InvalidTokenException {
        String key = signingKey();
        Map<String, Object> wish = new HashMap<>(Wishes.group("g", List.of(), List.of()));

        wish.put("template", Map.of("payload_bytes", 512));
        assertThat(change(wish, key).template().payload()).isEqualTo(512);
        wish.put("role", "shop");
        assertThat(change(wish, key).role()).isEqualTo("shop");
        wish.put("description", "Writes orders");
        assertThat(change(wish, key).description()).isEqualTo("Writes orders");
    }

    @Test
    void aRotatedKeyStaysUntilItsOverlapEnds() throws InvalidTokenException {
        String previous = signingKey();
        invalid(rotate(-1), "keep_previous_seconds");
        ok(rotate(Duration.ofDays(3).toSeconds()));
        String current = signingKey();

        ageOverlap(previous, 71);
        assertThat(claims().maySignUsers(previous)).isTrue();
        long revision = revision();
        ageOverlap(previous, 2);
        assertThat(claims().signingKeys())
                .extracting(SigningKey::key)
                .contains(current)
                .doesNotContain(previous);
        assertThat(revision()).isGreaterThan(revision);
    }

    @Test
    void aRevocationStaysWhileAnyCredentialOfItsKeyIsUnexpired() {
        Answer first = ok(issue("name", "app"));
        String key = first.text("user_public_key");
        Answer second = ok(issue("public_key", key));
        ok(api.post(account + "/revocations", Map.of("user_public_key", key)));

        expire(second);
        assertThat(claims().revocations()).containsOnlyKeys(key);
        expire(first);
        assertThat(claims().revocations()).isEmpty();
        assertThat(api.get("/issuances/" + first.text("issuance_id")).text("state"))
                .isEqualTo("expired");
    }

    private void expire(Answer issued) {
        Transaction.run(() -> sql.update(
                "update account_service.issuance set expires_at = 1 where issuance_id = ?",
                issued.text("issuance_id")));
        boolean _ = revocations.prune(id);
    }

    private void ageOverlap(String key, int hours) {
        Transaction.run(() -> sql.update("""
                update account_service.signing_key_version set retire_at = retire_at - ? * interval '1 hour'
                where public_key = ?
                """, hours, key));
        TestingHousekeeping.removeRetiredKeys(groups, id);
    }

    private SigningKey.Scope change(Map<String, Object> wish, String key) {
        long before = revision();
        ok(api.put(group, wish));
        assertThat(revision()).isGreaterThan(before);
        return claims().signingKeys().stream()
                .filter(listed -> listed.key().equals(key))
                .findAny()
                .orElseThrow()
                .scope();
    }

    private long revision() {
        return Transaction.call(() -> accounts.findById(id).revision);
    }

    private Answer rotate(long seconds) {
        return api.post(group + "/actions/rotate", Map.of("keep_previous_seconds", seconds));
    }

    private String signingKey() throws InvalidTokenException {
        return JwtDecoder.decodeUser(ok(issue("name", "app")).text("jwt")).issuer();
    }

    private Answer issue(String field, Object value) {
        Map<String, Object> wish = Wishes.issue("iss_" + UUID.randomUUID(), "app", null);
        wish.put(field, value);
        return api.post(group + "/issue", wish);
    }

    private void refused(String field, Object... values) {
        for (Object value : values) {
            invalid(issue(field, value), field);
        }
    }

    private static void invalid(Answer answer, String field) {
        assertThat(answer.status()).as(field).isEqualTo(422);
        assertThat(answer.text("detail")).contains(field);
    }

    private AccountClaims claims() {
        return Transaction.call(() -> builder.build(accounts.findById(id)));
    }

    private static Answer ok(Answer answer) {
        assertThat(answer.status()).as("%s", answer.text("detail")).isBetween(200, 204);
        return answer;
    }
}
