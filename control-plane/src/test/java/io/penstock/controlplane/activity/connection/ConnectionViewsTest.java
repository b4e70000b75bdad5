package io.penstock.controlplane.activity.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.activity.connection.ConnectionViews.Credential;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.controlplane.provisioning.credential.IssuanceEntity;
import io.penstock.controlplane.provisioning.credential.UserEntity;
import io.penstock.controlplane.provisioning.credential.UserKeys;
import io.penstock.controlplane.testing.SampleOf;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionViewsTest {
    private static final Instant FIRST = Instant.parse("2030-01-01T00:00:00Z");
    private static final Instant LAST = Instant.parse("2030-01-02T00:00:00Z");
    private static final String CLIENT =
            "id:'n1-7',kind:'client',login:'credential',user_name:'app',user_key:'UKEY',issuer_key:'AKEY',name:'shop',ip:'192.0.2.1',"
                    + "connected_at:'%1$s',first_at:'%1$s',last_active_at:'%2$s',last_at:'%2$s'".formatted(FIRST, LAST);
    private static final UserKeys.Owners NOBODY = new UserKeys.Owners(Map.of(), Map.of(), Map.of("AKEY", "skg_own"));
    private static final Credential UNKNOWN = new Credential(null, "app", null, "UKEY", false);

    @Test
    void showsEveryFigureOfAConnection() {
        NodeQuestions.Row row = row(
                "east",
                "login:'tenant_key',language:'go',version:'1.2',port:4000,tls_version:'1.3',rtt_nanos:1499001,"
                        + "subscriptions:2,pending_bytes:3,in_messages:4,in_bytes:5,out_messages:6,out_bytes:7");

        assertThat(ConnectionViews.connection(row, NOBODY))
                .isEqualTo(new ConnectionViews.Connection(
                        "n1-7",
                        "client",
                        UNKNOWN,
                        "tenant_key",
                        "skg_own",
                        "shop",
                        "go",
                        "1.2",
                        "192.0.2.1",
                        4000,
                        "1.3",
                        "n1",
                        "east",
                        FIRST,
                        LAST,
                        Durations.format(1_500_000),
                        2,
                        3,
                        "4",
                        5,
                        "6",
                        7));
    }

    @Test
    void whatANodeLeavesEmptyIsNull() {
        assertThat(ConnectionViews.connection(row("", "name:'',tls_version:''"), NOBODY))
                .extracting("name", "language", "tlsVersion", "cluster", "rtt")
                .containsOnlyNulls();
    }

    @Test
    void aDetailHasSubscriptionsAndConsumers() {
        ConnectionViews.Detail detail = ConnectionViews.detail(
                row(
                        "",
                        "subscription_list:[{subject:'a.>',delivered:3},{subject:'b',queue:'q',delivered:4}],consumers:['S.C','broken']"),
                NOBODY);

        assertThat(detail.subscriptions())
                .containsExactly(
                        new ConnectionViews.Subscription("a.>", null, "3"),
                        new ConnectionViews.Subscription("b", "q", "4"));
        assertThat(detail.consumers()).containsExactly(new ConnectionViews.Pulled("S", "C"));
    }

    @Test
    void aLeafsDisconnectIsADisconnect() {
        assertThat(ConnectionViews.event(
                        row("", "type:'leaf_disconnect',kind:'leaf',reason:'Stale Connection',count:3,login:'callout'"),
                        NOBODY))
                .isEqualTo(new ConnectionViews.Event(
                        "n1-7",
                        "disconnect",
                        "Stale Connection",
                        null,
                        null,
                        "leaf",
                        UNKNOWN,
                        "callout",
                        "skg_own",
                        "shop",
                        "192.0.2.1",
                        "n1",
                        3,
                        FIRST,
                        LAST));
    }

    @ParameterizedTest
    @CsvSource({"mqtt, a.b, a/b", "mqtt, a.*.c.>, a/+/c/#", "mqtt, >, #", "client, a.b,"})
    void aRefusalNamesTheTopicOnlyForMqtt(String kind, String subject, String topic) {
        ConnectionViews.Event event = ConnectionViews.event(
                row("", "kind:'%s',reason:'Permissions Violation for Subscription to \"%s\"'".formatted(kind, subject)),
                NOBODY);

        assertThat(event.topic()).isEqualTo(topic);
        assertThat(event.operation()).isEqualTo(new RefusedOperation("subscribe", subject, null, null));
    }

    @Test
    void aConnectionBelongsToTheLastJwtBeforeItsLogin() {
        List<IssuanceEntity> issued =
                List.of(issuance("old", FIRST.minusSeconds(1)), issuance("used", FIRST), issuance("later", LAST));
        var owners = new UserKeys.Owners(Map.of("UKEY", issued), Map.of("usr_1", new UserEntity()), Map.of());

        ConnectionViews.Connection shown = ConnectionViews.connection(row("", ""), owners);

        assertThat(shown.credential()).isEqualTo(new Credential("usr_1", "app", "used", "UKEY", true));
        assertThat(shown.signingKeyGroupId()).isEqualTo("skg_used");
        assertThat(ConnectionViews.connection(row("", "login:'callout'"), owners)
                        .credential())
                .isEqualTo(UNKNOWN);
    }

    private static IssuanceEntity issuance(String id, Instant at) {
        IssuanceEntity one = new IssuanceEntity();
        one.id = id;
        one.userId = "usr_1";
        one.groupId = "skg_" + id;
        one.issuedAt = at;
        return one;
    }

    private static NodeQuestions.Row row(String cluster, String fields) {
        JsonNode all = SampleOf.json(CLIENT).setAll(SampleOf.json(fields));
        return new NodeQuestions.Row(new NodeQuestions.Part("NODE1", "n1", cluster, all), all);
    }
}
