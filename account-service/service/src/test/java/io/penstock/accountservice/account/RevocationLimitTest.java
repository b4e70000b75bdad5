package io.penstock.accountservice.account;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.accountservice.store.RevocationEvent;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RevocationLimitTest {
    private final Map<String, RevocationEvent> inForce = new HashMap<>();

    private void revoke(String key, long second) {
        RevocationEvent event = new RevocationEvent();
        event.userPublicKey = key;
        event.revokedAt = second;
        inForce.put(key, event);
    }

    @BeforeEach
    void revoke4999Keys() {
        IntStream.range(0, 4999).forEach(i -> revoke("U" + i, 10));
    }

    @Test
    void thereIsRoomFor5000KeysBesidesThoseThatTheWildcardCovers() {
        RevocationLimit.requireRoomFor("last", inForce);
        revoke("last", 10);
        RevocationLimit.requireRoomFor("last", inForce);
        revoke("*", 9);
        assertThatThrownBy(() -> RevocationLimit.requireRoomFor("more", inForce))
                .hasMessageContaining("5000 revoked keys");

        revoke("*", 10);
        RevocationLimit.requireRoomFor("more", inForce);
    }

    @Test
    void coveredKeysAreLeftOutOnlyAboveTheLimitAndThenTheWildcardMustStay() {
        revoke("*", 10);
        assertThat(RevocationLimit.signed(inForce)).hasSize(5000);

        revoke("later", 11);
        assertThat(RevocationLimit.signed(inForce)).isEqualTo(Map.of("*", 10L, "later", 11L));
        RevocationLimit.requireRoomWithoutWildcard(inForce);

        revoke("more", 11);
        assertThatThrownBy(() -> RevocationLimit.requireRoomWithoutWildcard(inForce))
                .hasMessageContaining("lift some");
    }
}
