package io.penstock.controlplane.people.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;

class OwnPathTest {
    @Test
    void pathsOfThisOriginPassAndNothingElse() {
        for (String own : List.of("/", "/streams/ORDERS?tab=config#top")) {
            assertThat(AuthResource.ownPath(own)).isEqualTo(own);
        }
        for (String foreign : List.of(
                "//evil.test", "/\\evil.test", "https://evil.test", "javascript:alert(1)", "", "/a\r\nX: y", "/a b")) {
            assertThat(AuthResource.ownPath(foreign)).as(foreign).isEqualTo("/");
        }
        assertThat(AuthResource.ownPath(null)).isEqualTo("/");
    }

    @Test
    void everyPathBecomesAValidUri() {
        assertThat(AuthResource.ownPath("/a|b?q={5%}&r=%20#c#d")).isEqualTo("/a%7Cb?q=%7B5%25%7D&r=%20#c%23d");
        for (char c = 0; c < 256; c++) {
            assertThat(URI.create(AuthResource.ownPath("/a" + c + "?" + c + "#" + c)))
                    .hasNoHost();
        }
    }
}
