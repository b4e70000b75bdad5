package io.penstock.controlplane.provisioning.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.claims.ActivationClaims;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.ShareKind;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.SampleOf;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingAccountService;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The settings of exports and imports, in the API and in the claims. Bodies are relaxed JSON. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class SharingSettingsTest extends ApiTest {
    private Tenant tenant;
    private ApiClient api;

    @BeforeEach
    void signUp() {
        tenant = Tenant.signedUp(base, "settings");
        api = tenant.api();
    }

    @Test
    void everySettingOfAnExportIsKeptUntilAPatchNamesIt() {
        String settings =
                "description:'prices',token_required:false,account_token_position:2,allow_trace:true,advertise:true";
        Answer made = create(
                tenant.account(),
                "exports",
                "name:'svc',subject:'svc.*',type:'service',response_type:'chunked',service_latency:{sampling:40,subject:'lat'},"
                        + settings);
        String path = "/v1/exports/" + made.text("id");

        assertHas(
                patch(path, "name:'new'").body(),
                "name:'new',response_type:'chunked',service_latency:{sampling:40,subject:'lat'}," + settings);
        assertHas(
                claims().exports().get(0),
                "name:'new',subject:'svc.*',type:'service',response_type:'Chunked',latency:{sampling:40,results:'lat'},"
                        + settings);

        String plain = "token_required:true,account_token_position:0,allow_trace:false,advertise:false";
        patch(path, "description:null,response_type:null,service_latency:null," + plain);
        assertHas(
                api.get(tenant.accountPath() + "/exports").body().at("/data/0"),
                "description:'',response_type:'singleton',service_latency:null,share_count:0," + plain);
        assertThat(claims().exports().get(0).has("latency")).isFalse();

        create(tenant.account(), "exports", "name:'other',subject:'other',type:'service'");
        assertThat(patch(path, "subject:'*'").code()).isEqualTo("subject_overlap");
    }

    @Test
    void anImportWithItsOwnTokenStaysWithinThatToken() throws SQLException {
        long end = Instant.now().plus(Duration.ofDays(1)).getEpochSecond();
        try (NKeyPair exporter = NKeyPair.generate(KeyType.ACCOUNT, new SecureRandom())) {
            String token = activation(exporter, "a.*", end);
            Answer made = create(
                    tenant.account(),
                    "imports",
                    "name:'in',type:'service',subject:'a.b',local_subject:'here',share_connection_info:true,remote_public_key:'%s',activation_token:'%s'"
                            .formatted(exporter.publicKey(), token));
            String path = "/v1/imports/" + made.text("id");
            assertHas(made.body(), "activation:'own_token',state:'active',remote_account_id:null");
            assertThat(Instant.parse(made.text("expires_at"))).isEqualTo(Instant.ofEpochSecond(end));
            assertThat(made.raw().body()).doesNotContain(token);

            assertThat(field(patch(path, "subject:'b.c'"))).isEqualTo("activation_token");
            patch(path, "subject:'a.c',name:'new'");
            assertHas(
                    claims().imports().get(0),
                    "name:'new',subject:'a.c',local_subject:'here',share:true,allow_trace:false,token:'" + token + "'");

            PostgresResource.force(
                    "update account_import set expires_at = '2020-01-01' where id = '" + made.text("id") + "'");
            assertThat(api.get(path).text("state")).isEqualTo("revoked");
            String next = activation(exporter, "b.*", 0);
            assertHas(
                    patch(
                                    path,
                                    "subject:'b.c',local_subject:null,share_connection_info:false,activation_token:'"
                                            + next + "'")
                            .body(),
                    "state:'active',expires_at:null");
            assertHas(claims().imports().get(0), "subject:'b.c',local_subject:'',share:false,token:'" + next + "'");
        }
    }

    @Test
    void anImportByShareStaysWithinTheShare() {
        String other = account("other");
        String export = "/v1/exports/"
                + create(other, "exports", "name:'e',subject:'e.>',type:'stream'")
                        .text("id");
        Answer share = api.post(export + "/shares", Map.of("target_account_id", tenant.account(), "expires_in", "1h"));
        String wish = "name:'in',share_id:'" + share.text("id") + "',";
        assertThat(Durations.parse(share.text("expires_in"))).hasHours(1);
        assertThat(field(create(tenant.account(), "imports", wish + "type:'service'")))
                .isEqualTo("type");
        assertThat(field(create(tenant.account(), "imports", wish + "type:'stream',subject:'>'")))
                .isEqualTo("subject");
        assertThat(field(create(tenant.account(), "imports", wish + "type:'stream',activation_token:'x'")))
                .isEqualTo("activation_token");

        Answer made = create(tenant.account(), "imports", wish + "type:'stream',subject:'e.a',allow_trace:true");
        String path = "/v1/imports/" + made.text("id");
        assertThat(made.text("remote_account_id")).isEqualTo(other);
        assertThat(made.text("expires_at")).isEqualTo(share.text("expires_at"));
        assertThat(field(patch(path, "subject:'f.a'"))).isEqualTo("subject");
        assertHas(patch(path, "subject:'e.b'").body(), "subject:'e.b',allow_trace:true,activation:'share'");
        assertHas(claims().imports().get(0), "subject:'e.b',allow_trace:true,share:false");
        assertThat(api.get(export).text("share_count")).isEqualTo("1");

        api.post(tenant.accountPath() + "/offers/" + share.text("id") + "/actions/decline", Map.of());
        assertThat(create(tenant.account(), "imports", "name:'late',type:'stream',share_id:'" + share.text("id") + "'")
                        .code())
                .isEqualTo("state_conflict");
    }

    @Test
    void aCircleThroughAThirdAccountIsRefusedOnlyForItsSubjects() {
        List<String> accounts = List.of(tenant.account(), account("b"), account("c"));
        List<String> exports = accounts.stream()
                .map(id -> create(id, "exports", "name:'e',subject:'e.*',type:'stream',token_required:false")
                        .text("id"))
                .toList();
        String wish = "name:'in',type:'stream',subject:'%s',remote_account_id:'%s'";
        create(accounts.get(1), "imports", wish.formatted("e.a", accounts.get(0)));
        create(accounts.get(2), "imports", wish.formatted("e.a", accounts.get(1)));

        assertThat(create(accounts.get(0), "imports", wish.formatted("e.a", accounts.get(2)))
                        .code())
                .isEqualTo("cyclic_import");
        Answer apart = create(accounts.get(0), "imports", wish.formatted("e.b", accounts.get(2)));
        String path = "/v1/imports/" + apart.text("id");
        assertHas(apart.body(), "state:'active',activation:'none'");
        assertThat(patch(path, "subject:'e.a'").code()).isEqualTo("cyclic_import");

        patch("/v1/exports/" + exports.get(2), "token_required:true");
        assertThat(api.get(path).text("state")).isEqualTo("broken");
    }

    private String activation(NKeyPair exporter, String subject, long end) {
        ActivationClaims claims =
                ActivationClaims.of(api.get(tenant.accountPath()).text("public_key"), "", subject, ShareKind.SERVICE);
        return JwtEncoder.encode(
                claims.withRegistered(claims.registered().expiringAt(end)),
                exporter,
                Instant.now().getEpochSecond());
    }

    private AccountService.AccountSpec claims() {
        return Await.until(
                Duration.ofSeconds(60),
                () -> api.get(tenant.accountPath()).text("sync.state").equals("synced")
                        ? bean(TestingAccountService.class).account(tenant.account())
                        : null);
    }

    private String account(String name) {
        return api.post("/v1/projects/" + tenant.project() + "/accounts", Map.of("name", name))
                .text("id");
    }

    private Answer create(String account, String kind, String fields) {
        return api.post("/v1/accounts/" + account + "/" + kind, SampleOf.json(fields));
    }

    private Answer patch(String path, String fields) {
        return api.patch(path, SampleOf.json(fields), "If-Match", "*");
    }

    private static String field(Answer refused) {
        return refused.text("invalid_parameters.0.field");
    }

    private static void assertHas(JsonNode actual, String fields) {
        assertThat(actual.properties()).containsAll(SampleOf.json(fields).properties());
    }
}
