package io.penstock.jetstream.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingSimNode;
import org.junit.jupiter.api.Test;

/** Very many messages that expire together. In virtual time. */
class ExpirySlicesTest {
    private static final long SECOND = 1_000_000_000L;
    private final TestingSimNode node = new TestingSimNode().start();

    private long messages() {
        return node.api("STREAM.INFO.S", "").at("/state/messages").asLong();
    }

    private void fill(int messages, String ttl) {
        for (int i = 0; i < messages; i++) {
            node.send("s", null, "", "Nats-TTL", ttl);
        }
        node.loop.runAll();
    }

    @Test
    void everyMessageExpiresHoweverManyEndTogether() {
        node.createStream("S", "\"subjects\":[\"s\"],\"allow_msg_ttl\":true");
        fill(10_100, "1s");
        assertThat(messages()).isEqualTo(10_100);

        node.loop.advance(SECOND + SECOND / 10);

        assertThat(messages()).isZero();
    }

    @Test
    void messagesBetweenThoseThatNeverExpireStillExpireByAge() {
        node.createStream("S", "\"subjects\":[\"s\"],\"allow_msg_ttl\":true,\"max_age\":" + SECOND);
        for (int round = 1; round <= 3; round++) {
            fill(700, "never");
            fill(700, "1h");
            fill(1, "never");

            node.loop.advance(2 * SECOND);

            assertThat(messages()).isEqualTo(701L * round);
        }
    }
}
