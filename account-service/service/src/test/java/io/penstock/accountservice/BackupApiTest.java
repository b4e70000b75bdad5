package io.penstock.accountservice;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.penstock.accountservice.TestingControlPlane.Answer;
import io.penstock.accountservice.operator.OperatorKeys;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.UserClaims;
import io.penstock.support.sql.Transaction;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.io.InputStream;
import java.net.URL;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@QuarkusTest
@QuarkusTestResource(TestingEnvironment.class)
class BackupApiTest extends AccountTestBase {
    @Inject
    OperatorKeys operatorKeys;

    @TestHTTPResource("/q/metrics")
    URL metrics;

    private Answer result(boolean failed, long bytes, long seconds) {
        return operator.post("/admin/backup/results", Map.of("failed", failed, "bytes", bytes, "seconds", seconds));
    }

    private Answer credential(TestingControlPlane caller, String path, long seconds, String purpose) {
        return caller.post(path, Map.of("ttl_seconds", seconds, "purpose", purpose));
    }

    @Test
    void aFailedBackupLeavesTheFiguresOfTheLastGoodOne() {
        ok(result(false, 700, 9));
        ok(result(true, 0, 1));

        assertThat(Stream.of(result(false, -1, 0), result(false, 0, -1)).map(Answer::status))
                .containsOnly(422);
        assertThat(audited("backup.completed")).contains("700");
        assertThat(Transaction.call(
                        () -> sql.exists("select from account_service.backup_state where succeeded_at < attempted_at")))
                .isTrue();
        await().pollDelay(Duration.ZERO).atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            try (InputStream page = metrics.openStream()) {
                assertThat(new String(page.readAllBytes(), UTF_8))
                        .contains(
                                "penstock_backup_last_attempt_failed 1.0",
                                "penstock_backup_last_success_bytes 700.0",
                                "penstock_backup_last_success_duration_seconds 9.0");
            }
        });
    }

    @Test
    void aPartialBackupIsAFailedAttemptThatRenewsTheLastSuccess() {
        ok(result(true, 650, 8));

        assertThat(
                        Transaction.call(
                                () -> sql.exists(
                                        "select from account_service.backup_state where failed and succeeded_at = attempted_at and bytes = 650")))
                .isTrue();
    }

    @Test
    void onlyTheOperatorGetsAUserOfTheMeteringAccountAndForAnHour() throws InvalidTokenException {
        assertThat(api.post("/admin/backup/usage-credential", Map.of()).status())
                .isEqualTo(401);

        Answer answer = ok(operator.post("/admin/backup/usage-credential", Map.of()));

        UserClaims user = JwtDecoder.decodeUser(answer.text("jwt"));
        assertThat(user.issuer()).isEqualTo(Transaction.call(operatorKeys::operator).meteringAccountPublicKey);
        assertThat(user.registered().expiresAt() - user.registered().issuedAt()).isEqualTo(3600);
        assertThat(audited("usage_credential.issued")).contains(user.subject());
    }

    @Test
    void theControlPlanesUserLastsUpToTenMinutesAndTheOperatorsADay() {
        createAccount();
        String own = account + "/management-credential";
        String admin = "/admin" + account + "/credential";

        ok(credential(api, own, 600, "x".repeat(256)));
        ok(credential(operator, admin, 86_400, "backup"));

        assertThat(Stream.of(
                                credential(api, own, 601, "x"),
                                credential(api, own, 0, "x"),
                                credential(api, own, 1, " "),
                                credential(api, own, 1, "x".repeat(257)),
                                credential(operator, admin, 86_401, "backup"))
                        .map(Answer::status))
                .containsOnly(422);
    }

    @Test
    void duringARestoreOnlyTheOperatorGetsInAndItsEndSignsTheLimitsAgain() {
        Transaction.run(() -> sql.update("update account_service.backup_state set restoring = true"));
        try {
            createAccount();
            Answer overview = operator.get("/admin/backup");

            assertThat(overview.text("restoring")).isEqualTo("true");
            assertThat(overview.text("operator")).isEqualTo(api.get("/operator").text("operator_public_key"));
            assertThat(overview.body().at("/regions/0/urls/0").asText()).isEqualTo(TestingEnvironment.nodeUrl());
            assertThat(credential(api, account + "/management-credential", 1, "x")
                            .text("code"))
                    .isEqualTo("restoring");
            ok(credential(operator, "/admin" + account + "/credential", 1, "x"));
            assertThat(claims().limits().connections()).isEqualTo(-1);
            assertThat(claims().tags()).isEmpty();
        } finally {
            ok(operator.post("/admin/backup/actions/end-restore", Map.of()));
        }
        assertThat(claims().limits().connections()).isEqualTo(100);
        assertThat(claims().tags()).containsExactly("plan:free");
    }
}
