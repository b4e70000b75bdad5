package io.penstock.accountservice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.penstock.accountservice.TestingControlPlane.Answer;
import io.penstock.accountservice.issue.ConnectionEvidence;
import io.penstock.accountservice.operator.OperatorBootstrap;
import io.penstock.accountservice.operator.OperatorKeys;
import io.penstock.accountservice.operator.SystemUser;
import io.penstock.accountservice.store.Locks;
import io.penstock.accountservice.store.OperatorEntity;
import io.penstock.accountservice.store.StoredTokens;
import io.penstock.accountservice.sync.NodeClaims;
import io.penstock.accountservice.sync.SystemConnections;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.CredentialsFile;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.Permissions;
import io.penstock.claims.SigningKey;
import io.penstock.claims.UserLimits;
import io.penstock.support.sql.Sql;
import io.penstock.support.sql.Transaction;
import io.penstock.testkit.ServerProcess;
import io.quarkus.narayana.jta.QuarkusTransaction;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What must hold between the service and a node in operator mode, whoever's node it is. Tests share the node. */
@SuppressWarnings("try") // close() of a client may be interrupted; the test then fails anyway
abstract class NodeChecks {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Duration REFUSED = Duration.ofSeconds(2);
    private static final JetStreamOptions PATIENT =
            JetStreamOptions.builder().requestTimeout(LIMIT).build();

    private static ServerProcess node;
    static Path nodeFolder;

    @Inject
    SystemConnections system;

    @Inject
    SystemUser systemUser;

    @Inject
    OperatorKeys operatorKeys;

    @Inject
    OperatorBootstrap bootstrap;

    @Inject
    ConnectionEvidence evidence;

    @Inject
    Sql sql;

    @Inject
    Locks locks;

    private final TestingControlPlane controlPlane = new TestingControlPlane(TestingEnvironment.statementSecret());
    private String account;

    abstract Path executable();

    /** Whether the node reports what clients change. */
    boolean publishesAuditEvents() {
        return false;
    }

    @BeforeEach
    void startNode() throws IOException {
        if (node == null) {
            nodeFolder = Files.createTempDirectory(TestingEnvironment.folder(), "node");
            node = launch();
        }
        account = "acc_" + id();
        await().atMost(LIMIT).untilAsserted(() -> assertThat(brokerConnected()).isTrue());
    }

    @AfterAll
    static void stopNode() {
        if (node != null) {
            ServerProcess stopping = node;
            node = null;
            TestingNodeLauncher.stop(stopping);
        }
    }

    @Test
    void aNewAccountIsOnTheNodeAndItsUsersConnect() throws Exception {
        assertSynced(controlPlane.put("/accounts/" + account, Wishes.account(1, "acme", "active")), 1);
        assertSynced(putGroup("worker"), 0);
        try (Connection worker = connect(issue("worker", "w1").text("creds"))) {
            var subscription = worker.subscribe("jobs.w1.x");
            worker.publish("jobs.w1.x", "hello".getBytes(StandardCharsets.UTF_8));
            Message message = subscription.nextMessage(LIMIT);
            assertThat(message).isNotNull();
            assertThat(message.getData()).isEqualTo("hello".getBytes(StandardCharsets.UTF_8));
        }
    }

    @Test
    void theNodesCapacityCanBeRead() {
        var figures = controlPlane.get("/nodes").body().at("/nodes/0");
        assertThat(figures.path("name").asText()).isEqualTo("n1");
        assertThat(figures.path("storage_bytes").asLong()).isPositive();
        assertThat(figures.path("memory_bytes").asLong()).isPositive();
        assertThat(figures.path("connections").asLong()).isPositive();
    }

