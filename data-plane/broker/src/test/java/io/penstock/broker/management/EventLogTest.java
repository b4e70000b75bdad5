package io.penstock.broker.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.LoginMethod;
import io.penstock.broker.management.EventLog.Kind;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class EventLogTest {
    private final EventLog log = new EventLog();

    private void add(Kind kind, String reason, long second, int most) {
        log.add(
                new EventLog.Event(
                        kind,
                        reason,
                        "client",
                        "U",
                        "ann",
                        "",
                        "10.0.0.1",
                        "",
                        new Admission(LoginMethod.CREDENTIAL, "")),
                new EventLog.Occurrence(second, Instant.ofEpochSecond(second), "c", Instant.EPOCH),
                most);
    }

    @Test
    void aFloodOfOneKindKeepsItsNewestAndHidesNoOtherKind() {
        add(Kind.LOGIN, "revoked", 0, 1000);
        for (int i = 0; i <= EventLog.MAX_OF_A_KIND; i++) {
            add(Kind.PERMISSION, "subject " + i, i, 1000);
        }

        assertThat(log.entries())
                .extracting(entry -> entry.event().reason())
                .hasSize(EventLog.MAX_OF_A_KIND + 1)
                .contains("revoked", "subject 1")
                .doesNotContain("subject 0");
    }

    @Test
    void aSmallerShareIsTakenFromTheLargestKind() {
        add(Kind.LOGIN, "revoked", 0, 3);
        for (int i = 0; i < 9; i++) {
            add(Kind.PERMISSION, "subject " + i, i, 3);
        }

        assertThat(log.entries())
                .extracting(entry -> entry.event().reason())
                .containsExactly("revoked", "subject 7", "subject 8");
    }

    @Test
    void anEventIsKeptFromItsLastOccurrence() {
        add(Kind.LOGIN, "again", 1, 9);
        add(Kind.LOGIN, "once", 2, 9);
        add(Kind.LOGIN, "again", 5, 9);

        log.trim(Instant.ofEpochSecond(5), 9);

        assertThat(log.size()).isOne();
        assertThat(log.entries().getFirst())
                .extracting(EventLog.Entry::count, EventLog.Entry::first)
                .containsExactly(2L, Instant.ofEpochSecond(1));
    }
}
