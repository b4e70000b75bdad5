package io.penstock.controlplane.tenants.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.tenants.group.ScopeTemplate.SubjectPermission;
import io.penstock.controlplane.testing.SampleOf;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A template in the form that account-service signs. */
class GroupScopesTest {
    private final GroupScopes scopes = new GroupScopes(
            new ObjectMapper(),
            new Regions(key ->
                    key.matches("penstock.(client-urls|broker.urls)") ? List.of("nats://broker.test") : List.of()));

    @Test
    void everyFieldArrivesAndTheSystemsSubjectsAreClosed() {
        JsonNode sent = scopes.forBroker(new ScopeTemplate(
                new SubjectPermission(List.of("pub"), List.of("no.pub")),
                new SubjectPermission(List.of("sub"), List.of("no.sub")),
                new ScopeTemplate.ResponsePermission(4, "2m"),
                1L,
                2L,
                3L,
                List.of("MQTT"),
                List.of("192.0.2.0/24"),
                true,
                null,
                5L));

        assertThat(SampleOf.json("sent:" + sent).path("sent")).isEqualTo(SampleOf.json("""
                publish:{allow:['pub','$SYS.REQ.USER.INFO'],deny:['no.pub','$SYS.ACCOUNT.>','$SYS.SERVER.>',
                  '$SYS.REQ.SERVER.*.KICK','$SYS.REQ.SERVER.*.LDM','$SYS.REQ.SERVER.*.RELOAD',
                  '$SYS.REQ.ACCOUNT.*.CLAIMS.>','$SYS.REQ.CLAIMS.>','$SYS.DEBUG.>','$SYS.$CONNECTIONS.5']},
                subscribe:{allow:['sub'],deny:['no.sub','$SYS.REQ.>','$SYS._INBOX.>','$SYS.DEBUG.>']},
                responses:{max:4,ttl_seconds:120},subscriptions:1,payload_bytes:2,data:3,
                connection_types:['MQTT'],source_cidrs:['192.0.2.0/24'],times:[],time_zone:'',bearer:true"""));
    }

    @Test
    void anOpenTemplateStaysOpen() {
        JsonNode sent = scopes.forBroker(ScopeTemplate.everything());

        assertThat(sent.at("/publish/allow")).isEmpty();
        assertThat(sent.has("responses")).isFalse();
        assertThat(sent.path("bearer").asBoolean()).isFalse();
    }
}
