package io.penstock.accountservice;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.accountservice.TestingControlPlane.Answer;
import io.penstock.accountservice.account.ClaimsBuilder;
import io.penstock.accountservice.account.RevocationJournal;
import io.penstock.accountservice.store.Accounts;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.CredentialsFile;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.Permissions;
import io.penstock.claims.SigningKey;
import io.penstock.claims.UserClaims;
import io.penstock.support.sql.Sql;
import io.penstock.support.sql.Transaction;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who gets a connector's secrets and credentials, and what those allow. */
@QuarkusTest
@QuarkusTestResource(TestingEnvironment.class)
class ConnectorGrantsTest {
    private final TestingControlPlane api = new TestingControlPlane(TestingEnvironment.statementSecret());
    private final String id = "acc_" + UUID.randomUUID();
    private final String account = "/accounts/" + id;
    private final TestingControlPlane workers =
            new TestingControlPlane("connectors", TestingEnvironment.connectorsSecret());
    private final String connector = "con_" + UUID.randomUUID();
    private final String path = account + "/connectors/" + connector;

    @Inject
    Accounts accounts;

    @Inject
    ClaimsBuilder builder;

    @Inject
    Sql sql;

    @Inject
    RevocationJournal journal;

    @BeforeEach
    void createAccount() {
        ok(api.put(account, Wishes.account(1, "acme", "active")));
    }

    /** Other tests expect the journal to have every row, and it gets a connector's only at a start. */
    @AfterEach
    void completeTheJournal() {
        var _ = journal.reconcile();
    }

    @Test
    void anOutboundConnectorMayOnlyReadItsOwnConsumerForADay() throws InvalidTokenException {
        lease("w1", 1, "webhook_out");
        Answer grant = grant("w1", 1);
        UserClaims user = user(grant);

        String consumer = "S.connector-" + connector;
        assertRights(
                user,
                "$JS.API.STREAM.INFO.S",
                "$JS.API.CONSUMER.INFO." + consumer,
                "$JS.API.CONSUMER.STATUS." + consumer,
                "$JS.API.CONSUMER.MSG.NEXT." + consumer,
                "$JS.ACK." + consumer + ".>");
        Instant end = Instant.ofEpochSecond(user.registered().issuedAt()).plus(Duration.ofDays(1));
        assertThat(user.registered().expiresAt()).isEqualTo(end.getEpochSecond());
        assertThat(Instant.parse(grant.text("expires_at"))).isEqualTo(end);
        assertThat(user.issuerAccount()).isEqualTo(claims().subject());
        assertThat(claims().signingKeys()).contains(new SigningKey(user.issuer(), null));
    }

    @Test
    void anInboundConnectorWritesItsOwnSubjectsAndOnlyKafkasReadsTheStream() throws InvalidTokenException {
        lease("w1", 1, "rabbitmq_in");
        assertRights(user(grant("w1", 1)), "$JS.API.STREAM.INFO.S", "in.>", "dead");

        lease("w1", 2, "kafka_in");
        assertRights(user(grant("w1", 2)), "$JS.API.STREAM.INFO.S", "in.>", "dead", "$JS.API.STREAM.MSG.GET.S");
        assertThat(claims().revocations()).isEmpty();
    }

    @Test
    void aTakeoverRevokesThePreviousWorkerAndAStaleLeaseDoesNotUndoIt() throws InvalidTokenException {
        lease("w1", 1, "kafka_out");
        UserClaims first = user(grant("w1", 1));
        lease("w2", 2, "kafka_out");
        lease("w1", 2, "kafka_out");
        lease("w1", 1, "kafka_out");
        UserClaims second = user(grant("w2", 2));

        assertThat(second.subject()).isEqualTo(first.subject());
        assertThat(claims().revocations().get(first.subject()))
                .isGreaterThanOrEqualTo(first.registered().issuedAt())
                .isLessThan(second.registered().issuedAt());
        assertThat(List.of(grant("w1", 2), grant("w2", 1), grant("w2", 3)))
                .extracting(answer -> answer.text("code"))
                .containsOnly("lease_lost");
    }

    @Test
    void aSuspensionStopsAnAccountsConnectors() throws InvalidTokenException {
        lease("w1", 1, "kafka_out");
        UserClaims user = user(grant("w1", 1));
        ok(api.put(account, Wishes.account(2, "acme", "suspended")));

        assertThat(claims().maySignUsers(user.issuer())).isFalse();
        assertThat(grant("w1", 1).text("code")).isEqualTo("account_suspended");
    }

