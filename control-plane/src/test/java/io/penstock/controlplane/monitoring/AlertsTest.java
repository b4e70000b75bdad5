package io.penstock.controlplane.monitoring;

import static io.penstock.controlplane.testing.SampleOf.consumer;
import static io.penstock.controlplane.testing.SampleOf.stream;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.activity.sample.ConsumerSample;
import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.monitoring.history.Sampled;
import io.penstock.controlplane.monitoring.history.Sampler;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.SampleOf;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingBroker;
import io.penstock.controlplane.testing.TestingReceiver;
import io.penstock.controlplane.testing.TestingResolver;
import io.penstock.egress.WebhookSignature;
import io.quarkus.mailer.Mail;
import io.quarkus.mailer.MockMailbox;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.enterprise.inject.spi.CDI;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Channels, rules and deliveries. Samples come with times in the future, so the real sampler's are ignored. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class AlertsTest extends ApiTest {
    private static final Duration PATIENT = Duration.ofSeconds(60);

    private final TestingReceiver receiver = new TestingReceiver(TestingReceiver.ALLOWED);
    private final Instant start =
            Instant.now().truncatedTo(java.time.temporal.ChronoUnit.MILLIS).plus(Duration.ofDays(1));
    private Tenant tenant;
    private ApiClient api;

    AlertsTest() throws IOException {}

    @BeforeEach
    void prepare() {
        tenant = Tenant.signedUp(base, "alerted");
        api = tenant.api();
    }

    @AfterEach
    void stop() {
        receiver.close();
    }

    @Test
    void aChannelTakesTheCharactersThatBillingTakes() {
        assertThat(channel("R and D", "Research <r&d@alerts.test>").text("email"))
                .isEqualTo("r&d@alerts.test");
    }

    @Test
    void oneNoticeOnFiringAndOneOnRecovery() throws SQLException {
        ApiClient.Answer hook = webhook(tenant, receiver.url());
        String mail = channel("mail", tenant.email()).text("id");
        lagRule("1m", hook.text("id"), mail);
        lag(0, 50);
        lag(30, 0);
        lag(60, 50);
        lag(119, 50);
        assertThat(alerts().findValuesAsText("state")).containsExactly("pending");
        Map.of("open", 1, "pending", 1, "firing", 0, "resolved", 0)
                .forEach((state, count) -> assertThat(api.get(tenant.accountPath() + "/alerts?filter[state]=" + state)
                                .body()
                                .path("data"))
                        .as(state)
                        .hasSize(count));

        // Several control planes check the account at once.
        IntStream.range(0, 4)
                .mapToObj(_ -> CompletableFuture.runAsync(() -> lag(120, 50), Thread::startVirtualThread))
                .toList()
                .forEach(CompletableFuture::join);
        sampled(180, SampleOf.unlisted(0));
        lag(100, 0);
        assertThat(alerts().findValuesAsText("state")).containsExactly("firing");
        String open = tenant.accountPath() + "/alerts?filter[state]=open";
        assertThat(api.get(open).body().path("data")).hasSize(1);
        lag(240, 0);
        lag(300, 0);
        assertThat(api.get(open).body().path("data")).isEmpty();

        assertThat(finished(hook.text("id"), 2).findValuesAsText("event"))
                .containsExactlyInAnyOrder("alert.resolved", "alert.firing");
        finished(mail, 2);
        assertThat(mailsTo(tenant.email()).stream()
                        .map(Mail::getSubject)
                        .filter(subject -> subject.contains("consumer C of S"))
                        .map(subject -> subject.split(":", -1)[0]))
                .containsExactly("Firing", "Recovered");
        String page = "/accounts/" + tenant.account() + "/streams/S/consumers/C";
        assertThat(mailsTo(tenant.email()).getLast().getText()).contains(page);
        assertThat(received(0).path("text").asText()).startsWith("Firing: ").contains(page);
        assertThat(receiver.requests()).hasSize(2).allSatisfy(request -> assertSigned(request, hook.text("secret")));
        assertThat(api.get(channels(tenant) + "/" + hook.text("id"))
                        .body()
                        .path("secret")
                        .isNull())
                .isTrue();
        byte[] key = key(hook.text("secret"));
        assertThat(PostgresResource.dump())
                .doesNotContain(
                        Base64.getEncoder().encodeToString(key), HexFormat.of().formatHex(key));
    }

    @Test
    void aFailedNoticeIsRepeatedUnderItsIdBeforeTheRecovery() throws SQLException {
        String hook = webhook(tenant, receiver.url()).text("id");
        lagRule("0s", hook);
        receiver.answerWith(503);
        lag(0, 50);
        Await.until(PATIENT, () -> deliveries(hook).at("/0/status").isInt() ? true : null);
        lag(60, 0);
        receiver.answerWith(200);
        PostgresResource.force(
                "update alert_delivery set due_at = now() where state = 'PENDING' and channel_id = '" + hook + "'");

        finished(hook, 2);
        List<TestingReceiver.Request> got = receiver.requests();
        assertThat(got.getLast().body()).contains("alert.resolved");
        assertThat(got.subList(0, got.size() - 1))
                .hasSizeGreaterThan(1)
                .extracting(request -> request.headers().getFirst("webhook-id"))
                .containsOnly(got.getFirst().headers().getFirst("webhook-id"));
    }

    @Test
    void aSilentReceiverHoldsUpNoOtherTenant() throws IOException {
        Tenant slow = Tenant.signedUp(base, "slow");
        String quick = webhook(tenant, receiver.url()).text("id");
        try (TestingReceiver silent = new TestingReceiver(TestingReceiver.ALLOWED)) {
            silent.neverAnswer();
            String stuck = channels(slow) + "/" + webhook(slow, silent.url()).text("id");
            IntStream.range(0, 12).forEach(_ -> slow.api().post(stuck + "/actions/test", null));
            Await.until(PATIENT, () -> silent.requests().isEmpty() ? null : true);
            api.post(channels(tenant) + "/" + quick + "/actions/test", null);
            assertThat(finished(quick, 1).findValuesAsText("state")).containsExactly("delivered");
            assertThat(slow.api().get(stuck + "/deliveries").body().findValuesAsText("state"))
                    .contains("pending");
            slow.api().delete(stuck);
        }
    }

    @Test
    void anAddressIsCheckedWhenItIsSavedAndWhenItIsUsed() throws IOException {
        try (TestingReceiver inside = new TestingReceiver("127.0.0.1")) {
            assertThat(webhook(tenant, inside.url()).text("invalid_parameters.0.field"))
                    .isEqualTo("url");
            bean(TestingResolver.class).set("moving.test", TestingReceiver.ALLOWED);
            String id = webhook(tenant, "http://moving.test:" + inside.port() + "/secret")
                    .text("id");
            String hook = channels(tenant) + "/" + id;
            assertThat(api.patch(hook, Map.of("url", inside.url())).status()).isEqualTo(422);
            assertThat(tenant.join(base, "viewer", null).get(hook).text("url"))
                    .isEqualTo("http://moving.test:" + inside.port());

            bean(TestingResolver.class).set("moving.test", "127.0.0.1");
            api.post(hook + "/actions/test", null);
            assertThat(finished(id, 1).at("/0/error").asText()).contains("not public");
            assertThat(inside.requests()).isEmpty();
        }
    }

    @Test
    void aStrangerGetsOnlyACodeUntilItIsEntered() {
        String address = UUID.randomUUID() + "@outside.test";
        String id = channel("pager", address).text("id");
        String path = channels(tenant) + "/" + id;
        lagRule("0s", id);
        lag(0, 50);
        lag(60, 0);
        assertThat(finished(id, 1).findValuesAsText("state")).containsExactly("dropped");
        assertThat(api.post(path + "/actions/test", null).status()).isEqualTo(409);
        assertThat(api.post(path + "/actions/confirm", Map.of("code", "0000-0000-0000"))
                        .status())
                .isEqualTo(422);

        Matcher code = Pattern.compile("\n(\\w{4}-\\w{4}-\\w{4})\n")
                .matcher(Await.until(
                        PATIENT,
                        () -> mailsTo(address).isEmpty()
                                ? null
                                : mailsTo(address).getFirst().getText()));
        assertThat(code.find()).isTrue();
        assertThat(api.post(
                                path + "/actions/confirm",
                                Map.of("code", " " + code.group(1).toLowerCase(Locale.ROOT)))
                        .text("confirmed"))
                .isEqualTo("true");
        assertThat(api.patch(path, Map.of("email", "other-" + address)).text("confirmed"))
                .isEqualTo("false");
        assertThat(IntStream.range(0, 9)
                        .mapToObj(
                                _ -> api.post(path + "/actions/send-code", null).status())
                        .toList())
                .containsExactly(200, 200, 200, 200, 200, 200, 200, 200, 429);
    }

    @Test
    void overTheQuotaAFiringIsDroppedButASentOneStillCloses() throws SQLException {
        String hook = webhook(tenant, receiver.url()).text("id");
        String rule = lagRule("0s", hook);
        lag(0, 50);
        PostgresResource.force(
                "update alert_quota set used = 5000, day = day + 1 where org_id = '" + tenant.org() + "'");
        lag(60, 0);
        lag(120, 50);
        assertThat(api.delete(channels(tenant) + "/" + hook).code()).isEqualTo("has_dependents");
        api.delete("/v1/alert-rules/" + rule);
        assertThat(finished(hook, 3).findValuesAsText("state"))
                .containsExactlyInAnyOrder("dropped", "delivered", "delivered");
        assertThat(alerts().findValuesAsText("resolution")).containsExactlyInAnyOrder("rule_changed", "recovered");
    }

    @Test
    void aDroppedFiringIsSentOnceOnTheNextDay() throws SQLException {
        String hook = webhook(tenant, receiver.url()).text("id");
        lagRule("0s", hook);
        PostgresResource.force("insert into alert_quota (org_id, kind, day, used) values ('" + tenant.org()
                + "', 'WEBHOOKS', current_date + 2, 5000)");
        lag(0, 50);
        lag(60, 50);
        assertThat(finished(hook, 1).findValuesAsText("state")).containsExactly("dropped");

        PostgresResource.force("update alert_quota set day = day - 4 where org_id = '" + tenant.org() + "'");
        lag(120, 50);
        lag(180, 50);

        assertThat(finished(hook, 2).findValuesAsText("state")).containsExactlyInAnyOrder("dropped", "delivered");
    }

    @Test
    void retriesHaveAQuotaAndAnOldNoticeIsGivenUp() throws SQLException {
        String hook = webhook(tenant, receiver.url()).text("id");
        lagRule("0s", hook);
        PostgresResource.force("insert into alert_quota (org_id, kind, day, used) values ('" + tenant.org()
                + "', 'RETRIES', current_date + 2, 5000)");
        receiver.answerWith(503);
        lag(0, 50);
        Await.until(PATIENT, () -> deliveries(hook).at("/0/status").isInt() ? true : null);
        String ofHook = " where channel_id = '" + hook + "'";
        PostgresResource.force("update alert_delivery set due_at = now()" + ofHook);
        Await.until(PATIENT, () -> deliveries(hook).at("/0/error").asText().contains("5000 retries") ? true : null);

        PostgresResource.force(
                "update alert_delivery set due_at = now(), created_at = now() - interval '3 days'" + ofHook);
        assertThat(finished(hook, 1).at("/0/error").asText()).isEqualTo("it waited too long");
        assertThat(receiver.requests()).hasSize(1);
    }

    @Test
    void aFindingFiresARuleAndItsDismissalClosesTheAlert() {
        api.post(tenant.accountPath() + "/alert-rules", Map.of("name", "limits", "findings", List.of("no_byte_limit")));
        Sample unlimited =
                SampleOf.account(0, stream("config:{max_bytes:-1}", "", consumer("config:{max_deliver:-1}", "")));
        sampled(0, unlimited);
        assertThat(alerts().findValuesAsText("kind")).containsExactly("no_byte_limit");
        String findings = tenant.accountPath() + "/findings";
        api.post(findings + "/" + api.get(findings).text("data.0.id") + "/actions/dismiss", Map.of());
        sampled(60, unlimited);
        assertThat(alerts().findValuesAsText("resolution")).containsExactly("dismissed");
    }

    @Test
    void refusesRulesThatCouldNotFireAndChannelsBeyondTheBound() {
        Map.of(
                        "threshold:5", "metric",
                        "metric:'connections'", "threshold",
                        "metric:'connections',threshold:1.5", "threshold",
                        "metric:'connections',threshold_percent:100", "threshold_percent",
                        "metric:'consumer_lag',threshold_percent:80", "threshold_percent",
                        "metric:'connections',threshold:5,stream:'S'", "stream",
                        "duration:'169h'", "duration")
                .forEach((fields, field) -> assertThat(
                                api.post(tenant.accountPath() + "/alert-rules", SampleOf.json("name:'r'," + fields))
                                        .text("invalid_parameters.0.field"))
                        .as(fields)
                        .isEqualTo(field));
        IntStream.range(0, 20)
                .forEach(n ->
                        assertThat(channel("c" + n, tenant.email()).status()).isEqualTo(201));
        assertThat(channel("more", tenant.email()).code()).isEqualTo("state_conflict");
    }

    @Test
    void slackGetsNamesAsTextAndItsUrlIsNeverShown() throws SQLException {
        ApiClient.Answer made = api.post(
                channels(tenant), Map.of("name", "chat", "type", "slack", "slack_url", receiver.url() + "/hush-1"));
        String id = made.text("id");
        ApiClient.Answer changed =
                api.patch(channels(tenant) + "/" + id, Map.of("slack_url", receiver.url() + "/hush-2"));
        lagRule("0s", id);
        sampled(0, SampleOf.account(0, stream("", "", consumer("name:'<!here|&',num_pending:50", ""))));

        finished(id, 1);
        assertThat(receiver.requests().getFirst().target()).isEqualTo("/hook/hush-2");
        assertThat(received(0).path("text").asText()).contains("consumer &lt;!here|&amp; of S");
        assertThat(received(0).toString()).doesNotContain("<!").contains("/consumers/%3C%21here%7C%26|Open");
        assertThat(changed.text("etag")).isNotEqualTo(made.text("etag"));
        assertThat(List.of(made.body(), changed.body(), PostgresResource.dump()).toString())
                .doesNotContain("/hush-", HexFormat.of().formatHex("/hush-".getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void slackGetsAtMostOneNoticeASecond() {
        String id = api.post(channels(tenant), Map.of("name", "chat", "type", "slack", "slack_url", receiver.url()))
                .text("id");
        IntStream.range(0, 3).forEach(_ -> api.post(channels(tenant) + "/" + id + "/actions/test", null));

        finished(id, 3);
        List<TestingReceiver.Request> got = receiver.requests();
        for (int i = 1; i < 3; i++) {
            assertThat(got.get(i).at()).isAfterOrEqualTo(got.get(i - 1).at().plusSeconds(1));
        }
    }

    @Test
    void retryAfterHoldsTheWholeChannelUntilItIsChanged() {
        String hook = webhook(tenant, receiver.url()).text("id");
        String path = channels(tenant) + "/" + hook;
        lagRule("0s", hook);
        receiver.askForPause("1800");
        lag(0, 50);
        Await.until(PATIENT, () -> deliveries(hook).at("/0/status").isInt() ? true : null);
        assertThat(Instant.parse(deliveries(hook).at("/0/next_attempt_at").asText()))
                .isAfterOrEqualTo(receiver.requests().getFirst().at().plusSeconds(1800));

        receiver.answerWith(200);
        api.post(path + "/actions/test", null);
        // The rounds that deliver to a second channel pass over the paused one.
        String other = channel("mail", tenant.email()).text("id");
        for (int sent = 1; sent <= 2; sent++) {
            api.post(channels(tenant) + "/" + other + "/actions/test", null);
            finished(other, sent);
        }
        assertThat(receiver.requests()).hasSize(1);

        api.patch(path, Map.of("url", receiver.url() + "/new"));
        Await.until(PATIENT, () -> receiver.requests().size() == 2 ? true : null);
        api.delete(path);
    }

    @Test
    void pagerDutyResolvesWhatItTriggeredAndKeepsItsKey() throws SQLException {
        String key = "R0".repeat(16);
        String id = api.post(
                        channels(tenant),
                        Map.of("name", "pager", "type", "pagerduty", "url", receiver.url(), "routing_key", key + "\n"))
                .text("id");
        String path = channels(tenant) + "/" + id;
        for (Map<String, String> wrong :
                List.of(Map.of("url", receiver.url() + "/other"), Map.of("routing_key", "short"))) {
            assertThat(api.patch(path, wrong).text("invalid_parameters.0.field"))
                    .isEqualTo("routing_key");
        }
        assertThat(api.post(path + "/actions/rotate", null, "Idempotency-Key", "k")
                        .status())
                .isEqualTo(409);
        lagRule("0s", id);
        lag(0, 50);
        lag(60, 0);
        api.post(path + "/actions/test", null);

        finished(id, 3);
        assertThat(IntStream.range(0, 4)
                        .mapToObj(n -> received(n).path("event_action").asText()))
                .containsExactly("trigger", "resolve", "trigger", "resolve");
        assertThat(List.of(received(0), received(1))).allSatisfy(event -> {
            assertThat(event.path("dedup_key")).isEqualTo(alerts().at("/0/id"));
            assertThat(event.path("routing_key").asText()).isEqualTo(key);
        });
        assertThat(received(0).path("payload").fieldNames()).toIterable().contains("summary", "source", "severity");
        assertThat(api.get(path).body() + PostgresResource.dump()).doesNotContain(key);
    }

    @Test
    void deadLettersFireTheDefaultRuleAndAdviceDoesNot() {
        String rules = tenant.accountPath() + "/alert-rules";
        api.post(rules, Map.of("name", "all"));
        assertThat(api.post(rules, Map.of("name", "dead", "findings", List.of("dead_letters_waiting")))
                        .text("findings.0"))
                .isEqualTo("dead_letters_waiting");
        api.post(tenant.accountPath() + "/streams", Map.of("name", "FAILED", "subjects", List.of("dead.>")));
        Sample sample = SampleOf.account(
                0,
                stream("config:{name:'FAILED',subjects:['dead.>'],max_bytes:-1}", ""),
                stream("", "", consumer("", "")));
        bean(TestingBroker.class).publish(tenant.account(), "dead.unrelated", "x");
        sampled(0, sample);
        assertThat(alerts()).isEmpty();

        bean(TestingBroker.class).publish(tenant.account(), "dead.S.C", "x");
        sampled(60, sample);
        assertThat(alerts().findValuesAsText("kind")).containsExactly("dead_letters_waiting", "dead_letters_waiting");
        assertThat(api.get(tenant.accountPath() + "/findings").body().findValuesAsText("kind"))
                .containsExactly("dead_letters_waiting", "no_byte_limit");
    }

    @Test
    void kindsOfALaterReleaseAreSkippedAndKept() throws Exception {
        List<String> kinds = List.of("consumer_stuck", "no_standby");
        for (String kind : kinds) {
            api.post(tenant.accountPath() + "/alert-rules", Map.of("name", kind, "findings", List.of(kind)));
        }
        ConsumerSample idle = consumer("num_pending:1", "stall_reason:'nobody_pulling'");
        var stuck = new ConsumerSample(idle.info(), idle.status(), Optional.of(Duration.ofHours(1)));
        var promoted = stream("config:{metadata:{'penstock.former_names':'O'}}", "", stuck);
        sampled(0, SampleOf.account(0, promoted));
        sampled(900, SampleOf.account(900, promoted));
        assertThat(alerts().findValuesAsText("kind")).containsExactlyInAnyOrderElementsOf(kinds);
        assertThat(api.get(tenant.accountPath() + "/findings").body().findValuesAsText("kind"))
                .containsAll(kinds);

        String account = " = '" + tenant.account() + "'";
        PostgresResource.force(
                "update advisor_state set findings = replace(findings, 'no_standby', 'later_kind') where id" + account);
        PostgresResource.force("update alert_rule set condition = replace(condition, 'no_standby', 'later_kind')"
                + " where account_id" + account);
        PostgresResource.force(
                "update alert set kind = 'later_kind' where kind = 'no_standby' and account_id" + account);
        assertThat(api.get(tenant.accountPath() + "/findings").body().findValuesAsText("kind"))
                .contains("consumer_stuck")
                .doesNotContain("later_kind", "no_standby");

        sampled(960, SampleOf.account(960, promoted));
        assertThat(alerts().findValuesAsText("kind")).containsExactlyInAnyOrder("consumer_stuck", "later_kind");
        assertThat(alerts().findValuesAsText("state")).containsOnly("firing");
        assertThat(PostgresResource.force("update advisor_state set omitted = 0 where findings ~ 'later_kind'"))
                .isOne();
    }

    @Test
    void aRuleSaysThatItCannotFireUntilItCan() {
        api.post(tenant.accountPath() + "/streams", Map.of("name", "ORDERS"));
        String rules = tenant.accountPath() + "/alert-rules";
        ApiClient.Answer made =
                api.post(rules, SampleOf.json("name:'r',metric:'stream_bytes',threshold_percent:80,stream:'orders'"));
        assertThat(made.text("warnings.0")).endsWith("there is no stream orders. Did you mean ORDERS?");
        assertThat(api.patch("/v1/alert-rules/" + made.text("id"), Map.of("stream", "ORDERS"))
                        .text("warnings.0"))
                .contains("a percentage needs a limit");
        assertThat(api.get(rules).body().at("/data/0/warnings")).hasSize(1);
        api.patch(tenant.accountPath() + "/streams/ORDERS", Map.of("max_bytes", 1_000_000), "If-Match", "*");
        assertThat(api.get(rules).body().at("/data/0/warnings")).isEmpty();
    }

    @Test
    void aDeletedAccountClosesItsAlertsAndFreesItsRules() throws SQLException {
        String hook = webhook(tenant, receiver.url()).text("id");
        String rule = lagRule("0s", hook);
        lag(0, 50);
        PostgresResource.force("insert into alert_rule select id || n, org_id, account_id, name || n, false, condition,"
                + " channel_ids, version, created_at, updated_at from alert_rule, generate_series(1, 99) n where id = '"
                + rule + "'");
        assertThat(api.post(tenant.accountPath() + "/alert-rules", Map.of("name", "more"))
                        .code())
                .isEqualTo("state_conflict");

        api.patch(tenant.accountPath(), Map.of("deletion_protection", false), "If-Match", "*");
        api.delete(tenant.accountPath(), "If-Match", "*");
        String next = api.post("/v1/projects/" + tenant.project() + "/accounts", Map.of("name", "next"))
                .text("id");
        assertThat(api.post("/v1/accounts/" + next + "/alert-rules", Map.of("name", "more"))
                        .status())
                .isEqualTo(201);
        Await.until(PATIENT, () -> {
            bean(Sampler.class).sampleNow(tenant.account());
            return receiver.requests().size() == 2 ? true : null;
        });
        assertThat(received(1).at("/alert/resolution").asText()).isEqualTo("deleted");
    }

    @Test
    void aRotatedSecretSignsTheNextNotice() {
        ApiClient.Answer hook = webhook(tenant, receiver.url());
        String actions = channels(tenant) + "/" + hook.text("id") + "/actions/";
        assertThat(api.post(actions + "send-code", null).code()).isEqualTo("state_conflict");

        String secret =
                api.post(actions + "rotate", null, "Idempotency-Key", "k").text("secret");
        api.post(actions + "test", null);

        finished(hook.text("id"), 1);
        assertThat(secret).isNotEqualTo(hook.text("secret"));
        assertSigned(receiver.requests().getFirst(), secret);
    }

    private JsonNode received(int index) {
        return SampleOf.json("body:" + receiver.requests().get(index).body()).path("body");
    }

    private static void assertSigned(TestingReceiver.Request request, String secret) {
        Instant time = Instant.ofEpochSecond(Long.parseLong(request.headers().getFirst("webhook-timestamp")));
        assertThat(WebhookSignature.headers(
                        key(secret), request.headers().getFirst("webhook-id"), time, request.body()))
                .containsEntry("webhook-signature", request.headers().getFirst("webhook-signature"));
    }

    private static byte[] key(String secret) {
        return Base64.getDecoder().decode(secret.substring("whsec_".length()));
    }

    private static List<Mail> mailsTo(String address) {
        return bean(MockMailbox.class).getMailsSentTo(address);
    }

    private static String channels(Tenant owner) {
        return "/v1/orgs/" + owner.org() + "/notification-channels";
    }

    private static ApiClient.Answer webhook(Tenant owner, String url) {
        return owner.api()
                .post(
                        channels(owner),
                        Map.of("name", "hook", "type", "webhook", "url", url),
                        "Idempotency-Key",
                        UUID.randomUUID().toString());
    }

    private ApiClient.Answer channel(String name, String address) {
        return api.post(channels(tenant), Map.of("name", name, "type", "email", "email", address));
    }

    private String lagRule(String duration, String... channels) {
        return api.post(
                        tenant.accountPath() + "/alert-rules",
                        Map.of(
                                "name",
                                "lag",
                                "metric",
                                "consumer_lag",
                                "threshold",
                                10,
                                "duration",
                                duration,
                                "channel_ids",
                                List.of(channels)))
                .text("id");
    }

    private void lag(long seconds, long messages) {
        sampled(seconds, SampleOf.account(0, stream("", "", consumer("num_pending:" + messages, ""))));
    }

    private void sampled(long seconds, Sample of) {
        Sample sample = new Sample(
                tenant.account(),
                start.plusSeconds(seconds),
                of.streams(),
                of.streamsComplete(),
                of.streamTotal(),
                of.usage(),
                of.traffic());
        CDI.current().getBeanManager().getEvent().fire(new Sampled(tenant.org(), sample));
    }

    private JsonNode alerts() {
        return api.get(tenant.accountPath() + "/alerts").body().path("data");
    }

    private JsonNode deliveries(String channel) {
        return api.get(channels(tenant) + "/" + channel + "/deliveries").body().path("data");
    }

    private JsonNode finished(String channel, int count) {
        JsonNode rows = Await.until(PATIENT, () -> {
            JsonNode now = deliveries(channel);
            return now.findValuesAsText("state").contains("pending") ? null : now;
        });
        assertThat(rows).hasSize(count);
        return rows;
    }
}