    @Test
    void theLedgerShowsWhoConnected() throws Exception {
        createAccountWithWorkers();
        Answer issued = issue("worker", "w1");
        String issuance = "/issuances/" + issued.text("issuance_id");
        assertThat(controlPlane.get(issuance).body().path("first_connected").isNull())
                .isTrue();
        try (Connection worker = connect(issued.text("creds"))) {
            assertThat(worker.getStatus()).isEqualTo(Connection.Status.CONNECTED);
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(controlPlane.get(issuance).text("first_connected"))
                            .isNotNull());
        }
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(controlPlane.get(issuance).text("last_disconnected"))
                        .isNotNull());
        assertThat(controlPlane.get(issuance).body().path("connections").asInt())
                .isEqualTo(1);
    }

    @Test
    void aRevokedUserIsDisconnectedAndKeptOut() throws Exception {
        createAccountWithWorkers();
        Answer issued = issue("worker", "w1");
        try (Connection worker = connect(issued.text("creds"))) {
            Answer revoked = controlPlane.post(
                    "/accounts/" + account + "/revocations",
                    Map.of("user_public_key", issued.text("user_public_key"), "reason", "leak"));
            assertSynced(revoked, 0);
            awaitClosed(worker);
        }
        assertRefused(issued.text("creds"));
        try (Connection other = connect(issue("worker", "w2").text("creds"))) {
            assertThat(other.getStatus()).isEqualTo(Connection.Status.CONNECTED);
        }
    }

    @Test
    void revokingAllStopsAllAndNewTokensWorkAtOnce() throws Exception {
        createAccountWithWorkers();
        Answer issued = issue("worker", "w1");
        try (Connection worker = connect(issued.text("creds"))) {
            controlPlane.post(
                    "/accounts/" + account + "/revocations", Map.of("user_public_key", "*", "reason", "leak"));
            awaitClosed(worker);
        }
        try (Connection later = connect(issue("worker", "w1").text("creds"))) {
            assertThat(later.getStatus()).isEqualTo(Connection.Status.CONNECTED);
        }
    }

    @Test
    void aRotatedKeysUsersStayAndAnAbandonedKeysUsersGo() throws Exception {
        createAccountWithWorkers();
        String rotate = groupPath("worker") + "/actions/rotate";
        Answer first = issue("worker", "w1");
        try (Connection worker = connect(first.text("creds"))) {
            assertSynced(controlPlane.post(rotate, Map.of("keep_previous_seconds", 3600)), 0);
            try (Connection second = connect(issue("worker", "w2").text("creds"))) {
                assertThat(second.getStatus()).isEqualTo(Connection.Status.CONNECTED);
            }
            worker.flush(LIMIT);
            assertThat(worker.getStatus()).isEqualTo(Connection.Status.CONNECTED);
            controlPlane.post(rotate, Map.of("keep_previous_seconds", 0));
            awaitClosed(worker);
        }
        assertRefused(first.text("creds"));
    }

    @Test
    void aSuspendedAccountsUsersGoAndItsDataStays() throws Exception {
        createAccountWithWorkers();
        Answer issued = issue("worker", "w1");
        try (Connection management = manage()) {
            management.jetStreamManagement(PATIENT).addStream(orders());
        }
        try (Connection worker = connect(issued.text("creds"))) {
            assertSynced(controlPlane.put("/accounts/" + account, Wishes.account(2, "acme", "suspended")), 2);
            awaitClosed(worker);
        }
        assertRefused(issued.text("creds"));
        try (Connection management = manage()) {
            assertThat(management.jetStreamManagement(PATIENT).getStreamNames()).containsExactly("ORDERS");
        }
        assertSynced(controlPlane.put("/accounts/" + account, Wishes.account(3, "acme", "active")), 3);
        try (Connection worker = connect(issued.text("creds"))) {
            assertThat(worker.getStatus()).isEqualTo(Connection.Status.CONNECTED);
        }
    }

    @Test
    void theControlPlanesUserManagesStreamsWritesAndSubscribes() throws Exception {
        createAccountWithWorkers();
        List<String> errors = new CopyOnWriteArrayList<>();
        Answer credential = controlPlane.post(
                "/accounts/" + account + "/management-credential", Map.of("ttl_seconds", 60, "purpose", "test"));
        try (Connection management = connect(credsOf(credential), errors)) {
            JetStreamManagement streams = management.jetStreamManagement(PATIENT);
            streams.addStream(orders());
            assertThat(streams.getStreamInfo("ORDERS").getConfiguration().getSubjects())
                    .containsExactly("orders.>");
            assertThat(management
                            .jetStream(PATIENT)
                            .publish("orders.new", new byte[0])
                            .getSeqno())
                    .isEqualTo(1);
            management.subscribe("orders.>");
            management.flush(LIMIT);
            assertThat(errors).isEmpty();
        }
    }

    @Test
    void aNodeThatLostItsClaimsOrWasGivenOlderOnesIsRepaired() throws Exception {
        createAccountWithWorkers();
        Answer issued = issue("worker", "w1");
        String publicKey = controlPlane.get("/accounts/" + account).text("public_key");
        Path stored = resolverFile(publicKey);
        String old = Files.readString(stored);
        controlPlane.post(
                "/accounts/" + account + "/revocations",
                Map.of("user_public_key", issued.text("user_public_key"), "reason", "leak"));
        String current = awaitOther(stored, old);

        stopNode();
        Files.writeString(stored, old);
        node = launch();
        await().atMost(LIMIT)
                .untilAsserted(() ->
                        assertThat(Files.readString(resolverFile(publicKey))).isEqualTo(current));
        assertRefused(issued.text("creds"));

        stopNode();
        Files.delete(resolverFile(publicKey));
        node = launch();
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(resolverFile(publicKey)).hasContent(current));
    }

    @Test
    void anOlderTokenPushedAgainIsRefused() throws Exception {
        createAccountWithWorkers();
        Answer issued = issue("worker", "w1");
        String publicKey = controlPlane.get("/accounts/" + account).text("public_key");
        String old = Files.readString(resolverFile(publicKey));
        controlPlane.post(
                "/accounts/" + account + "/revocations",
                Map.of("user_public_key", issued.text("user_public_key"), "reason", "leak"));
        String current = awaitOther(resolverFile(publicKey), old);
        node.allowError("older than the stored jwt");
        NodeClaims.Outcome pushed = system.all().getFirst().push(old);
        assertThat(pushed.errors()).isNotEmpty().allMatch(error -> error.contains("older than the stored jwt"));
        await().atMost(LIMIT)
                .untilAsserted(() ->
                        assertThat(system.all().getFirst().lookup(publicKey)).containsExactly(current));
        assertRefused(issued.text("creds"));
    }

    @Test
    void aRevocationThatTheDatabaseLostSurvivesTheNextChangeWithoutARestart() throws Exception {
        createAccountWithWorkers();
        Answer issued = issue("worker", "w1");
        AccountClaims stored =
                StoredTokens.account(controlPlane.get("/accounts/" + account).text("jwt"), account);
        long signedAt = stored.registered().issuedAt();
        await().atMost(LIMIT).until(() -> Instant.now().getEpochSecond() > signedAt);
        AccountClaims revoking = stored.toBuilder()
                .revocations(Map.of(issued.text("user_public_key"), signedAt + 60))
                .build();
        // A rewritten table looks like a restored one. The change is due before the nodes have the newer claims,
        // because the periodic comparison would otherwise find them.
        Transaction.run(() -> sql.execute("cluster account_service.account using account_pkey"));
        Transaction.run(() -> {
            locks.exclusive("sync|" + account);
            Transaction.run(() -> sql.update(
                    "update account_service.account set revision = revision + 1 where account_id = ?", account));
            String newer = operatorKeys.signAccount(revoking, signedAt + 1);
            assertThat(system.all().getFirst().push(newer).complete()).isTrue();
        });

        assertSynced(putGroup("other"), 0);

        assertRefused(issued.text("creds"));
    }

    @Test
    void aTenantReachesNothingOfTheSystemAccount() throws Exception {
        createAccountWithWorkers();
        controlPlane.put(groupPath("root"), Wishes.group("root", List.of(), List.of()));
        try (Connection root = connect(issue("root", "r").text("creds"))) {
            String publicKey = controlPlane.get("/accounts/" + account).text("public_key");
            for (String subject : List.of(
                    "$SYS.REQ.CLAIMS.LIST",
                    "$SYS.REQ.CLAIMS.UPDATE",
                    "$SYS.REQ.CLAIMS.DELETE",
                    "$SYS.REQ.ACCOUNT." + publicKey + ".CLAIMS.LOOKUP",
                    "$SYS.REQ.SERVER.PING.VARZ")) {
                assertThat(root.request(subject, new byte[0], Duration.ofMillis(500)))
                        .as(subject)
                        .isNull();
            }
            var events = root.subscribe("$SYS.>");
            root.flush(LIMIT);
            try (Connection other = connect(issue("worker", "w1").text("creds"))) {
                other.flush(LIMIT);
            }
            assertThat(events.nextMessage(Duration.ofMillis(500))).isNull();
        }
    }

    @Test
    void theServicesOwnUserMayDoNothingButItsWork() throws Exception {
        List<String> errors = new CopyOnWriteArrayList<>();
        SystemUser.Login login = systemUser.newLogin();
        byte[] seed = login.pair().seed();
        String creds = new String(CredentialsFile.write(login.jwt(), seed), StandardCharsets.US_ASCII);
        try (Connection connection = connect(creds, errors)) {
            connection.publish("$SYS.REQ.SERVER.PING.VARZ", new byte[0]);
            connection.subscribe("$SYS.SERVER.>");
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(errors)
                            .anyMatch(e ->
                                    e.toLowerCase(Locale.ROOT).contains("publish to \"$sys.req.server.ping.varz\""))
                            .anyMatch(e -> e.toLowerCase(Locale.ROOT).contains("subscription to \"$sys.server.>\"")));
        }
    }

    @Test
    void aDeletedAccountLeavesTheNodeAndItsKeysAreDestroyed() throws Exception {
        createAccountWithWorkers();
        Answer issued = issue("worker", "w1");
        String publicKey = controlPlane.get("/accounts/" + account).text("public_key");
        try (Connection worker = connect(issued.text("creds"))) {
            assertThat(controlPlane.delete("/accounts/" + account).status()).isEqualTo(202);
            awaitClosed(worker);
        }
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(
                                controlPlane.get("/accounts/" + account).text("state"))
                        .isEqualTo("deleted"));
        assertThat(resolverFile(publicKey)).doesNotExist();
        assertThat(TestingEnvironment.keystoreDir().resolve(account)).doesNotExist();
        assertRefused(issued.text("creds"));
        assertThat(controlPlane
                        .put("/accounts/" + account, Wishes.account(9, "acme", "active"))
                        .text("code"))
                .isEqualTo("account_deleted");
    }

    @Test
    void whatWasAskedWithoutANodeReachesItLater() throws Exception {
        stopNode();
        await().atMost(LIMIT).untilAsserted(() -> assertThat(brokerConnected()).isFalse());
        Answer created = controlPlane.put("/accounts/" + account, Wishes.account(1, "acme", "active"));
        assertThat(created.text("sync_state")).isEqualTo("failed");
        putGroup("worker");
        Answer issued = issue("worker", "w1");
        node = launch();
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(
                                controlPlane.get("/accounts/" + account).text("sync_state"))
                        .isEqualTo("synced"));
        try (Connection worker = connect(issued.text("creds"))) {
            assertThat(worker.getStatus()).isEqualTo(Connection.Status.CONNECTED);
        }
    }

    @Test
    void twoTenantsWithTheSameSubjectsSeeNothingOfEachOther() throws Exception {
        createAccountWithWorkers();
        String creds = issue("worker", "w1").text("creds");
        String first = account;
        account = "acc_" + id();
        createAccountWithWorkers();
        assertThat(account).isNotEqualTo(first);
        try (Connection one = connect(creds);
                Connection other = connect(issue("worker", "w1").text("creds"))) {
            var subscription = other.subscribe(">");
            var own = other.subscribe("jobs.w1.own");
            other.flush(LIMIT);
            one.publish("jobs.w1.x", new byte[] {1});
            one.flush(LIMIT);
            other.publish("jobs.w1.own", new byte[] {2});
            assertThat(own.nextMessage(LIMIT).getData()).containsExactly(2);
            assertThat(subscription.getPendingMessageCount()).isLessThanOrEqualTo(1);
        }
    }

    @Test
    void aNulInWhatAClientSaysOfItselfDoesNotKeepItOutOfTheLedger() {
        createAccountWithWorkers();
        Answer issued = issue("worker", "w1");
        String event = """
                {"client": {"acc": "%s", "user": "%s", "issuer_key": "%s", "lang": "g\\u0000o"}}
                """.formatted(
                        controlPlane.get("/accounts/" + account).text("public_key"),
                        issued.text("user_public_key"),
                        putGroup("worker").text("public_key"));
        evidence.accept("$SYS.ACCOUNT.A.CONNECT", event.getBytes(StandardCharsets.UTF_8));
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(controlPlane
                                .get("/issuances/" + issued.text("issuance_id"))
                                .text("client_lang"))
                        .isEqualTo("g\ufffdo"));
    }

    @Test
    void aNodeWithTheSystemAccountOfAnEarlierVersionGetsTheCurrentOneAndReportsChanges() throws Exception {
        stopNode();
        String earlier = QuarkusTransaction.requiringNew().call(this::storeSystemAccountWithoutAuditEvents);
        bootstrap.run();
        String current = Files.readString(TestingEnvironment.bootstrapDir().resolve("system-account.jwt"))
                .strip();
        assertThat(current).isNotEqualTo(earlier);
        nodeFolder = Files.createTempDirectory(TestingEnvironment.folder(), "node");
        node = launch(conf -> conf.replace(current, earlier));
        String system = JwtDecoder.decodeAccount(current).registered().subject();
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> this.system.all().getFirst().lookup(system).equals(List.of(current)));
        if (!publishesAuditEvents()) {
            stopNode(); // It may still disconnect the service, which would disturb the next test.
            return;
        }
        createAccountWithWorkers();
        assertSynced(controlPlane.put(groupPath("root"), Wishes.group("root", List.of(), List.of())), 0);
        try (Connection client = connect(issue("root", "deployer").text("creds"))) {
            // The subscription may still be on its way; a repeated create is reported too.
            await().atMost(LIMIT).untilAsserted(() -> {
                client.jetStreamManagement(PATIENT).addStream(orders());
                assertThat(controlPlane.get("/client-changes").body().path("data"))
                        .anyMatch(row -> row.path("account_id").asText().equals(account)
                                && row.at("/change/action").asText().equals("stream.create")
                                && row.at("/change/user_name").asText().equals("deployer"));
            });
        }
    }

    private String storeSystemAccountWithoutAuditEvents() throws InvalidTokenException {
        OperatorEntity operator = operatorKeys.operator();
        AccountClaims stored = JwtDecoder.decodeAccount(operator.systemAccountJwt);
        SigningKey key = stored.signingKeys().getFirst();
        Permissions rights = new Permissions(
                key.scope().template().permissions().publish(),
                new Permissions.Rules(
                        List.of("_INBOX.>", "$SYS.ACCOUNT.*.CONNECT", "$SYS.ACCOUNT.*.DISCONNECT"), List.of()),
                null);
        SigningKey.Scope role =
                new SigningKey.Scope(key.scope().role(), UserLimits.UNLIMITED.withPermissions(rights), "");
        operator.systemAccountJwt = operatorKeys.signAccount(
                AccountClaims.builder(operator.systemAccountPublicKey, "SYS")
                        .limits(AccountLimits.UNLIMITED)
                        .signingKeys(List.of(new SigningKey(key.key(), role)))
                        .build(),
                stored.registered().issuedAt() - 1);
        return operator.systemAccountJwt;
    }

    private void createAccountWithWorkers() {
        assertSynced(controlPlane.put("/accounts/" + account, Wishes.account(1, "acme", "active")), 1);
        assertSynced(putGroup("worker"), 0);
    }

    private Answer putGroup(String groupId) {
        return controlPlane.put(
                groupPath(groupId),
                Wishes.group(groupId, List.of("jobs.{{name()}}.>"), List.of("_INBOX.>", "jobs.>", ">")));
    }

    private Answer issue(String groupId, String name) {
        Answer issued = controlPlane.post(groupPath(groupId) + "/issue", Wishes.issue(id(), name, null));
        assertThat(issued.status()).isEqualTo(201);
        return issued;
    }

    private Connection manage() throws Exception {
        return connect(credsOf(controlPlane.post(
                "/accounts/" + account + "/management-credential", Map.of("ttl_seconds", 60, "purpose", "test"))));
    }

    private static String credsOf(Answer credential) {
        byte[] file = CredentialsFile.write(
                credential.text("jwt"), credential.text("seed").getBytes(StandardCharsets.US_ASCII));
        return new String(file, StandardCharsets.US_ASCII);
    }

    private Connection connect(String creds) throws Exception {
        return connect(creds, new CopyOnWriteArrayList<>());
    }

    private Connection connect(String creds, List<String> errors) throws Exception {
        return connect(creds, errors, LIMIT);
    }

    private Connection connect(String creds, List<String> errors, Duration patience) throws Exception {
        return Nats.connect(Options.builder()
                .server(TestingEnvironment.nodeUrl())
                .authHandler(Nats.staticCredentials(creds.getBytes(StandardCharsets.US_ASCII)))
                .noReconnect()
                .connectionTimeout(patience)
                .errorListener(new ErrorListener() {
                    @Override
                    public void errorOccurred(Connection connection, String error) {
                        errors.add(error);
                    }
                })
                .build());
    }

    private void assertRefused(String creds) {
        // The client waits for its whole patience though it has been refused: a short one, and again should that be
        // over first.
        await().atMost(LIMIT).until(() -> refusal(creds).contains("uthorization Violation"));
    }

    /** Why there is no connection. */
    private String refusal(String creds) {
        try (Connection connected = connect(creds, new CopyOnWriteArrayList<>(), REFUSED)) {
            throw new AssertionError("connected: " + connected.getServerInfo());
        } catch (Exception e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static void awaitClosed(Connection connection) {
        await().atMost(LIMIT).until(() -> connection.getStatus() == Connection.Status.CLOSED);
    }

    private static StreamConfiguration orders() {
        return StreamConfiguration.builder()
                .name("ORDERS")
                .subjects("orders.>")
                .storageType(StorageType.File)
                .build();
    }

    /** A request waits a moment for the nodes; on a busy machine they may take longer. */
    private void assertSynced(Answer answer, long generation) {
        assertThat(answer.status()).as(answer.body().toString()).isIn(200, 201);
        await().atMost(LIMIT).untilAsserted(() -> {
            Answer now = controlPlane.get("/accounts/" + account);
            assertThat(now.text("sync_state")).as(now.body().toString()).isEqualTo("synced");
            if (generation > 0) {
                assertThat(now.body().path("observed_generation").asLong()).isEqualTo(generation);
            }
        });
    }

    /** What a node holds once it is not this any more, and whole: a real server may still be writing it. */
    private static String awaitOther(Path file, String old) {
        String[] found = {old};
        await().atMost(LIMIT).ignoreExceptions().until(() -> {
            found[0] = Files.readString(file);
            return !found[0].equals(old) && JwtDecoder.decode(found[0]) != null;
        });
        return found[0];
    }

    private boolean brokerConnected() {
        return TestingControlPlane.health().toString().contains("\"connected\":true");
    }

    private ServerProcess launch() throws IOException {
        return launch(UnaryOperator.identity());
    }

    private ServerProcess launch(UnaryOperator<String> operatorConf) throws IOException {
        Path resolver = Files.createDirectories(nodeFolder.resolve("resolver"));
        Path conf = Files.writeString(
                nodeFolder.resolve("operator.conf"),
                operatorConf.apply(
                        Files.readString(TestingEnvironment.bootstrapDir().resolve("operator.conf"))));
        return TestingNodeLauncher.start(executable(), TestingEnvironment.nodePort(), nodeFolder, """
                server_name: n1
                include ./%s
                resolver: { type: full, dir: "%s", allow_delete: true, interval: "2m" }
                jetstream: { store_dir: "%s" }
                """.formatted(
                        conf.getFileName(), resolver, nodeFolder.resolve("js")));
    }

    private Path resolverFile(String publicKey) throws IOException {
        try (Stream<Path> files = Files.walk(nodeFolder.resolve("resolver"))) {
            return files.filter(file -> file.getFileName().toString().equals(publicKey + ".jwt"))
                    .findFirst()
                    .orElse(nodeFolder.resolve("resolver").resolve(publicKey + ".jwt"));
        }
    }

    private String groupPath(String groupId) {
        return "/accounts/" + account + "/signing-key-groups/" + groupId;
    }

    private static String id() {
        return UUID.randomUUID().toString().replace("-", "");
    }
}