    @Test
    void aPasswordOpensOnlyForAWorkerAndItsOwnConnectorNameAndDestination() {
        Map<String, Object> plain =
                Map.of("destination", "here", "secrets", Map.of("password", "pw", "signing_secret", "whsec"));
        Answer sealed = ok(api.post(path + "/actions/seal", plain));
        String ofAnother = ok(api.post(path + "2/actions/seal", plain)).text("password");

        lease("w1", 1, "kafka_out", false, Map.of("password", sealed.text("password")));
        assertThat(grant("w1", 1).body().at("/secrets/password").asText()).isEqualTo("pw");
        assertThat(grant(api, "w1", 1, false, "here").status()).isEqualTo(401);
        assertThat(grant(workers, "w1", 1, false, "there").text("code")).isEqualTo("secret_mismatch");
        lease("w1", 2, "kafka_out", false, Map.of("password", ofAnother));
        assertThat(grant("w1", 2).text("code")).isEqualTo("secret_mismatch");
        lease("w1", 3, "webhook_out", false, Map.of("authorization", sealed.text("password")));
        assertThat(grant("w1", 3).text("code")).isEqualTo("secret_mismatch");

        // A signing secret is never sent, so it outlasts a change of destination.
        lease("w1", 4, "webhook_out", false, Map.of("signing_secret", sealed.text("signing_secret")));
        Answer moved = grant(workers, "w1", 4, false, "there");
        assertThat(moved.body().at("/secrets/signing_secret").asText()).isEqualTo("whsec");
    }

    @Test
    void aConnectionTestGetsNoCredentialsAndItsLeaseEnds() {
        lease("w1", 1, "kafka_out", true, Map.of());
        dateLease(Duration.ofHours(1));
        assertThat(ok(grant(workers, "w1", 1, true, "here")).text("credentials"))
                .isNull();
        assertThat(grant("w1", 1).text("code")).isEqualTo("lease_lost");

        dateLease(Duration.ofSeconds(-61));
        assertThat(grant(workers, "w1", 1, true, "here").text("code")).isEqualTo("lease_lost");
    }

    private void dateLease(Duration fromNow) {
        Instant usedAt = Instant.now().plus(fromNow);
        Transaction.run(() ->
                sql.update("update account_service.connector_lease set used_at = ? where account_id = ?", usedAt, id));
    }

    private void assertRights(UserClaims user, String... publish) {
        Permissions rights = user.limits().permissions();
        assertThat(rights.publish().allow()).containsExactlyInAnyOrder(publish);
        assertThat(rights.subscribe().allow()).containsExactly("_INBOX._connector." + connector + ".>");
        assertThat(rights.responses()).isNull();
        assertThat(user.limits().bearerToken()).isFalse();
    }

    private void lease(String worker, long epoch, String type) {
        lease(worker, epoch, type, false, Map.of());
    }

    private void lease(String worker, long epoch, String type, boolean test, Map<String, String> secrets) {
        var definition = Map.of("type", type, "stream", "S", "subject_prefix", "in", "dead_letter_subject", "dead");
        ok(api.put(
                path + "/lease",
                Map.of("worker", worker, "epoch", epoch, "test", test, "secrets", secrets, "definition", definition)));
    }

    private Answer grant(String worker, long epoch) {
        return grant(workers, worker, epoch, false, "here");
    }

    private Answer grant(TestingControlPlane caller, String worker, long epoch, boolean test, String destination) {
        return caller.post(
                "/connector-grants/" + connector,
                Map.of("worker", worker, "epoch", epoch, "test", test, "destination", destination));
    }

    private static UserClaims user(Answer grant) throws InvalidTokenException {
        byte[] file = ok(grant).text("credentials").getBytes(StandardCharsets.US_ASCII);
        return JwtDecoder.decodeUser(CredentialsFile.parse(file).jwt());
    }

    private AccountClaims claims() {
        return Transaction.call(() -> builder.build(accounts.findById(id)));
    }

    private static Answer ok(Answer answer) {
        assertThat(answer.status()).as("%s", answer.text("detail")).isBetween(200, 204);
        return answer;
    }
}
