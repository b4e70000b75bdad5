package io.penstock.movein.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeafConfigTest {
    @ParameterizedTest
    @CsvSource({
        "nats://u:p%40@h:4222, false, nats-leaf://u:p%40@h:7422",
        "nats://h:4222, true, tls://h:7422",
        "wss://h:443/x, true, wss://h:443/x"
    })
    void derivesTheLeafAddressFromThatOfClients(URI client, boolean tls, URI leaf) {
        assertThat(LeafConfig.usualUrl(client, tls)).isEqualTo(leaf);
    }

    @Test
    void namesTheFilesAndKeepsAcknowledgementsOffTheLink() {
        LeafConfig config =
                new LeafConfig(List.of(URI.create("tls://h:1")), Path.of("/a/../b\"c"), Path.of("/ca.pem"), "$G");

        assertThat(config.remote())
                .contains("credentials: \"/b\\\"c\"", "ca_file: \"/ca.pem\"", "deny_imports: [\"$JS.ACK.>\"]")
                .doesNotContain("account:");
        assertThat(config.hasSecret()).isFalse();
    }
}
