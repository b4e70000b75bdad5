package io.penstock.connectors.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LoopsTest {
    private static final String STREAM = "0123456789abcdef";
    private static final String OTHER = "fedcba9876543210";
    private static final byte[] JOB = "job".getBytes(UTF_8);
    private static final byte[] RESULT = "result".getBytes(UTF_8);
    private static final Place A = Place.named("a");
    private static final Place B = Place.named("b");
    private static final String SENT = Loops.viaEntry(STREAM, "out", A, "s.job", JOB);

    /** Release 0.3.0 finds the stream's identity in it, and later releases must read it. */
    @Test
    void anEntryKeepsItsFormat() {
        assertThat(SENT).isEqualTo(STREAM + "@5e976c25:09bde29b:d6637811");
    }

    @Test
    void onlyTheUnchangedMessageFromItsDestinationIsAnEcho() {
        assertThat(isEcho(SENT, A, JOB)).isTrue();
        assertThat(isEcho(SENT, A, RESULT)).isFalse();
        assertThat(isEcho(SENT, B, JOB)).isFalse();
        assertThat(isEcho(Loops.viaEntry(OTHER, "out", A, "s.job", JOB), A, JOB))
                .isFalse();
    }

    @Test
    void aRingOfTwoStreamsReturnsOnlyChangedMessages() {
        assertThat(isEcho(SENT + "," + Loops.viaEntry(OTHER, "back", B, "t.0", JOB), B, JOB))
                .isTrue();
        assertThat(isEcho(SENT + "," + Loops.viaEntry(OTHER, "back", B, "t.0", RESULT), B, RESULT))
                .isFalse();
    }

    @Test
    void anEntryOfTheLastReleaseIsAnEchoUnlessItWasRerouted() {
        assertThat(isEcho(STREAM, B, JOB)).isTrue();
        assertThat(isEcho(STREAM + "," + OTHER, B, JOB)).isTrue();
        assertThat(isEcho(SENT + "," + OTHER, B, JOB)).isTrue();
        assertThat(Loops.isEcho(STREAM, STREAM, B, Loops.checksum(JOB), true)).isFalse();
    }

    @Test
    void aMessageIsHeldBackOnlyAsAnInboundConnectorStoredIt() {
        String origin = Loops.origin(B, "s.0", Loops.checksum(RESULT));
        assertThat(Loops.outbound(origin, "", "out", B, "s.0", RESULT)).isEqualTo(Loops.Kind.ORIGIN);
        assertThat(Loops.outbound(origin, "", "out", B, null, RESULT)).isEqualTo(Loops.Kind.ORIGIN);
        assertThat(Loops.outbound(origin, SENT, "out", A, "s.0", RESULT)).isEqualTo(Loops.Kind.CIRCLE);
        assertThat(Loops.outbound(origin, SENT, "another", A, "s.0", RESULT)).isEqualTo(Loops.Kind.NONE);
        assertThat(Loops.outbound(origin, SENT, "out", B, "s.retry", RESULT)).isEqualTo(Loops.Kind.NONE);
        assertThat(Loops.outbound(origin, SENT, "out", B, "s.0", JOB)).isEqualTo(Loops.Kind.NONE);
    }

    @Test
    void anExchangeOfOtherServersOrAnotherFixedKeyIsNotTheOrigin() {
        String origin = Loops.origin(new Place("old", "x", "k"), "s.k", Loops.checksum(JOB));
        assertThat(Loops.outbound(origin, "", "out", new Place("old", "x", null), "s.k", JOB))
                .isEqualTo(Loops.Kind.ORIGIN);
        assertThat(Loops.outbound(origin, "", "out", new Place("old", "x", "other"), "s.k", JOB))
                .isEqualTo(Loops.Kind.NONE);
        assertThat(Loops.outbound(origin, "", "out", new Place("new", "x", null), "s.k", JOB))
                .isEqualTo(Loops.Kind.NONE);
    }

    private static boolean isEcho(String via, Place from, byte[] payload) {
        return Loops.isEcho(via, STREAM, from, Loops.checksum(payload), false);
    }
}
