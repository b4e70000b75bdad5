package io.penstock.accountservice;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.penstock.accountservice.TestingControlPlane.Answer;
import io.penstock.accountservice.sync.SystemConnections;
import io.penstock.support.nats.StoreRequest;
import io.penstock.support.sql.Sql;
import io.penstock.testkit.Programs;
import io.penstock.testkit.ServerProcess;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two nodes: claims count as synced when both have them. */
@Tag("wire")
@QuarkusTest
@QuarkusTestResource(TestingEnvironment.class)
class ReferenceClusterTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @Inject
    SystemConnections system;

    @Inject
    Sql sql;

    private final TestingControlPlane controlPlane = new TestingControlPlane(TestingEnvironment.statementSecret());
    private final String account = "acc_" + UUID.randomUUID().toString().replace("-", "");
    private Path folder;
    private int otherPort;
    private int firstRoute;
    private int otherRoute;
    private ServerProcess first;
    private ServerProcess other;

    @BeforeEach
    void startNodes() throws IOException {
        folder = Files.createTempDirectory(TestingEnvironment.folder(), "cluster");
        otherPort = ServerProcess.freePort();
        firstRoute = ServerProcess.freePort();
        otherRoute = ServerProcess.freePort();
        other = launch("n2", otherPort, otherRoute, firstRoute);
        first = launch("n1", TestingEnvironment.nodePort(), firstRoute, otherRoute);
        await().atMost(LIMIT).untilAsserted(() -> assertThat(nodes()).isEqualTo(2));
    }

    @AfterEach
    void stopNodes() {
        if (first != null) {
            first.close();
        }
        if (other != null) {
            other.close();
        }
    }

    @Test
    void bothNodesHaveTheClaimsAndANodeThatWasAwayCatchesUp() throws Exception {
        Answer created = controlPlane.put("/accounts/" + account, Wishes.account(1, "acme", "active"));
        awaitSynced();
        String publicKey = created.text("public_key");
        String before = Files.readString(resolverFile("n1", publicKey));
        assertThat(resolverFile("n2", publicKey)).hasContent(before);

        TestingNodeLauncher.stop(other);
        controlPlane.put("/accounts/" + account, Wishes.account(2, "acme 2", "active"));
        awaitSynced();
        String after = Files.readString(resolverFile("n1", publicKey));
        assertThat(after).isNotEqualTo(before);

        Files.writeString(resolverFile("n2", publicKey), before);
        other = launch("n2", otherPort, otherRoute, firstRoute);
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(resolverFile("n2", publicKey)).hasContent(after));
        await().atMost(LIMIT)
                .untilAsserted(() ->
                        assertThat(system.all().getFirst().lookup(publicKey)).containsExactly(after, after));
    }

    @Test
    void claimsGoThroughAnotherNodeWhenItsOwnFallsSilent() throws Exception {
        first.signal("STOP");
        try {
            Answer created = controlPlane.put("/accounts/" + account, Wishes.account(1, "acme", "active"));
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(resolverFile("n2", created.text("public_key")))
                            .exists());
        } finally {
            first.signal("CONT");
        }
    }

    @Test
    @SuppressWarnings("try") // close() of a client may be interrupted; the test then fails anyway
    void storeRequestsReachTheNodesAndChangesAreAudited() throws Exception {
        TestingControlPlane operator = new TestingControlPlane("operator", TestingEnvironment.operatorSecret());
        String creds = operator.post("/admin/keys/system-user", Map.of("ttl_seconds", 600, "purpose", "test"))
                .text("creds");
        try (Connection node = Nats.connect(Options.builder()
                .server(TestingEnvironment.nodeUrl())
                .connectionTimeout(LIMIT)
                .authHandler(Nats.staticCredentials(creds.getBytes(UTF_8)))
                .build())) {
            node.createDispatcher(request -> node.publish(
                            request.getReplyTo(),
                            "{\"server\": \"n1\", \"total\": 1, \"items\": [{\"id\": \"a\"}], \"to\": \"%s\"}"
                                    .formatted(request.getSubject())
                                    .getBytes(UTF_8)))
                    .subscribe("$JS.API.META.>");
            node.flush(LIMIT);

            JsonNode listing = controlPlane.get("/clusters/kept-items").body();
            assertThat(listing.at("/clusters/0/items/0/node").asText()).isEqualTo("n1");
            assertThat(operator.get("/admin/clusters/kept-items").body()).isEqualTo(listing);
            assertThat(Stream.of(
                                    StoreRequest.restore("", "n1", account, "OLD"),
                                    StoreRequest.discard("", "n1", account),
                                    StoreRequest.recover("", List.of(account), false),
                                    StoreRequest.recover("", List.of(account), true))
                            .map(request -> operator.post("/admin/clusters/store-actions", request))
                            .map(answer -> answer.body().at("/answer/to").asText()))
                    .containsExactly(
                            "$JS.API.META.STORE.RESTORE",
                            "$JS.API.META.STORE.DISCARD",
                            "$JS.API.META.RECOVER",
                            "$JS.API.META.RECOVER");
        }
        String audited = QuarkusTransaction.requiringNew()
                .call(() -> sql.one(
                        "select string_agg(action, ' ' order by seq) from account_service.audit_event"
                                + " where details like ?1",
                        Sql.TEXT,
                        "%" + account + "%"));
        assertThat(audited).isEqualTo("store.restore_requested store.discard_requested cluster.recover_requested");
    }

    private void awaitSynced() {
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(
                                controlPlane.get("/accounts/" + account).text("sync_state"))
                        .isEqualTo("synced"));
    }

    private int nodes() {
        return system.all().getFirst().isConnected() ? system.all().getFirst().nodes() : 0;
    }

    private ServerProcess launch(String name, int port, int route, int peer) throws IOException {
        Path home = Files.createDirectories(folder.resolve(name));
        Path resolver = Files.createDirectories(home.resolve("resolver"));
        Files.writeString(
                home.resolve("operator.conf"),
                Files.readString(TestingEnvironment.bootstrapDir().resolve("operator.conf")));
        return TestingNodeLauncher.start(Programs.reference(), port, home, """
                server_name: %s
                include ./operator.conf
                resolver: { type: full, dir: "%s", allow_delete: true, interval: "10m" }
                cluster: { name: c1, listen: "127.0.0.1:%d", routes: ["nats://127.0.0.1:%d"] }
                """.formatted(name, resolver, route, peer));
    }

    private Path resolverFile(String node, String publicKey) {
        return folder.resolve(node).resolve("resolver").resolve(publicKey + ".jwt");
    }
}
