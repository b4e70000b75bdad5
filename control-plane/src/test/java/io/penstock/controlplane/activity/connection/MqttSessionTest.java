package io.penstock.controlplane.activity.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.activity.connection.MqttSessionResource.MqttSession;
import io.penstock.controlplane.provisioning.credential.IssuanceEntity;
import io.penstock.controlplane.provisioning.credential.UserEntity;
import io.penstock.controlplane.provisioning.credential.UserKeys;
import io.penstock.controlplane.testing.SampleOf;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MqttSessionTest {
    @Test
    void showsTheNodesFiguresAndTheDeviceOfTheKey() {
        IssuanceEntity issued = new IssuanceEntity();
        issued.userId = "usr_1";
        issued.issuedAt = Instant.EPOCH;
        UserEntity device = new UserEntity();
        device.id = "usr_1";
        device.name = "press";
        var owners = new UserKeys.Owners(Map.of("UKEY", List.of(issued)), Map.of("usr_1", device), Map.of());

        assertThat(MqttSession.of(
                        SampleOf.json(
                                "client_id:'c',user_key:'UKEY',connected:true,subscriptions:[{filter:'a/#',qos:1}],queued:2,in_flight:3,has_will:true"),
                        owners))
                .isEqualTo(new MqttSession(
                        "c",
                        "usr_1",
                        "press",
                        true,
                        null,
                        List.of(new MqttSessionResource.MqttSubscription("a/#", 1)),
                        2,
                        false,
                        3,
                        true));
        assertThat(MqttSession.of(
                        SampleOf.json(
                                "client_id:'d',user_key:'UOTHER',expires_at:'2030-01-01T00:00:00Z',queued_exact:true,has_will:true"),
                        owners))
                .matches(session -> Instant.parse(session.expiresAt()).equals(Instant.parse("2030-01-01T00:00:00Z")))
                .extracting("deviceId", "connected", "queuedMessagesExact")
                .containsExactly(null, false, true);
    }
}
