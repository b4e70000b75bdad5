package io.penstock.controlplane.provisioning;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.activity.connection.NodeQuestions.Operation;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.SampleOf;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingNodeQuestions;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the nodes are asked about a user's access, and how their verdict is explained. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class AccessCheckTest extends ApiTest {
    private final TestingNodeQuestions nodes = bean(TestingNodeQuestions.class);
    private Tenant tenant;
    private ApiClient api;

    @BeforeEach
    void signUp() {
        tenant = Tenant.signedUp(base, "access");
        api = tenant.api();
    }

    @Test
    void asksWithTheUsersPresentJwt() {
        String user = user(tenant.group());
        assertThat(check(user, "action=publish&subject=a").text("credential")).isEqualTo("none");
        String key = api.post(user + "/actions/issue", Map.of(), "Idempotency-Key", "k")
                .text("issuance.user_public_key");
        String signer = api.get("/v1/signing-key-groups/" + tenant.group()).text("public_key");
        nodes.answer(
                tenant.account(),
                Operation.ACCESS,
                "allowed:true,reason:'no_allow_list',detail:'why',mapped_to:'b',withheld:['a.x'],replies_allowed:true");

        Answer answer = check(user, "action=subscribe&subject= a.* &queue=q");

        assertThat(nodes.asked(tenant.account(), Operation.ACCESS))
                .isEqualTo(SampleOf.json(
                        "action:'subscribe',subject:'a.*',queue:'q',user_name:'app',tags:['team:red'],user_key:'%s',signing_key:'%s'"
                                .formatted(key, signer)));
        assertThat(answer.body().properties())
                .containsAll(SampleOf.json(
                                "allowed:true,reason:'no_allow_list',rule:null,detail:'why',mapped_to:'b',withheld:['a.x'],replies_allowed:true,credential:'valid',syncing:false,signing_key_group_name:'default'")
                        .properties());
        api.patch(user, Map.of("disabled", true), "If-Match", "*");
        assertThat(check(user, "action=publish&subject=a").text("credential")).isEqualTo("disabled");

        Map.of(
                        "action=read&subject=a",
                        "action",
                        "action=publish",
                        "subject",
                        "action=publish&subject=a.*",
                        "subject",
                        "action=publish&subject=a&queue=q",
                        "queue",
                        "action=subscribe&subject=a&queue=q..r",
                        "queue")
                .forEach((query, field) -> assertThat(check(user, query).text("invalid_parameters.0.field"))
                        .as(query)
                        .isEqualTo(field));
    }

    @Test
    void saysWhereTheDecidingRuleWasWritten() {
        String group = api.post(
                        tenant.accountPath() + "/signing-key-groups",
                        SampleOf.json(
                                "name:'own',template:{publish:{allow:['mine'],deny:['$SYS.mine']},presets:[{kind:'publish',subjects:['set']},{kind:'subscribe',subjects:['mine']}]}"))
                .text("id");
        api.patch(
                tenant.accountPath(),
                SampleOf.json("default_permissions:{publish:{allow:['usual']}}"),
                "If-Match",
                "*");
        Await.until(
                Duration.ofSeconds(60),
                () -> api.get("/v1/signing-key-groups/" + group)
                                .text("public_key")
                                .startsWith("A")
                        ? group
                        : null);
        String user = user(group);

        assertThat(source(user, "publish", "allow_rule", "mine")).isEqualTo("signing_key_group");
        assertThat(source(user, "publish", "allow_rule", "set")).isEqualTo("preset");
        assertThat(source(user, "subscribe", "allow_rule", "mine")).isEqualTo("preset");
        assertThat(source(user, "publish", "deny_rule", "$SYS.mine")).isEqualTo("signing_key_group");
        assertThat(source(user, "publish", "deny_rule", "$SYS.DEBUG.>")).isEqualTo("service");
        api.delete(user, "If-Match", "*");
        assertThat(source(user(tenant.group()), "publish", "allow_rule", "usual"))
                .isEqualTo("default_permissions");
    }

    private String source(String user, String action, String reason, String written) {
        nodes.answer(
                tenant.account(),
                Operation.ACCESS,
                "reason:'%s',rule:'filled',template:'%s'".formatted(reason, written));
        Answer answer = check(user, "action=" + action + "&subject=a");
        assertThat(List.of(answer.text("allowed"), answer.text("rule.subject"), answer.text("rule.template")))
                .containsExactly("false", "filled", written);
        return answer.text("rule.source");
    }

    private String user(String group) {
        return "/v1/users/"
                + api.post(
                                tenant.accountPath() + "/users",
                                Map.of("name", "app", "tags", List.of("team:red"), "signing_key_group_id", group))
                        .text("id");
    }

    private Answer check(String user, String query) {
        return api.get(user + "/access?" + query);
    }
}
