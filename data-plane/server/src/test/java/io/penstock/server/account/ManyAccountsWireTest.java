package io.penstock.server.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Subscription;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.ClaimsDigest;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingIdentities;
import io.penstock.server.TestingProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** New and quiet accounts on three nodes under an operator. */
@Tag("wire")
class ManyAccountsWireTest {
    private static final int NODES = 3;

    @TempDir
    private static Path directory;

    private static TestingIdentities identities;
    private static TestingProcessCluster nodes;
    private static TestingClient system;

    @BeforeAll
    static void form() throws Exception {
        identities = new TestingIdentities(directory);
        nodes = new TestingProcessCluster(directory, NODES, identities, null);
        nodes.startAll();
        system = connect("sys", 0);
        push("first");
        try (TestingClient first = connect("first", 0)) {
            first.stream("FORMED", "'num_replicas':3");
        }
    }

    @AfterAll
    static void stop() {
        if (system != null) {
            system.close();
        }
        nodes.close();
    }

    @Test
    void aNewAccountsFirstRequestIsAnsweredThroughEveryNode() throws Exception {
        for (int i = 0; i < 3 * NODES; i++) {
            push("new" + i);
            try (TestingClient client = connect("new" + i, i % NODES)) {
                client.require("STREAM.CREATE.S", "{'name':'S','num_replicas':" + (i < NODES ? 1 : 3) + "}");
                client.require("CONSUMER.CREATE.S.C", TestingClient.consumerRequest("S", "C", "'max_deliver':1"));
                client.publish("S", 1, 1);
            }
        }
    }

    @Test
    void aNodeSendsOnlyTheJwtsInWhichTheAskersDigestDiffers() throws Exception {
        String account = push("packed");
        byte[] held = system.nats()
                .request("$SYS.REQ.CLAIMS.DIGEST", null, TestingClient.PATIENCE)
                .getData();
        ClaimsDigest same = ClaimsDigest.decode(held).orElseThrow();
        ClaimsDigest other = ClaimsDigest.decode(held).orElseThrow();
        other.add(account, "another token");

        assertThat(pack(held)).isEmpty();
        assertThat(pack(same.total())).isEmpty();
        assertThat(pack(other.encode())).contains(account).noneMatch(sent -> same.agreesOn(sent, other));
        assertThat(pack(other.total())).contains(account).hasSizeGreaterThan(2);
    }

    @Test
    void anAccountIsActiveWhenItsClientSendsAndNotWhileItIsSilent() throws Exception {
        String account = push("silent");
        try (TestingClient client = connect("silent", 1)) {
            assertThat(activeOnSecondNode()).contains(account);
            TestingClient.eventually()
                    .untilAsserted(() -> assertThat(activeOnSecondNode()).doesNotContain(account));
            client.require("INFO", "");
            assertThat(activeOnSecondNode()).contains(account);
        }
    }

    private static String activeOnSecondNode() {
        return system.request(
                        "$SYS.REQ.ACCOUNTS.ACTIVE", null, "{'server_name':'n1','within_ms':0}", TestingClient.PATIENCE)
                .required("data")
                .toString();
    }

    /** The accounts whose JWTs a node sends for this digest. */
    private static List<String> pack(byte[] digest) throws InterruptedException {
        Subscription answers = system.nats().subscribe(system.nats().createInbox());
        system.nats().publish("$SYS.REQ.CLAIMS.PACK", answers.getSubject(), digest);
        List<String> accounts = new ArrayList<>();
        while (true) {
            String line = TestingClient.text(answers.nextMessage(TestingClient.PATIENCE));
            if (line.isEmpty()) {
                return accounts;
            }
            accounts.add(line.substring(0, line.indexOf('|')));
        }
    }

    /** Makes an account that every node has stored and none has loaded. */
    private static String push(String name) throws IOException, InterruptedException {
        String account = identities.addAccount(name);
        String jwt = identities.signed(AccountClaims.builder(account, name)
                .limits(AccountLimits.UNLIMITED.withJetStream(
                        new JetStreamClaimLimits(-1, -1, -1, -1, -1, -1, -1, false)))
                .build());
        nodes.push(jwt);
        return account;
    }

    private static TestingClient connect(String name, int node) throws IOException, InterruptedException {
        return nodes.connect(node, name);
    }
}
