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
    void namesTheDeviceThatHoldsTheSessionsKey() {
        MqttSession session = session("client_id:'c',user_key:'UKEY'");

        assertThat(session.clientId()).isEqualTo("c");
        assertThat(session.deviceId()).isEqualTo("usr_1");
        assertThat(session.deviceName()).isEqualTo("press");
    }

    @Test
    void anotherKeyHasNoDevice() {
        assertThat(session("user_key:'UOTHER'").deviceId()).isNull();
    }

    @Test
    void aConnectedSessionDoesNotExpire() {
        MqttSession session = session("connected:true");

        assertThat(session.connected()).isTrue();
        assertThat(session.expiresAt()).isNull();
    }

    @Test
    void aDisconnectedSessionSaysWhenItExpires() {
        MqttSession session = session("expires_at:'2030-01-01T00:00:00Z'");

        assertThat(session.connected()).isFalse();
        assertThat(Instant.parse(session.expiresAt())).isEqualTo("2030-01-01T00:00:00Z");
    }

    @Test
    void countsQueuedAndUnacknowledgedMessagesApart() {
        MqttSession session = session("queued:2,in_flight:3");

        assertThat(session.queuedMessages()).isEqualTo(2);
        assertThat(session.unacknowledgedMessages()).isEqualTo(3);
    }

    @Test
    void theQueuedCountIsExactOnlyIfTheNodeSaysSo() {
        assertThat(session("queued_exact:true").queuedMessagesExact()).isTrue();
        assertThat(session("queued:2").queuedMessagesExact()).isFalse();
    }

    @Test
    void listsEachSubscriptionWithItsQos() {
        assertThat(session("subscriptions:[{filter:'a/#',qos:1}]").subscriptions())
                .containsExactly(new MqttSessionResource.MqttSubscription("a/#", 1));
    }

    @Test
    void saysWhetherItHasAWill() {
        assertThat(session("has_will:true").hasWill()).isTrue();
        assertThat(session("connected:true").hasWill()).isFalse();
    }

    /** The key UKEY belongs to the device "press". */
    private static MqttSession session(String reported) {
        IssuanceEntity issued = new IssuanceEntity();
        issued.userId = "usr_1";
        issued.issuedAt = Instant.EPOCH;
        UserEntity device = new UserEntity();
        device.id = "usr_1";
        device.name = "press";
        var owners = new UserKeys.Owners(Map.of("UKEY", List.of(issued)), Map.of("usr_1", device), Map.of());
        return MqttSession.of(SampleOf.json(reported), owners);
    }
}
