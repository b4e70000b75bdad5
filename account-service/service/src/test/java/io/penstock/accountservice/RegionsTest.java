package io.penstock.accountservice;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.accountservice.TestingControlPlane.Answer;
import io.penstock.accountservice.config.ServiceConfig;
import io.penstock.accountservice.custody.KeyVault;
import io.penstock.accountservice.operator.OperatorKeys;
import io.penstock.accountservice.sync.SystemConnections;
import io.penstock.accountservice.sync.TestingRegion;
import io.penstock.support.sql.Transaction;
import io.penstock.support.tls.OutgoingTls;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusMock;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The service with two scripted regions. Accounts are open in the first. */
@QuarkusTest
@QuarkusTestResource(TestingEnvironment.class)
class RegionsTest extends AccountTestBase {
    private static final String BALANCER = "$JS.API.META.BALANCER.";
    private static final String SIGNING = "/admin/keys/signing";

    @Inject
    ServiceConfig config;

    @Inject
    OutgoingTls tls;

    @Inject
    KeyVault vault;

    @Inject
    OperatorKeys operatorKeys;

    private TestingRegion home;
    private TestingRegion west;
    private TestingRegion.Link link;

    @BeforeEach
    void connect() throws IOException, InterruptedException {
        home = new TestingRegion("default");
        west = new TestingRegion("west");
        link = TestingRegion.connect(config, tls, home, west);
        QuarkusMock.installMockForType(link.system(), SystemConnections.class);
    }

    @AfterEach
    void disconnect() throws IOException, InterruptedException {
        link.close();
        home.close();
        west.close();
    }

    private Answer drain(String region) {
        return operator.post("/admin/clusters/actions", Map.of("region", region, "action", "drain", "node", " n2 "));
    }

    private Answer signing(String action, String publicKey, boolean force) {
        return operator.post(SIGNING + "/actions/" + action, Map.of("public_key", publicKey, "force", force));
    }

    /** A cursor from which this test's account is the first. */
    private Map<String, String> fromOwnAccount() {
        return Map.of("after", id.substring(0, id.length() - 1));
    }

    @Test
    void aBalancerActionGoesToTheNamedRegionAndIsAudited() {
        west.answer(BALANCER + "DRAIN", "{\"type\":\"t\",\"cluster\":\"west\",\"paused\":false}");
        west.answer(BALANCER + "INFO", "{\"paused\":true}");

        assertThat(ok(drain("west")).body()).hasToString("{\"region\":\"west\",\"balancer\":{\"paused\":false}}");
        assertThat(west.request(BALANCER + "DRAIN")).isEqualTo("{\"cluster\":\"west\",\"node\":\"n2\"}");
        assertThat(audited("cluster.drain_requested")).contains("west", "n2");
        assertThat(drain("").text("detail")).contains("default, west");
        assertThat(api.post("/clusters/actions", Map.of("region", "west", "action", "info"))
                        .status())
                .isEqualTo(422);
        assertThat(home.request(BALANCER + "DRAIN")).isNull();

        JsonNode clusters = api.get("/clusters").body().get("clusters");
        assertThat(clusters.at("/0/problem").asText()).contains("No metadata leader answers");
        assertThat(clusters.at("/1/balancer/paused").asBoolean()).isTrue();

        Map.of(
                        10008,
                        "503 The cluster has no metadata leader.",
                        10044,
                        "422 Region west has no node named \"n2\".",
                        10003,
                        "422 The cluster refuses: too few nodes.")
                .forEach((code, expected) -> {
                    west.answer(
                            BALANCER + "DRAIN",
                            "{\"error\":{\"err_code\":" + code + ",\"description\":\"too few nodes\"}}");
                    Answer refused = drain("west");
                    assertThat(refused.status() + " " + refused.text("detail")).isEqualTo(expected);
                });
    }

