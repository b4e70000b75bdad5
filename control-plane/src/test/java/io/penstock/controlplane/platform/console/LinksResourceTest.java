package io.penstock.controlplane.platform.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.controlplane.platform.console.LinksResource.OperatorLinks;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LinksResourceTest {
    @Test
    void givesWhatIsSetAndNullForTheRest() {
        assertThat(links(Map.of(
                        "penstock.links.support", "mailto:help@example.com",
                        "penstock.links.status", "",
                        "penstock.links.terms", " https://example.com/terms?lang=en ")))
                .isEqualTo(
                        new OperatorLinks("mailto:help@example.com", null, "https://example.com/terms?lang=en", null));
    }

    @Test
    void refusesWhatIsNoWebOrMailAddressAndNamesTheKey() {
        for (String wrong : List.of("help@example.com", "example.com/privacy", "javascript:void(0)", "https://")) {
            assertThatThrownBy(() -> links(Map.of("penstock.links.privacy", wrong)))
                    .hasMessageContainingAll("penstock.links.privacy", wrong, "mailto:");
        }
    }

    private static OperatorLinks links(Map<String, String> settings) {
        return new LinksResource(
                        new SmallRyeConfigBuilder().withDefaultValues(settings).build())
                .get();
    }
}
