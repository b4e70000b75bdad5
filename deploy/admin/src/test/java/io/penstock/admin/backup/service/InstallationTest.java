package io.penstock.admin.backup.service;

import static io.penstock.admin.TestingHttpService.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.penstock.admin.TestingHttpService;
import io.penstock.admin.accountservice.AccountServiceException;
import io.penstock.admin.backup.archive.Backup;
import io.penstock.admin.backup.archive.BackupKey;
import io.penstock.admin.backup.archive.Catalog;
import io.penstock.admin.backup.archive.FileSet;
import io.penstock.admin.backup.store.FolderStore;
import io.penstock.admin.support.Settings;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstallationTest {
    private static final String KEY = "MDEyMzQ1Njc4OWFiY2RlZmdoaWprbG1ub3BxcnN0dXY=";
    private static final String EXPORT = "POST /admin/keys/actions/export";

    @AutoClose
    private final TestingHttpService service = new TestingHttpService("/internal/v1");

    private final Installation installation = new Installation(
            Settings.of(Map.of(), Map.of("account-service.url", service.url(), "operator-secret", KEY)));

    @Test
    void listsTheAccountsOfEveryPageThatTheNodesShouldKnow() throws IOException {
        String jwt;
        String without;
        try (NKeyPair operator = NKeyPair.generate(KeyType.OPERATOR, new SecureRandom());
                NKeyPair account = NKeyPair.generate(KeyType.ACCOUNT, new SecureRandom())) {
            var claims = AccountClaims.builder(account.publicKey(), "a");
            without = JwtEncoder.encode(claims.limits(AccountLimits.UNLIMITED).build(), operator, 1);
            JetStreamClaimLimits storage = new JetStreamClaimLimits(-1, -1, -1, -1, 0, 0, 0, false);
            jwt = JwtEncoder.encode(
                    claims.limits(AccountLimits.UNLIMITED.withJetStream(storage))
                            .build(),
                    operator,
                    1);
        }
        service.answer("GET /admin/accounts", """
                {'next_after':'c','data':[{'account_id':'a','state':'active','sync_state':'synced','jwt':'%s'},
                 {'account_id':'b','state':'deleting','jwt':'%1$s'},{'account_id':'c','state':'active','jwt':null}]}
                """.formatted(jwt));
        service.answer(
                "GET /admin/accounts?after=c",
                "{'data':[{'account_id':'d','state':'suspended','sync_state':'syncing','jwt':'%s'}]}"
                        .formatted(without));

        assertThat(installation.accounts())
                .extracting(Installation.Account::id, Installation.Account::hasJetStream, Installation.Account::synced)
                .containsExactly(tuple("a", true, true), tuple("d", false, false));
    }

    @Test
    void tellsADeletedAccountFromAnotherRefusal() throws IOException {
        String route = "POST /admin/accounts/a/credential";
        service.answer(route, "{'jwt':'j','seed':'s'}");
        service.answer(route, 409, json("{'code':'account_deleted'}"));
        service.answer(route, 409, json("{'code':'other'}"));

        assertThat(installation.credential("a", "why")).isEqualTo(new Installation.Credential("j", "s"));
        assertThat(service.bodies(route)).containsExactly(json("{'ttl_seconds':86400,'purpose':'why'}"));
        assertThatThrownBy(() -> installation.credential("a", "why")).isInstanceOf(AccountGoneException.class);
        assertThatThrownBy(() -> installation.credential("a", "why")).isInstanceOf(AccountServiceException.class);
    }

    @Test
    void reportsHowABackupEnded() throws IOException {
        installation.record(new Installation.Result(/* failed= */ true, 2, 3));

        assertThat(service.bodies("POST /admin/backup/results"))
                .containsExactly(json("{'failed':true,'bytes':2,'seconds':3}"));
    }

    @Test
    void savesEveryPageOfAKeyFolderAndNothingOfADatabase(@TempDir Path folder) throws IOException {
        Backup backup = new Catalog(
                        new FolderStore(folder.resolve("backups")), List.of(new BackupKey("key", KEY)), _ -> {})
                .begin(Instant.EPOCH, "OPERATOR");
        service.answer(EXPORT, "{'store':'folder','files':[{'path':'a/dek','content':'b25l'}],'next_after':'a/dek'}");
        service.answer(EXPORT, "{'store':'folder','files':[{'path':'b','content':'dHdv'}],'next_after':null}");
        service.answer(EXPORT, "{'store':'database'}");

        new FileSet(backup, KeyFolder.save(installation, backup)).extract(folder.resolve("keys"));

        assertThat(folder.resolve("keys/a/dek")).hasContent("one");
        assertThat(folder.resolve("keys/b")).hasContent("two");
        assertThat(service.bodies(EXPORT)).containsExactly(json("{}"), json("{'after':'a/dek'}"));
        assertThat(KeyFolder.save(installation, backup)).isNull();
    }
}
