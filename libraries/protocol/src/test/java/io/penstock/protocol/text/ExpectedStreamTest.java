package io.penstock.protocol.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExpectedStreamTest {
    @Test
    void aReplyThatNamesOneStreamExcludesTheOthers() {
        String reply = "_INBOX.x" + ExpectedStream.suffix("ORDERS");
        assertThat(reply).matches("_INBOX\\.x\\.[0-9a-f]{8}\\.\\$STREAM");
        assertThat(ExpectedStream.excludes(reply, "ORDERS")).isFalse();
        assertThat(ExpectedStream.excludes(reply, "OTHER")).isTrue();
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"_INBOX.x.01234567", "1234567.$STREAM", "x.g1234567.$STREAM", "x.0123456g.$STREAM"})
    void anyOtherReplyExcludesNone(String reply) {
        assertThat(ExpectedStream.excludes(reply, "ORDERS")).isFalse();
    }
}