    @Test
    void changesOfKeptItemsAndAppliedRecoveriesAreAuditedButAPreviewIsNot() {
        String path = "/admin/clusters/store-actions";
        west.answer("$JS.API.META.STORE.RESTORE", "{\"stream\":\"COPY\"}");

        Answer restored = operator.post(
                path, Map.of("region", "west", "action", "restore", "node", "n2", "id", id, "name", "COPY"));
        ok(operator.post(
                path, Map.of("region", "west", "action", "recover", "lost", List.of("applied"), "apply", true)));
        ok(operator.post(path, Map.of("region", "west", "action", "recover", "lost", List.of("previewed"))));

        assertThat(restored.body().at("/answer/stream").asText()).isEqualTo("COPY");
        assertThat(west.request("$JS.API.META.STORE.RESTORE")).contains("\"cluster\":\"west\"");
        assertThat(audited("store.restore_requested")).contains("west", "n2", id, "COPY");
        assertThat(audited("cluster.recover_requested")).contains("applied");
    }

    @Test
    void trafficIsCoveredOnlyIfEveryRegionNamesItsActiveAccounts() {
        createAccount();
        String path = "/connected-accounts?traffic=true&since=" + Instant.now().getEpochSecond();
        west.answer("$SYS.REQ.ACCOUNTS.ACTIVE", "{\"data\":[\"" + accountKey + "\"]}");

        assertThat(api.get(path).body().toString()).contains(id).doesNotContain("covers_traffic");
        home.answer("$SYS.REQ.ACCOUNTS.ACTIVE", "{\"data\":[]}");
        assertThat(api.get(path).text("covers_traffic")).isEqualTo("true");
    }

    @Test
    void aPushOnRequestNamesTheAccountsThatTheirRegionRefuses() {
        createAccount();
        home.refuse(accountKey, true);

        Answer pushed = ok(operator.post("/admin/accounts/actions/push", fromOwnAccount()));

        assertThat(pushed.body().at("/failed/0/account_id").asText()).isEqualTo(id);
        assertThat(pushed.body().at("/failed/0/error").asText()).isEqualTo("region default: node default1: refused");
    }

    @Test
    void aSigningKeyIsRetiredOnlyAfterEveryRegionHasTakenItsSuccessor() {
        createAccount();
        Answer before = operator.get(SIGNING);
        String old = before.text("active");
        String metering = Transaction.call(operatorKeys::operator).meteringAccountPublicKey;
        west.refuse(metering, true);
        assertThat(signing("switch", old, false).text("code")).isEqualTo("nodes_behind");
        west.refuse(metering, false);
        west.refuse(accountKey, true);

        Answer switched = ok(signing("switch", old, false));
        String active = switched.text("active");
        assertThat(before.body().get("standby").toString()).contains(active);
        assertThat(switched.text("previous")).isEqualTo(old);
        assertThat(switched.body().get("standby")).hasSize(1);
        assertThat(ok(signing("switch", old, false)).text("active")).isEqualTo(active);
        assertThat(signing("switch", active, false).text("code")).isEqualTo("rotation_unfinished");

        ok(operator.post(SIGNING + "/actions/sign-accounts", fromOwnAccount()));
        assertThat(home.claims(accountKey).issuer()).isEqualTo(active);
        assertThat(signing("retire", old, false).text("code")).isEqualTo("accounts_left");

        Answer retired = ok(signing("retire", old, true));
        assertThat(west.claims(metering).issuer()).isEqualTo(active);
        assertThat(retired.text("previous")).isNull();
        assertThat(Transaction.call(operatorKeys::signingKeys))
                .hasSize(3)
                .contains(active)
                .doesNotContain(old);
        assertThat(vault.versions("operator", "signing")).hasSize(3);
        assertThat(TestingEnvironment.bootstrapDir().resolve("operator.jwt"))
                .content()
                .contains(Transaction.call(operatorKeys::operator).jwt);
    }
}
