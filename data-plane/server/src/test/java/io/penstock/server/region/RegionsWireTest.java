package io.penstock.server.region;

import static io.penstock.server.TestingSites.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.nats.client.ConsumerContext;
import io.nats.client.ErrorListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.penstock.broker.Management;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingIdentities;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProcessCluster;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingSites;
import io.penstock.testkit.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster in the east and a node alone in the west, used with the nats CLI. The steps share them, as starting takes long. */
@Tag("regions")
class RegionsWireTest {
    private static final int EAST_NODES = 3;

    /** The gateway ports of the east's nodes and of the west, then the east's route ports and the west's leaf port. */
    private final List<Integer> ports = FreePorts.take(2 * EAST_NODES + 2);

    private final List<TestingNodeProcess> easts = new ArrayList<>();

    @TempDir
    Path directory;

    private TestingIdentities identities;
    private String accountJwt;
    private TestingSites sites;
    private TestingNodeProcess west;
    private TestingClient inEast;
    private TestingClient inWest;

    @Test
    void oneAccountSpansTwoRegionsAndOutlivesTheLossOfOne() throws Exception {
        identities = new TestingIdentities(directory);
        try (TestingSites opened = new TestingSites(directory)) {
            sites = opened;
            start();
            streamsOfEitherRegionWorkFromTheOther();
            aStreamRepublishesIntoOneOfTheOtherRegionAcrossAChangeOfLeader();
            bucketsAndBackupsWorkFromTheOtherRegion();
            anEdgeOfOneRegionExchangesMessagesWithTheOther();
            clientsSeeNoRequestBetweenRegions();
            aWorkerKeepsItsPositionAndItsPermissionsInAFailover();
            managementReadsTheSupersededStreamFromTheSuccessorsRegion();
            aQueueSwitchesAndReturnsInPlace();
            bucketsKeepTheirNamesInAFailover();
            aMirrorTakesOverFromADeadRegion();
            theReturnShowsAConflictAndKeepsBothCopies();
            claimsCloseARegion();
        }
    }

    private void start() throws Exception {
        accountJwt = identities.signed(AccountClaims.builder(identities.account(), "A")
                .limits(AccountLimits.UNLIMITED.withJetStream(
                        new JetStreamClaimLimits(-1, -1, -1, -1, -1, -1, -1, false)))
                .signingKeys(List.of(identities.addManagement()))
                .build());
        for (int i = 0; i < EAST_NODES; i++) {
            String cluster = "cluster { name: east, listen: \"127.0.0.1:%d\", routes: [%s] }\n"
                    .formatted(ports.get(EAST_NODES + 1 + i), urls(ports.subList(EAST_NODES + 1, ports.size() - 1)));
            easts.add(
                    sites.start(TestingProgram.OURS, "e" + i, configuration("east", "e" + i, ports.get(i)) + cluster));
        }
        // The west starts later, and is killed.
        easts.forEach(node -> node.allowError("Error connecting to gateway \"west\""));
        west = sites.start(
                TestingProgram.OURS,
                "w",
                configuration("west", "w", ports.get(EAST_NODES))
                        + "leafnodes { listen: \"127.0.0.1:%d\", authorization { timeout: 5 } }\n"
                                .formatted(ports.getLast()));
        easts.forEach(TestingNodeProcess::awaitReady);
        west.awaitReady();
        inEast = connect(easts.getFirst(), "a");
        inWest = connect(west, "a");
        awaitRegions();
    }

    private String configuration(String region, String node, int port) {
        String preload = "resolver_preload { ";
        return identities
                        .configuration(directory.resolve(node).resolve("jwt"))
                        .replace(preload, preload + identities.account() + ": " + accountJwt + ", ")
                + """
                authorization { timeout: 10 }
                jetstream { store_dir: "@STORE@", domain: all }
                gateway { name: %s, listen: "127.0.0.1:%d", authorization { timeout: 5 }
                          gateways: [{ name: east, urls: [%s] }, { name: west, urls: [%s] }] }
                """.formatted(region, port, urls(ports.subList(0, EAST_NODES)), urls(List.of(ports.get(EAST_NODES))));
    }

    private static String urls(List<Integer> ports) {
        return ports.stream().map(port -> "\"nats://127.0.0.1:" + port + "\"").collect(Collectors.joining(", "));
    }

