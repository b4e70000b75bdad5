package io.penstock.broker.permission;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.PublishRights;
import io.penstock.broker.internal.StreamSubjects;
import java.util.List;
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
}
