package io.penstock.broker.permission;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.PublishRights;
import io.penstock.broker.internal.StreamSubjects;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeaderRightsTest {
    @ParameterizedTest
    @CsvSource({
        "Nats-Rollup: all, a.alice, x, Nats-Rollup",
        "Nats-Rollup:  All, a.alice, x, Nats-Rollup",
        "Nats-Rollup: sub, a.alice, x,",
        "Nats-Rollup: all, a.>, x,",
        "Nats-Rollup: all, a.>, a.bob, Nats-Rollup",
        "Nats-Rollup: all, $JS.API.STREAM.PURGE.A, x,",
        "Nats-Rollup: all, $JS.API.STREAM.PURGE.B, x, Nats-Rollup",
        "Nats-Scheduler: a.bob, a.alice, x, Nats-Scheduler",
        "Nats-Scheduler: a.bob, a.*, x,"
    })
    void aHeaderNeedsTheRightToWhatItRemoves(String line, String allow, String deny, String denied) {
        PublishRights rights = new PublishRights(true, List.of(allow), List.of(deny));
        StreamSubjects stream = new StreamSubjects("A", List.of("a.*"));
        assertThat(HeaderRights.denied("NATS/1.0\r\n" + line + "\r\n\r\n", stream, rights, PublishRights.NONE))
                .isEqualTo(denied);
    }

    @ParameterizedTest
    @CsvSource({"8,", "9, Nats-Scheduler", "10000, Nats-Scheduler"})
    void onlySoManyHeadersAreHeldAgainstTheLists(int lines, String denied) {
        String headers = IntStream.range(0, lines)
                .mapToObj(i -> "Nats-Scheduler: a" + i + "\r\n")
                .collect(Collectors.joining("", "NATS/1.0\r\n", "\r\n"));
        assertThat(HeaderRights.denied(headers, StreamSubjects.UNKNOWN, PublishRights.ALL, PublishRights.ALL))
                .isEqualTo(denied);
    }

    @ParameterizedTest
    @CsvSource({"Nats-Scheduler: a", "Nats-Rollup: sub", "Nats-Rollup: all"})
    void aStoredMessageThatRepeatsAHeaderCanBePublishedAgain(String line) {
        String headers = "NATS/1.0\r\n" + (line + "\r\n").repeat(3_000) + "\r\n";
        assertThat(HeaderRights.denied(headers, StreamSubjects.UNKNOWN, PublishRights.ALL, PublishRights.ALL))
                .isNull();
    }

    @ParameterizedTest
    @CsvSource({"100, a.>,", "101, a.>, Nats-Rollup", "101, $JS.API.STREAM.PURGE.A,"})
    void aRollUpOfVeryManySubjectsNeedsTheRightToPurge(int subjects, String allow, String denied) {
        PublishRights rights = new PublishRights(true, Collections.nCopies(1000, allow), List.of());
        StreamSubjects stream = new StreamSubjects("A", Collections.nCopies(subjects, "a.b"));
        assertThat(HeaderRights.denied("NATS/1.0\r\nNats-Rollup: all\r\n\r\n", stream, rights, PublishRights.NONE))
                .isEqualTo(denied);
    }

    @ParameterizedTest
    @CsvSource({
        "Nats-Schedule-Target: pub,",
        "Nats-Schedule-Target: sub, Nats-Schedule-Target",
        "Nats-Schedule-Source: sub,",
        "Nats-Schedule-Source: pub, Nats-Schedule-Source",
        "Nats-Schedule-Source:,"
    })
    void aTargetIsPublishedToAndASourceIsRead(String line, String denied) {
        PublishRights publish = new PublishRights(true, List.of("pub"), List.of());
        PublishRights subscribe = new PublishRights(true, List.of("sub"), List.of());
        assertThat(HeaderRights.denied("NATS/1.0\r\n" + line + "\r\n\r\n", StreamSubjects.UNKNOWN, publish, subscribe))
                .isEqualTo(denied);
    }

    @ParameterizedTest
    @CsvSource({
        "'', NATS/1.0|Nats-Expected-Stream: *||",
        "NATS/1.0|Nats-Expected-Stream: S||, NATS/1.0|Nats-Expected-Stream: *|Nats-Expected-Stream: S||",
        "NATS/1.0 Nats-Expected-Stream: S||, NATS/1.0|Nats-Expected-Stream: *||",
        "x|A: b||, NATS/1.0|Nats-Expected-Stream: *||"
    })
    void theHeaderThatStreamsRefuseComesFirst(String before, String after) {
        byte[] marked =
                HeaderRights.refusedByStreams(before.replace("|", "\r\n").getBytes(StandardCharsets.US_ASCII));
        assertThat(new String(marked, StandardCharsets.US_ASCII)).isEqualTo(after.replace("|", "\r\n"));
    }
}
