package io.penstock.admin.keys;

import static io.penstock.admin.TestingHttpService.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.admin.TestingHttpService;
import io.penstock.admin.support.Commands;
import io.penstock.statement.StatementSecret;
import io.penstock.statement.StatementSigner;
import io.penstock.statement.StatementVerifier;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeysCommandTest {
    private static final String SECRET =
            Base64.getEncoder().encodeToString("0123456789abcdefghijklmnopqrstuv".getBytes(UTF_8));
    private static final String SIGNING = "POST /admin/keys/signing/actions/";
    private static final String REWRAP = "POST /admin/keys/actions/rewrap";

    @TempDir
    Path folder;

    @AutoClose
    private final TestingHttpService service = new TestingHttpService("/internal/v1");

    private final StringWriter said = new StringWriter();
    private String urls = service.url();

    private int run(String... arguments) throws IOException {
        Path settings = Files.writeString(
                folder.resolve("settings"), "account-service.url=" + urls + "\noperator-secret=" + SECRET);
        return Commands.of(new KeysCommand())
                .setOut(new PrintWriter(said))
                .setErr(new PrintWriter(said))
                .execute(Stream.concat(Stream.of(arguments), Stream.of("--config", settings.toString()))
                        .toArray(String[]::new));
    }

    @Test
    void showsTheKeysAndAnUnfinishedRotation() throws IOException {
        service.answer("GET /admin/keys", """
                {'store':'folder','replicas':[{'host':'h','wrapping_keys':['k1','k2']}],'data_keys':{'k1':3},
                 'signing_keys':{'active':'NOW','standby':['NEXT'],'previous':'OLD','accounts_left':4}}""");

        assertThat(run("status")).isZero();

        assertThat(said.toString())
                .contains("h has k1, k2", "k1 wraps 3", "NOW active", "NEXT standby", "OLD previous, 4 accounts left");
    }

    @Test
    void switchesSignsEverySliceAndThenRetiresTheOldKeyWithoutForceAtFirst() throws IOException {
        service.answer("GET /admin/keys/signing", "{'active':'OLD','previous':null}");
        service.answer(SIGNING + "switch", "{'active':'NEW','previous':'OLD'}");
        service.answer(SIGNING + "sign-accounts", "{'signed':2,'next_after':'b'}");
        service.answer(SIGNING + "sign-accounts", "{'signed':1}");

        assertThat(run("rotate-signing-key", "--force")).isZero();

        assertThat(service.bodies(SIGNING + "switch")).containsExactly(json("{'public_key':'OLD'}"));
        assertThat(service.bodies(SIGNING + "sign-accounts"))
                .containsExactly(json("{'after':''}"), json("{'after':'b'}"));
        assertThat(service.bodies(SIGNING + "retire")).containsExactly(json("{'public_key':'OLD','force':false}"));
        assertThat(service.calls().getLast().route()).endsWith("retire");
        assertThat(said.toString()).contains("from OLD to NEW", "pushed 3 accounts", "Retired OLD");
    }

    @Test
    void continuesARotationWithoutSwitchingAgainAndFailsWhenTheKeyStays() throws IOException {
        service.answer("GET /admin/keys/signing", "{'active':'NEW','previous':'OLD'}");
        service.answer(SIGNING + "retire", 500, json("{'detail':'broken'}"));

        assertThat(run("rotate-signing-key")).isOne();

        assertThat(service.bodies(SIGNING + "switch")).isEmpty();
        assertThat(service.bodies(SIGNING + "retire")).containsExactly(json("{'public_key':'OLD','force':false}"));
        assertThat(said.toString()).contains("answers 500: broken").doesNotContain("Retired");
    }

    @Test
    void releasesTheOldWrappingKeyOnlyWhenNoSliceHadAFailure() throws IOException {
        service.answer(REWRAP, "{'rewrapped':1,'failed':[{'owner':'acct','error':'damaged'}],'next_after':'b'}");
        service.answer(REWRAP, "{'rewrapped':2,'wrapping_key':'k2'}");

        assertThat(run("rotate-wrapping-key")).isOne();
        assertThat(said.toString())
                .contains("1 data keys cannot be wrapped with k2. Keep the old key", "acct: damaged")
                .doesNotContain("needs no other");

        assertThat(run("rotate-wrapping-key")).isZero();
        assertThat(said.toString()).contains("Wrapped 2 data keys again", "needs no other wrapping key");
    }

    @Test
    void signsTheRequestForASystemUserAndWritesItForTheOwnerOnly() throws Exception {
        service.answer("POST /admin/keys/system-user", "{'creds':'hush','warnings':['n2 is away']}");
        Path out = folder.resolve("sys.creds");

        assertThat(run("system-user", "--reason", "why", "--out", out.toString()))
                .isZero();

        assertThat(out).hasContent("hush");
        assertThat(Files.getPosixFilePermissions(out)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(said.toString()).contains("n2 is away").doesNotContain("hush");
        TestingHttpService.Call call = service.calls().getFirst();
        assertThat(json(call.body())).isEqualTo(json("{'purpose':'why','ttl_seconds':3600}"));
        Duration slack = Duration.ofMinutes(10);
        assertThat(new StatementVerifier("operator", StatementSecret.parse("secret", SECRET), slack, slack)
                        .verify(
                                call.headers().getFirst(StatementSigner.HEADER),
                                new StatementVerifier.Request(
                                        "POST",
                                        "/internal/v1/admin/keys/system-user",
                                        null,
                                        call.body().getBytes(UTF_8)),
                                Instant.now())
                        .toString())
                .contains("operator:" + System.getProperty("user.name"));
    }

    @Test
    void asksTheNextReplicaAfterAPassingFailureButNotAfterARefusal() throws IOException {
        try (TestingHttpService first = new TestingHttpService("/internal/v1")) {
            urls = first.url() + ", " + service.url();
            first.answer(REWRAP, 503, json("{}"));
            first.answer(REWRAP, 401, json("{'code':'statement_invalid','detail':'no'}"));
            service.answer(REWRAP, "{'next_after':'b'}");
            service.answer(REWRAP, "{'wrapping_key':'k'}");

            assertThat(run("rotate-wrapping-key")).isZero();
            assertThat(first.calls()).hasSize(1);
            assertThat(run("rotate-wrapping-key")).isOne();

            assertThat(service.calls()).hasSize(2);
            assertThat(said.toString()).contains("Nothing changed", "is operator-secret its");
        }
    }

    @Test
    void printsASecretOf32Bytes() {
        assertThat(Commands.of(new KeysCommand()).setOut(new PrintWriter(said)).execute("new-secret"))
                .isZero();

        assertThat(Base64.getDecoder().decode(said.toString().strip()))
                .hasSize(32)
                .isNotEqualTo(new byte[32]);
    }
}
