package io.penstock.jetstream.mqtt;

import static io.penstock.jetstream.TestingAttachment.message;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.Restriction;
import io.penstock.broker.mqtt.port.Attach;
import io.penstock.broker.mqtt.port.Queued;
import io.penstock.broker.mqtt.port.UserName;
import io.penstock.jetstream.TestingAttachment;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who gets a stored session when several users give the same client id. */
class MqttOwnersTest {

    private static final long SECOND = 1_000_000_000L;

    private final TestingSimNode node = new TestingSimNode().start();

    private TestingAttachment connect(boolean clean, long expirySeconds, String key, String name, String... former) {
        Attach request = new Attach("id", clean, expirySeconds, 16, null, key, new UserName(name, List.of(former)));
        TestingAttachment device = new TestingAttachment(node.hosts, node.loop::advance, request);
        node.loop.advance(SECOND);
        return device;
    }

    private void leaveWithACommand(String name) {
        TestingAttachment device = connect(false, 60, "U1", name);
        device.subscribe("command");
        device.session.detach(false, 60);
        TestingAttachment sender = new TestingAttachment(node.hosts, node.loop::advance, "sender");
        sender.<Queued>result(done -> sender.session.publish(message("command", "stop"), 1, 1, done));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anotherUserNeitherErasesNorDrainsAStoredSession(boolean clean) {
        leaveWithACommand("Press");
        node.crash();

        assertThat(connect(clean, 0, "U2", "other").ended)
                .startsWith("FOREIGN_SESSION: another user has a stored session");
        TestingAttachment owner = connect(false, 60, "U1", "Press");
        assertThat(connect(clean, 0, "U2", "other").ended).startsWith("FOREIGN_SESSION");
        assertThat(owner.ended).isNull();
        assertThat(owner.received).containsExactly("stop");
    }

    @ParameterizedTest
    @CsvSource({"Press, U2, Press, ''", "Press, U1, renamed, ''", "Press, U2, renamed, press", "'', U2, Press, ''"})
    void aNewCredentialOfTheSameUserResumesIt(String stored, String key, String name, String former) {
        leaveWithACommand(stored);
        assertThat(connect(false, 60, key, name, former).received).containsExactly("stop");
        assertThat(connect(true, 0, "U3", "other").ended).startsWith("FOREIGN_SESSION");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyClientsOutsideTheServiceCanFreeAnId(boolean managed) {
        node.hosts.enable("A", node.client, TestingSimNode.UNLIMITED.withPlan(managed, Restriction.NONE));
        leaveWithACommand("Press");

        JsonNode answer = node.api("STREAM.MQTT_REMOVE." + MqttStreams.QUEUE, "{\"client_id\":\"id\"}");

        assertThat(answer.at("/error/err_code").asInt()).isEqualTo(managed ? 19020 : 0);
        assertThat(connect(false, 60, "U2", "other").ended == null).isEqualTo(!managed);
    }

    @Test
    void theIdIsFreeOnceItsSessionHasExpiredOrIsNotStored() {
        leaveWithACommand("Press");
        node.loop.advance(61 * SECOND);

        TestingAttachment passing = connect(true, 0, "U2", "other");
        assertThat(passing.ended).isNull();
        assertThat(connect(true, 0, "U3", "third").ended).isNull();
        assertThat(passing.ended).startsWith("TAKEN_OVER");
    }
}
