package io.penstock.controlplane.streams.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.streams.mqtt.MqttResource.MqttPatch;
import io.penstock.controlplane.streams.mqtt.MqttResource.QueueSettings;
import org.junit.jupiter.api.Test;

class QueueSettingsTest {
    @Test
    void nullResetsAChosenSizeAndLeavesADefaultSizeToTheBroker() {
        ObjectNode raw = JsonNodeFactory.instance.objectNode().putNull("queue_max_bytes");
        MqttPatch patch = new MqttPatch(null, null);
        QueueSettings defaults = new QueueSettings(5_000, true, "old");
        QueueSettings notYetLowered = new QueueSettings(8_000, true, "old");

        assertThat(new QueueSettings(8_000, false, "old").patched(raw, patch, defaults))
                .isEqualTo(defaults);
        assertThat(notYetLowered.patched(raw, patch, defaults)).isEqualTo(notYetLowered);
    }
}
