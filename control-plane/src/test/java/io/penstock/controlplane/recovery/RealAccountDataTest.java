package io.penstock.controlplane.recovery;

import static io.penstock.controlplane.testing.RealClient.PATIENCE;
import static io.penstock.controlplane.testing.RealClient.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.NatsBroker;
import io.penstock.controlplane.tenants.transfer.TransferMeter;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Contract;
import io.penstock.controlplane.testing.RealBrokerProfile;
import io.penstock.controlplane.testing.RealClient;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingBilling;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An account's export and its import into another organisation, with a real account-service and a real node. */
@Tag("e2e")
@QuarkusTest
@TestProfile(RealBrokerProfile.class)
class RealAccountDataTest extends PlanTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private Tenant from;
    private Tenant to;
    private RealClient old;
    private RealClient fresh;

    @BeforeEach
    void signUp() throws Exception {
        billing.on("POST", "/usage-reports", _ -> TestingBilling.noContent());
        from = Tenant.signedUp(base, "exporting");
        to = Tenant.signedUp(base, "importing");
        old = RealClient.of(from);
        fresh = RealClient.of(to);
    }

    @AfterEach
    void disconnect() {
        old.close();
        fresh.close();
    }

    private static JsonNode ask(RealClient client, String subject, String body) {
        JsonNode answer = client.ask(subject, body.replace('\'', '"'));
        assertThat(answer.isObject() && !answer.has("error"))
                .as("%s: %s", subject, answer)
                .isTrue();
        return answer;
    }

    private static void declare(RealClient client, String name, String more) {
        ask(client, "$JS.API.STREAM.CREATE." + name, "{'name': '" + name + "'" + more + "}");
    }

    private static JsonNode info(RealClient client, String stream) {
        return ask(client, "$JS.API.STREAM.INFO." + stream, "");
    }

    private static long messages(RealClient client, String stream) {
        return info(client, stream).at("/state/messages").asLong();
    }

    /** Random bytes do not compress. */
    private void fill(String stream, int hundredsOfKilobytes) throws InterruptedException {
        declare(old, stream, "");
        byte[] payload = new byte[100_000];
        Random random = new Random(1);
        for (int i = 0; i < hundredsOfKilobytes; i++) {
            random.nextBytes(payload);
            assertThat(old.connection().request(stream, payload, PATIENCE)).isNotNull();
        }
    }

    private HttpRequest.Builder request(Tenant tenant, String... scopes) {
        String token = tenant.token("admin", scopes.length == 0 ? new String[] {"*"} : scopes);
        return HttpRequest.newBuilder(base.resolve(tenant.accountPath() + "/data"))
                .header("Authorization", "Bearer " + token);
    }

    private CompletableFuture<HttpResponse<byte[]>> download(String... scopes) {
        return HTTP.sendAsync(request(from, scopes).build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    private byte[] export() {
        HttpResponse<byte[]> answer = download().join();
        assertThat(answer.statusCode()).isEqualTo(200);
        return answer.body();
    }

    private JsonNode upload(byte[] file, String... scopes) throws IOException, InterruptedException {
        HttpResponse<String> answer = HTTP.send(
                request(to, scopes)
                        .POST(HttpRequest.BodyPublishers.ofByteArray(file))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        JsonNode body = new ObjectMapper().readTree(answer.body());
        Contract contract = new Contract();
        String type = answer.headers().firstValue("Content-Type").orElseThrow().replaceAll(";.*", "");
        assertThat(contract.violations(
                        contract.operation("POST", to.accountPath() + "/data"), answer.statusCode(), type, body))
                .isEmpty();
        return body;
    }

    private static List<String> results(JsonNode report) {
        return report.path("streams")
                .valueStream()
                .map(one -> one.path("name").asText() + " " + one.path("result").asText())
                .toList();
    }

    private static List<String> audited(Tenant tenant) {
        return tenant.api()
                .get("/v1/orgs/" + tenant.org() + "/audit-events")
                .body()
                .path("data")
                .valueStream()
                .map(event -> event.path("action").asText() + " "
                        + event.path("result").asText())
                .toList();
    }

    @Test
    void everyKindOfStreamComesBackAndGoesOn() throws Exception {
        declare(old, "ORDERS", ", 'subjects': ['orders.>']");
        declare(old, "JOBS", ", 'retention': 'workqueue'");
        declare(old, "COPY", ", 'mirror': {'name': 'ORDERS'}");
        declare(old, "ALL", ", 'sources': [{'name': 'ORDERS'}, {'name': 'JOBS'}]");
        declare(old, "CACHE", ", 'storage': 'memory', 'max_bytes': 100000");
        declare(old, "SEALED", "");
        declare(old, "GONE", "");
        String path = from.accountPath();
        succeeded(from.api().post(path + "/streams/ORDERS/consumers", Map.of("name", "worker")));
        List.of("orders.1", "orders.2", "JOBS", "CACHE", "SEALED", "GONE").forEach(one -> ask(old, one, one));
        old.connection().getConsumerContext("ORDERS", "worker").next(PATIENCE).ackSync(PATIENCE);
        ask(old, "$JS.API.STREAM.UPDATE.SEALED", "{'name': 'SEALED', 'sealed': true}");
        succeeded(from.api().patch(path + "/streams/CACHE", Map.of("deletion_protection", true), "If-Match", "*"));
        succeeded(from.api().delete(path + "/streams/GONE", "If-Match", "*"));
        succeeded(from.api().post(path + "/kv", Map.of("name", "settings")));
        succeeded(from.api().post(path + "/objects", Map.of("name", "files")));
        old.connection().keyValue("settings").put("rate", "7");
        old.connection().objectStore("files").put("a", "content".getBytes(StandardCharsets.UTF_8));
        await(() -> messages(old, "COPY") == 2 && messages(old, "ALL") == 3 && messages(old, "JOBS") == 0);
        assertThat(from.api().get(path + "/data/summary").text("left_out.0.name"))
                .isEqualTo("GONE");

        JsonNode report = upload(export());

        assertThat(report.has("status")).as("%s", report).isFalse();
        List<String> names = report.findValuesAsText("name");
        assertThat(names)
                .containsExactlyInAnyOrder(
                        "COPY", "ORDERS", "JOBS", "ALL", "CACHE", "KV_settings", "OBJ_files", "SEALED")
                .containsSubsequence("COPY", "ORDERS")
                .containsSubsequence("JOBS", "ALL");
        for (String name : names) {
            JsonNode imported = info(fresh, name);
            ((ObjectNode) imported.at("/config/metadata")).remove("penstock.restored_from");
            assertThat(imported.path("config")).isEqualTo(info(old, name).path("config"));
            assertThat(messages(fresh, name)).as(name).isEqualTo(messages(old, name));
        }
        assertThat(fresh.connection().keyValue("settings").get("rate").getValueAsString())
                .isEqualTo("7");
        assertThat(to.api()
                        .get(to.accountPath() + "/objects/files/contents/a")
                        .raw()
                        .body())
                .isEqualTo("content");
        Message next = fresh.connection().getConsumerContext("ORDERS", "worker").next(PATIENCE);
        assertThat(next.getSubject()).isEqualTo("orders.2");
        ask(fresh, "orders.3", "new");
        ask(fresh, "JOBS", "new");
        await(() -> messages(fresh, "COPY") == 3);
        await(() -> messages(fresh, "ALL") == 5);
        await(() -> messages(fresh, "JOBS") == 0);
        assertThat(audited(from)).contains("account.exported success");
        assertThat(audited(to))
                .contains("account.imported success", "stream.imported success", "kv_bucket.imported success");
    }

    @Test
    void aQueueKeepsItsJobsForCopiesThatAreImportedLater() throws Exception {
        Map<String, String> copies = Map.of(
                "COPY", ", 'mirror': {'name': 'JOBS'}",
                "ONE", ", 'sources': [{'name': 'JOBS'}]",
                "TWO",
                        ", 'sources': [{'name': 'JOBS', 'filter_subject': 'j.a'}, {'name': 'JOBS', 'filter_subject': 'j.b'}]");
        declare(old, "JOBS", ", 'subjects': ['j.*'], 'retention': 'workqueue'");
        succeeded(from.api().post(from.accountPath() + "/streams/JOBS/consumers", Map.of("name", "worker")));
        copies.forEach((name, origin) -> declare(old, name, origin + ", 'max_msgs': 2, 'discard': 'new'"));
        List.of("j.a", "j.b").forEach(job -> ask(old, job, job));
        await(() -> copies.keySet().stream().allMatch(name -> messages(old, name) == 2));
        ask(old, "j.a", "not copied");
        byte[] file = export();
        // Their names are taken, so the first import ends before the copies.
        copies.keySet().forEach(name -> declare(fresh, name, ""));
        upload(file);
        for (int i = 0; i < 3; i++) {
            fresh.connection()
                    .getConsumerContext("JOBS", "worker")
                    .next(PATIENCE)
                    .ackSync(PATIENCE);
        }

        copies.keySet().forEach(name -> ask(fresh, "$JS.API.STREAM.DELETE." + name, ""));
        upload(file);

        copies.forEach((name, origin) ->
                ask(fresh, "$JS.API.STREAM.UPDATE." + name, "{'name': '" + name + "'" + origin + "}"));
        await(() -> copies.keySet().stream().allMatch(name -> messages(fresh, name) == 3));
        await(() -> messages(fresh, "JOBS") == 0);
    }

    @Test
    void aStreamThatRepublishesWaitsUntilItsReceiverIsImported() throws Exception {
        declare(old, "A_JOBS", "");
        declare(old, "IN", "");
        declare(old, "FEED", ", 'sources': [{'name': 'IN'}], 'republish': {'src': 'IN', 'dest': 'A_JOBS'}");
        byte[] file = export();
        declare(fresh, "BLOCKER", ", 'subjects': ['A_JOBS']");
        JsonNode partial = upload(file).path("params");
        assertThat(results(partial)).containsExactly("IN imported", "FEED imported", "A_JOBS failed");
        assertThat(partial.at("/streams/1/notes").toString()).contains("wait until the whole file is imported");
        ask(fresh, "$JS.API.STREAM.DELETE.BLOCKER", "");
        ask(fresh, "IN", "job");

        assertThat(upload(file).toString()).doesNotContain("wait until");

        await(() -> messages(fresh, "A_JOBS") == 1);
    }

    @Test
    void aJobThatIsRedrivenDuringAnExportIsInIt() throws Exception {
        declare(old, "DEAD", "");
        fill("JOBS", 200);
        ask(
                old,
                "$JS.API.CONSUMER.CREATE.JOBS.c",
                "{'stream_name': 'JOBS', 'config': {'durable_name': 'c', 'ack_policy': 'explicit',"
                        + " 'metadata': {'penstock.dead_letter_subject': 'DEAD'}}}");
        old.connection().getConsumerContext("JOBS", "c").next(PATIENCE).term();
        await(() -> messages(old, "DEAD") == 1);
        byte[] file;
        // The unread answer stops the export within JOBS.
        try (InputStream body = HTTP.send(request(from).build(), HttpResponse.BodyHandlers.ofInputStream())
                .body()) {
            ask(old, "$JS.API.CONSUMER.REDRIVE.JOBS.c", "{'all': true}");
            await(() -> ask(old, "$JS.API.CONSUMER.STATUS.JOBS.c", "{}")
                    .path("redrive")
                    .toString()
                    .matches(".*(\"done\",|backup or export).*"));
            file = body.readAllBytes();
        }

        upload(file);

        assertThat(messages(fresh, "DEAD")).isOne();
        await(() -> messages(old, "DEAD") == 0);
    }

    @Test
    void anExportFailsIfJobsMoveToAStreamThatItLacks() throws Exception {
        fill("BIG", 200);
        declare(old, "JOBS", ", 'retention': 'workqueue'");
        ask(old, "JOBS", "job");
        // The unread answer stops the export within BIG.
        try (InputStream body = HTTP.send(request(from).build(), HttpResponse.BodyHandlers.ofInputStream())
                .body()) {
            declare(old, "NEW", ", 'sources': [{'name': 'JOBS'}]");
            await(() -> messages(old, "JOBS") == 0);

            assertThatIOException().isThrownBy(body::readAllBytes);
        }

        await(() -> from.api()
                .get("/v1/orgs/" + from.org() + "/audit-events")
                .body()
                .toString()
                .contains("a job that JOBS passed to NEW"));
        assertThat(results(upload(export()))).contains("NEW imported");
    }

    @Test
    void aFullAccountIsExportedAndWhatDoesNotFitOrIsTakenIsReported() throws Exception {
        fill("BIG", 20);
        fill("DELETED", 1);
        fill("SMALL", 1);
        fill("TAKEN", 1);
        succeeded(setLimits(from, from.account(), storage(2_310_000)));
        succeeded(setLimits(to, to.account(), storage(1_500_000)));
        List.of(from, to).forEach(one -> until(one.api(), one.accountPath(), "sync.state", "synced"));
        for (String name : List.of("DELETED", "TAKEN")) {
            declare(fresh, name, "");
            ask(fresh, name, "own");
        }
        succeeded(to.api().delete(to.accountPath() + "/streams/DELETED", "If-Match", "*"));

        JsonNode problem = upload(export());

        JsonNode report = problem.path("params");
        assertThat(problem.path("status").asInt()).isEqualTo(409);
        assertThat(problem.path("detail").asText()).startsWith("Not imported: BIG and 2 more.");
        assertThat(results(report)).containsExactly("BIG failed", "DELETED skipped", "SMALL imported", "TAKEN skipped");
        assertThat(report.at("/streams/0/reason").asText()).contains("leave no room");
        assertThat(report.at("/streams/1/reason").asText()).contains("Delete it for good");
        succeeded(to.api().post(to.accountPath() + "/streams/DELETED/actions/restore", null));
        assertThat(List.of("DELETED", "TAKEN"))
                .allMatch(name -> info(fresh, name).at("/state/bytes").asLong() < 100 && messages(fresh, name) == 1);
        assertThat(audited(to)).contains("account.imported failure");
    }

    @Test
    void aCutOrDamagedUploadMakesOnlyWholeStreamsAndARepeatAddsTheOthers() throws Exception {
        fill("A", 1);
        fill("B", 20);
        byte[] file = export();
        byte[] damaged = file.clone();
        damaged[file.length - 100_000] ^= 1;

        JsonNode cut = upload(Arrays.copyOf(file, file.length - 100_000));
        JsonNode changed = upload(damaged);

        assertThat(cut.path("detail").asText()).contains("did not arrive whole");
        assertThat(results(cut.path("params"))).containsExactly("A imported", "B not_reached");
        assertThat(changed.path("detail").asText()).contains("cannot be read");
        assertThat(fresh.ask("$JS.API.STREAM.NAMES", "").path("streams").toString())
                .isEqualTo("[\"A\"]");
        assertThat(results(upload(file))).containsExactly("A already_imported", "B imported");
        assertThat(messages(fresh, "B")).isEqualTo(20);
    }

    /** At this rate the second piece comes 10 s after the first, and a node waits for 5 s. */
    @Test
    void aSlowUploadOutlastsTheNodesPatience() throws Exception {
        fill("A", 11);
        byte[] file = export();
        allow(to, "bytes_per_second", 50_000);

        assertThat(results(upload(file))).containsExactly("A imported");
    }

    @Test
    void anExportOutlastsItsConnectionToTheBroker() throws Exception {
        fill("A", 100);
        allow(from, "bytes_per_second", 300_000);
        NatsBroker broker = bean(NatsBroker.class);
        HttpResponse<InputStream> begun = HTTP.send(request(from).build(), HttpResponse.BodyHandlers.ofInputStream());
        Connection first = broker.withConnection(from.account(), connection -> connection);

        broker.release(from.account());
        CompletableFuture<byte[]> file = CompletableFuture.supplyAsync(() -> {
            try (InputStream body = begun.body()) {
                return body.readAllBytes();
            } catch (IOException cut) {
                throw new AssertionError(cut);
            }
        });

        await(() -> first.getStatus() == Connection.Status.CLOSED);
        assertThat(file).isNotDone();
        allow(from, "bytes_per_second", -1);
        assertThat(upload(file.join()).at("/streams/0/messages").asText()).isEqualTo("100");
    }

    @Test
    void twoExportsRunAtATimeAndASuspensionByStaffCutsThem() throws Exception {
        fill("A", 100);
        allow(from, "bytes_per_second", 100_000);
        HttpRequest request = request(from).build();
        List<InputStream> running = List.of(
                HTTP.send(request, HttpResponse.BodyHandlers.ofInputStream()).body(),
                HTTP.send(request, HttpResponse.BodyHandlers.ofInputStream()).body());

        assertThat(HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body())
                .contains("exports and imports of accounts at a time (2)");
        restrict(from, "suspended", "stop_all", "abuse");

        running.forEach(body -> assertThatThrownBy(body::readAllBytes).isInstanceOf(IOException.class));
        await(() -> audited(from).contains("account.exported failure"));
    }

    @Test
    void beyondTheRestAllowanceAnExportCountsAsEgressAndAnImportAsIngress() throws Exception {
        fill("A", 3);
        for (Tenant tenant : List.of(from, to)) {
            plans.change(tenant.org(), entitlement -> entitlement.put("transfers_stopped", true));
            feed.refresh(tenant.org());
        }

        byte[] file = export();
        assertThat(results(upload(file))).containsExactly("A imported");

        await(() -> reported(from, "out_bytes") == file.length && reported(to, "in_bytes") == file.length);
        await(() -> reported(to, "out_bytes") > 0);
        assertThat(List.of(reported(from, "rest_bytes"), reported(from, "in_bytes"), reported(to, "rest_bytes")))
                .containsOnly(0L);
    }

    private long reported(Tenant tenant, String field) {
        String key = tenant.api().get(tenant.accountPath()).text("public_key");
        bean(TransferMeter.class).report();
        return billing.reported(key, field);
    }

    private Answer summaryWith(long rest, long egress, long untilDisconnected) {
        Map<String, ?> caps = Map.of(
                "rest_bytes", Map.of("until_used_up", rest),
                "egress_bytes", Map.of("until_used_up", egress, "until_disconnected", untilDisconnected));
        billing.on("GET", "/orgs/" + from.org() + "/usage/caps", _ -> TestingBilling.json(200, caps));
        return from.api().get(from.accountPath() + "/data/summary");
    }

    @Test
    void anExportThatTheAllowancesWouldCutIsRefusedBeforeItsFirstByte() throws Exception {
        fill("A", 3);
        long bytes = info(old, "A").at("/state/bytes").asLong();

        assertThat(summaryWith(bytes, 0, 0).body().get("warning").isNull()).isTrue();
        assertThat(summaryWith(bytes - 9, 10, 10).text("warning"))
                .contains("egress")
                .doesNotContain("publishing");
        assertThat(summaryWith(bytes - 9, 5, 9).text("warning")).contains("stops publishing");
        assertExceeds(summaryWith(bytes - 9, 5, 8), "rest_bytes");
        HttpResponse<byte[]> refused = download().join();
        assertThat(refused.statusCode()).isEqualTo(409);
        assertThat(refused.body()).asString(StandardCharsets.UTF_8).contains("?streams=", "larger plan");

        billing.down(true);
        assertThat(export().length).isGreaterThan(300_000);
        billing.down(false);
        restrict(from, "suspended", "stop_all", "payment_overdue");
        assertExceeds(summaryWith(bytes - 9, 10, 10), "rest_bytes");
    }

    /** A node runs sixteen backups and restores of an account for the service at a time. */
    @Test
    void anExportThatFailsBeforeItsFirstByteAnswersWithTheReason() throws Exception {
        fill("A", 1);
        HttpRequest request = request(from).build();
        List<String> restores = IntStream.range(0, 16)
                .mapToObj(n -> bean(JetStream.class)
                        .call(
                                from.account(),
                                "STREAM.RESTORE.R" + n,
                                new ObjectMapper().valueToTree(Map.of("config", Map.of("name", "R" + n)))))
                .map(answer -> answer.path("deliver_subject").asText())
                .toList();

        CompletableFuture<HttpResponse<String>> answer = HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString());
        await(() -> {
            restores.forEach(subject -> old.connection().publish(subject, "ignored", new byte[1]));
            return answer.isDone();
        });

        assertThat(answer.join().statusCode()).isEqualTo(503);
        assertThat(answer.join().body()).contains("At stream A", "too many backups");
    }

    @Test
    void eachPermissionIsNeeded() throws Exception {
        succeeded(from.api().post(from.accountPath() + "/kv", Map.of("name", "settings")));
        succeeded(from.api().post(from.accountPath() + "/objects", Map.of("name", "files")));
        byte[] file = export();
        List<String> kinds = List.of("messages", "streams", "consumers", "kv", "objects");

        for (String lacking : kinds) {
            assertThat(download(scopes(kinds, lacking, ":read")).join().statusCode())
                    .as(lacking)
                    .isEqualTo(403);
            assertThat(upload(file, scopes(kinds, lacking, ":write"))
                            .path("status")
                            .asInt())
                    .as(lacking)
                    .isEqualTo(403);
        }
        assertThat(download(scopes(kinds, "", ":read")).join().statusCode()).isEqualTo(200);
        assertThat(results(upload(file, scopes(kinds, "", ":write"))))
                .containsExactly("KV_settings imported", "OBJ_files imported");
    }

    private static String[] scopes(List<String> kinds, String lacking, String verb) {
        return kinds.stream()
                .filter(kind -> !kind.equals(lacking))
                .map(kind -> kind + verb)
                .toArray(String[]::new);
    }
}