    private TestingClient connect(TestingNodeProcess node, String user) throws IOException, InterruptedException {
        return new TestingClient(sites.connect(
                node,
                Options.builder()
                        .inboxPrefix(user.equals("management") ? Management.INBOX_PREFIX : "_INBOX.")
                        .authHandler(
                                Nats.credentials(identities.credentials(user).toString()))));
    }

    private void awaitRegions() throws Exception {
        // Each node dials for itself, and the west knows a stream's subjects only once its leader has connected.
        for (TestingNodeProcess node : easts) {
            try (TestingClient client = connect(node, "a")) {
                TestingSites.settle(inWest.nats(), client.nats());
            }
        }
        for (TestingClient client : List.of(inEast, inWest)) {
            await("both regions", () -> {
                JsonNode info = client.attempt("INFO");
                return info.has("streams") && !info.has("missing_regions");
            });
        }
    }

    /** What the CLI prints, if it ends as expected. */
    private String cli(boolean succeeds, TestingNodeProcess node, String line)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                TestingProcessCluster.cli().toString(),
                "--no-context",
                "--timeout=30s",
                "--server=nats://127.0.0.1:" + node.port("nats"),
                "--creds=" + identities.credentials("a")));
        command.addAll(List.of(line.split(" ")));
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor() == 0).as("nats %s: %s", line, text).isEqualTo(succeeds);
        return text;
    }

    private String east(String line) throws IOException, InterruptedException {
        return cli(true, easts.getLast(), line);
    }

    private String west(String line) throws IOException, InterruptedException {
        return cli(true, west, line);
    }

    private void streamsOfEitherRegionWorkFromTheOther() throws Exception {
        east("stream add ORDERS --subjects=orders.> --cluster=west --defaults");
        inWest.stream("LOG", "'subjects':['log'],'num_replicas':3,'placement':{'cluster':'east'}");
        inEast.stream("COPY", "'mirror':{'name':'ORDERS'},'num_replicas':3");
        assertThat(cli(false, west, "stream add X --subjects=x --cluster=south --defaults"))
                .contains("no suitable peers for placement", "is no region of this account", "(10005)");
        inEast.publish("orders.new", 1, 100);
        inWest.publish("log", 1, 100);

        east("consumer add ORDERS c --pull --defaults");
        assertThat(east("consumer next ORDERS c --count=2 --raw").lines()).containsExactly("1", "2");
        inEast.await("CONSUMER.INFO.ORDERS.c", "/ack_floor/stream_seq", 2);
        assertThat(inWest.texts("LOG", 100)).isEqualTo(TestingClient.numbers(1, 100));
        assertThat(west("--js-domain=all stream ls --names").lines()).containsExactly("COPY", "LOG", "ORDERS");
        assertThat(east("stream report")).contains("COPY", "LOG", "ORDERS");
        assertThat(inWest.require("INFO", "").get("streams").asInt()).isEqualTo(3);
    }

    private void bucketsAndBackupsWorkFromTheOtherRegion() throws Exception {
        west("kv add K --cluster=east --replicas=3");
        west("kv put K key value");
        // Any replica answers a direct get, and the put may have been committed without it.
        TestingClient.eventually()
                .untilAsserted(() -> assertThat(west("kv get K key --raw")).isEqualTo("value"));

        byte[] content = new byte[1 << 20];
        new Random(1).nextBytes(content);
        Files.write(directory.resolve("file"), content);
        east("object add O --cluster=west");
        east("object put O file --no-progress");
        east("object get O file --output=got --no-progress");
        assertThat(directory.resolve("got")).hasBinaryContent(content);

        east("stream backup OBJ_O backup --no-progress");
        east("object rm O -f");
        east("stream restore backup --no-progress");
        JsonNode restored = inEast.require("STREAM.INFO.OBJ_O", "");
        assertThat(restored.at("/cluster/name").asText()).isEqualTo("west");
        assertThat(restored.at("/state/bytes").asLong()).isGreaterThan(content.length);
    }

    private void anEdgeOfOneRegionExchangesMessagesWithTheOther() throws Exception {
        TestingNodeProcess edge = sites.start(
                TestingProgram.REFERENCE, "edge", """
                jetstream { store_dir: "@STORE@", domain: edge }
                leafnodes { remotes: [{ url: "nats-leaf://127.0.0.1:%d", credentials: "%s" }] }
                """.formatted(ports.getLast(), identities.credentials("a")));
        TestingClient atEdge = new TestingClient(sites.connect(edge, Options.builder()));
        TestingSites.settle(atEdge.nats(), inEast.nats());
        atEdge.publish("log", 101, 110);
        inEast.awaitMessages("LOG", 110);

        atEdge.stream("EDGE", "'subjects':['edge']");
        atEdge.publish("edge", 1, 10);
        inEast.stream("FROM_EDGE", "'mirror':{'name':'EDGE','external':{'api':'$JS.edge.API'}}");
        atEdge.stream("FROM_EAST", "'mirror':{'name':'LOG','external':{'api':'$JS.all.API'}}");
        inEast.awaitMessages("FROM_EDGE", 10);
        atEdge.awaitMessages("FROM_EAST", 110);
        edge.close();
    }

    private void aStreamRepublishesIntoOneOfTheOtherRegionAcrossAChangeOfLeader() throws Exception {
        inEast.stream("AGAIN", "'subjects':['again'],'num_replicas':3");
        inWest.stream("FIRST", "'subjects':['first'],'republish':{'src':'first','dest':'again'}");
        awaitRegions();
        inWest.publish("first", 1, 10);
        inEast.require("STREAM.LEADER.STEPDOWN.AGAIN", "");
        inWest.publish("first", 11, 30);
        inEast.awaitMessages("AGAIN", 30);
        assertThat(inEast.texts("AGAIN", 30)).isEqualTo(TestingClient.numbers(1, 30));
        inWest.require("STREAM.DELETE.FIRST", "");
        inEast.require("STREAM.DELETE.AGAIN", "");
    }

    private void clientsSeeNoRequestBetweenRegions() throws Exception {
        Subscription all = inWest.nats().subscribe(">");
        TestingSites.settle(inEast.nats(), inWest.nats());
        inEast.require("STREAM.LIST", "");
        inEast.require("STREAM.INFO.ORDERS", "");
        TestingSites.settle(inEast.nats(), inWest.nats());
        while (all.getPendingMessageCount() > 0) {
            Message message = all.nextMessage(TestingSites.PATIENCE);
            assertThat(message.getSubject()).doesNotStartWith("$JS.REGION.").doesNotContain("_penstock");
        }
        all.unsubscribe();
        assertThat(cli(false, west, "sub orders.> --queue=_sys_penstock_publish_x --count=1"))
                .containsIgnoringCase("permissions violation");
    }

    private void failOverToTheEast(String origin, String mirror) throws Exception {
        inEast.stream(
                mirror, "'mirror':{'name':'" + origin + "'},'num_replicas':3,'metadata':{'penstock.failover':'true'}");
        inEast.await(
                "STREAM.INFO." + mirror,
                "/state/last_seq",
                inWest.require("STREAM.INFO." + origin, "").at("/state/last_seq"));
        inEast.require("STREAM.PROMOTE." + mirror, "");
        inWest.await("STREAM.INFO." + origin, "/cluster/name", "east");
        String delete = "$JS.region-west.API.STREAM.DELETE." + origin;
        JsonNode deleted = inWest.request(delete, null, "", TestingClient.PATIENCE);
        assertThat(deleted.path("success").asBoolean()).as("%s", deleted).isTrue();
        awaitRegions();
    }

    private void aWorkerKeepsItsPositionAndItsPermissionsInAFailover() throws Exception {
        String settings = "'subjects':['job'],'retention':'workqueue'";
        inWest.stream("JOBS", settings);
        inWest.consumer("JOBS", "c", "'max_deliver':5");
        inWest.publish("job", 1, 3);
        identities.addUser(
                "worker",
                List.of(
                        "$JS.API.*.INFO.JOBS",
                        "$JS.API.*.INFO.JOBS.c",
                        "$JS.API.CONSUMER.MSG.NEXT.JOBS.c",
                        "$JS.ACK.JOBS.c.>"),
                List.of());
        ConsumerContext worker = connect(west, "worker").nats().getConsumerContext("JOBS", "c");
        worker.next(TestingSites.PATIENCE).ackSync(TestingSites.PATIENCE);

        failOverToTheEast("JOBS", "JOBS_EAST");
        for (String verb : List.of("CREATE", "UPDATE")) {
            JsonNode declared = inWest.require("STREAM." + verb + ".JOBS", "{'name':'JOBS'," + settings + "}");
            assertThat(declared.at("/config/name").asText()).isEqualTo("JOBS");
            assertThat(declared.at("/config/num_replicas").asInt()).isEqualTo(1);
            assertThat(declared.at("/cluster/replicas")).hasSize(2);
        }
        Message job = worker.next(TestingSites.PATIENCE);
        assertThat(TestingClient.text(job)).isEqualTo("2");
        job.ackSync(TestingSites.PATIENCE);

        identities.addUser("denied", List.of(), List.of("$JS.API.STREAM.PURGE.JOBS"));
        CompletableFuture<String> refusal = new CompletableFuture<>();
        ErrorListener listener = new ErrorListener() {
            @Override
            public void errorOccurred(Connection connection, String error) {
                refusal.complete(error);
            }
        };
        west.allowError("Publish Violation");
        Connection denied = Nats.connect(Options.builder()
                .server("nats://127.0.0.1:" + west.port("nats"))
                .connectionTimeout(TestingSites.PATIENCE)
                .authHandler(Nats.credentials(identities.credentials("denied").toString()))
                .errorListener(listener)
                .build());
        try (TestingClient client = new TestingClient(denied)) {
            client.nats().publish("$JS.API.STREAM.PURGE.JOBS_EAST", "_INBOX.purge", new byte[0]);
            await("the purge to be refused", refusal::isDone);
        }
        assertThat(refusal.join()).containsIgnoringCase("permissions violation");
        inEast.awaitMessages("JOBS", 1);
        inEast.require("STREAM.DELETE.JOBS_EAST", "");
    }

    /** Of two leaders of the promoted stream, at least one does not lead the metadata. */
    private void managementReadsTheSupersededStreamFromTheSuccessorsRegion() throws Exception {
        inWest.stream("OLD", "'subjects':['old']");
        inWest.publish("old", 1, 1);
        inEast.stream("NEW", "'num_replicas':3,'mirror':{'name':'OLD'},'metadata':{'penstock.failover':'true'}");
        inEast.awaitMessages("NEW", 1);
        inEast.require("STREAM.PROMOTE.NEW", "");
        inEast.require("STREAM.PURGE.NEW", "");
        try (TestingClient management = connect(easts.getFirst(), "management")) {
            management.require("STREAM.MSG.GET.OLD", "{'seq':1}");
            String first =
                    inEast.require("STREAM.INFO.NEW", "").at("/cluster/leader").asText();
            inEast.require("STREAM.LEADER.STEPDOWN.NEW", "");
            await(
                    "another leader",
                    () -> !inEast.attempt("STREAM.INFO.NEW")
                            .at("/cluster/leader")
                            .asText(first)
                            .equals(first));
            management.require("STREAM.MSG.GET.OLD", "{'seq':1}");
        }
        inWest.require("STREAM.DELETE.OLD", "");
        inEast.require("STREAM.DELETE.NEW", "");
    }

    private void aQueueSwitchesAndReturnsInPlace() throws Exception {
        inEast.stream("HOME", "'subjects':['home'],'retention':'workqueue','num_replicas':3");
        inEast.consumer("HOME", "c", "'max_deliver':5");
        inEast.publish("home", 1, 4);
        inWest.stream("AWAY", "'mirror':{'name':'HOME'},'metadata':{'penstock.failover':'true'}");
        ConsumerContext worker = inEast.nats().getConsumerContext("HOME", "c");
        try (TestingClient management = connect(easts.getFirst(), "management")) {
            List<String> names = List.of("HOME", "AWAY", "HOME", "AWAY");
            for (int i = 1; i < names.size(); i++) {
                String standby = names.get(i);
                await(
                        "a cut",
                        () -> management
                                .attempt("STREAM.INFO." + standby)
                                .path("failover")
                                .has("copied_at"));
                management.require("STREAM.PROMOTE." + standby, "{'planned':true}");
                if (i < names.size() - 1) {
                    management.require("STREAM.DEMOTE." + names.get(i - 1), "");
                }
                awaitRegions();
                finish(worker, i);
            }

            await(
                    "the record",
                    () -> management
                            .attempt("STREAM.INFO.HOME")
                            .at("/config/metadata")
                            .has("penstock.superseded"));
            management.require("STREAM.DELETE.AWAY", "");
            management.await("STREAM.INFO.HOME", "/superseded_by/missing", true);
            assertThat(management
                            .require("STREAM.UNCOPIED.HOME", "")
                            .get("messages")
                            .asInt())
                    .isEqualTo(2);
            management.require("STREAM.PROMOTE.HOME", "");
            awaitRegions();
            finish(worker, 3);
            management.require("STREAM.DELETE.HOME", "");
        }
    }

    private static void finish(ConsumerContext worker, int number) throws Exception {
        Message job = worker.next(TestingSites.PATIENCE);
        assertThat(TestingClient.text(job)).isEqualTo(Integer.toString(number));
        job.ackSync(TestingSites.PATIENCE);
    }

    private void bucketsKeepTheirNamesInAFailover() throws Exception {
        west("kv add F");
        west("kv put F key old");
        failOverToTheEast("KV_F", "KV_F_EAST");
        assertThat(west("kv get F key --raw")).isEqualTo("old");
        west("kv update F key new 1");
        assertThat(west("kv history F key")).contains("new").doesNotContain("old");
        inEast.require("STREAM.DELETE.KV_F_EAST", "");

        west("object add F");
        west("object put F file --no-progress");
        failOverToTheEast("OBJ_F", "OBJ_F_EAST");
        west("object get F file --output=moved --no-progress");
        assertThat(directory.resolve("moved")).hasSameBinaryContentAs(directory.resolve("file"));
        west("object rm F file -f");
        inEast.awaitMessages("OBJ_F", 1);
        inEast.require("STREAM.DELETE.OBJ_F_EAST", "");
    }

    private void aMirrorTakesOverFromADeadRegion() throws Exception {
        inEast.awaitMessages("COPY", 100);
        west.close();
        inEast.await("STREAM.INFO.ORDERS", "/error/err_code", 10194);
        assertThat(cli(false, easts.getLast(), "stream info ORDERS")).contains("region \"west\" is unreachable");
        assertThat(inEast.require("STREAM.LIST", "").get("missing").toString()).isEqualTo("[\"OBJ_O\",\"ORDERS\"]");

        assertThat(inEast.require("STREAM.PROMOTE.COPY", "")
                        .at("/config/subjects/0")
                        .asText())
                .isEqualTo("orders.>");
        inEast.publish("orders.new", 101, 200);
        east("stream add BOTH --subjects=both --defaults");
        inEast.publish("both", 1, 1);
    }

    /** The west starts without its gateways first, and makes a stream that the east has made too. */
    private void theReturnShowsAConflictAndKeepsBothCopies() throws Exception {
        String joined = configuration("west", "w", ports.get(EAST_NODES));
        west = sites.start(TestingProgram.OURS, "w", joined.substring(0, joined.indexOf("gateway {")));
        west.awaitReady();
        inWest = connect(west, "a");
        inWest.stream("BOTH", "'subjects':['both']");
        inWest.publish("both", 1, 2);
        west.close();
        west = sites.start(TestingProgram.OURS, "w", joined);
        inWest = connect(west, "a");
        awaitRegions();

        inEast.await("STREAM.INFO.ORDERS", "/superseded_by/stream", "COPY");
        inWest.publish("orders.new", 201, 300);
        assertThat(inWest.texts("COPY", 300)).isEqualTo(TestingClient.numbers(1, 300));
        assertThat(inEast.texts("ORDERS", 100)).isEqualTo(TestingClient.numbers(1, 100));

        inEast.await("STREAM.INFO.BOTH", "/conflicts/0/region", "west");
        west.awaitLog("stream BOTH of account " + identities.account() + " conflicts with stream BOTH in region east");
        assertThat(west.get("metrics").body()).containsPattern("penstock_jetstream_region_conflicts\\S* 1(\\.0)?\n");
        inEast.publish("both", 2, 5);
        inEast.awaitMessages("BOTH", 5);
        inWest.awaitMessages("BOTH", 2);
        assertThat(east("--js-domain=region-west stream get BOTH 2")).contains("Item: BOTH#2");
        east("--js-domain=region-west stream rm BOTH -f");
        inWest.awaitMessages("BOTH", 5);
    }

    private void claimsCloseARegion() throws Exception {
        String jwt = identities.accountJwt("penstock-region:east");
        TestingClient operator = connect(west, "sys");
        assertThat(operator.request("$SYS.REQ.CLAIMS.UPDATE", null, jwt, TestingSites.PATIENCE)
                        .toString())
                .contains("jwt updated");
        await("the client in the west to be closed", () -> inWest.nats().getStatus() == Connection.Status.CLOSED);
        assertThat(cli(false, west, "stream ls")).containsIgnoringCase("authorization violation");
        await(
                "the placement to be refused",
                () -> inEast.ask("STREAM.CREATE.X", "{'name':'X','placement':{'cluster':'west'}}")
                                .at("/error/err_code")
                                .asInt()
                        == 10005);
        inEast.awaitMessages("ORDERS", 100);
    }
}
