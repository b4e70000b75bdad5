package io.penstock.controlplane.provisioning.credential;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DeviceCommandsTest {

    @Test
    void usesTlsForMqttsAndKeepsTopicsAsText() {
        DeviceCommands commands = new DeviceCommands("mqtts://[::1]", "press", "a.b.c");
        assertThat(commands.publish(List.of("it's/$(id)/+/#")))
                .isEqualTo("mosquitto_pub -h '::1' -p 8883 --tls-use-os-certs -V 5 -q 1 -u press -P a.b.c"
                        + " -t 'it'\\''s/$(id)/test/test' -m hello");
        assertThat(commands.subscribe(List.of())).isNull();
    }
}
