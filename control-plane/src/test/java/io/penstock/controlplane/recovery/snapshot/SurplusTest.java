package io.penstock.controlplane.recovery.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.StreamInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A daily schedule that keeps two. A snapshot goes by the number of its day. */
class SurplusTest {
    private final ObjectNode info = JsonNodeFactory.instance.objectNode().put("created", day(0).toString());
    private final List<SnapshotEntity> taken = new ArrayList<>();
    private final List<SnapshotEntity> byHand = new ArrayList<>();

    private static Instant day(double number) {
        return Instant.parse("2027-01-01T00:00:00Z").plus(Duration.ofHours((long) (24 * number)));
    }

    private static SnapshotEntity snapshot(double day) {
        SnapshotEntity row = new SnapshotEntity();
        row.id = String.valueOf((int) day);
        row.state = SnapshotEntity.State.READY;
        row.createdAt = day(day);
        row.takenAt = day(day);
        return row;
    }

    private void publish(double day) {
        info.putObject("state").put("last_ts", day(day).toString());
    }

    private List<String> run(int firstDay, int lastDay) {
        IntStream.rangeClosed(firstDay, lastDay).forEach(day -> {
            Surplus surplus = new Surplus(2, new StreamInfo(info), byHand, day(day));
            taken.removeAll(surplus.of(taken, false));
            taken.addFirst(snapshot(day));
            taken.removeAll(surplus.of(taken, true));
        });
        return taken.stream().map(row -> row.id).toList();
    }

    @Test
    void whileNothingChangesAfterASnapshotByHandOnlyTheLaterRunsGiveWay() {
        publish(0.5);
        assertThat(run(1, 3)).containsExactly("3", "2");
        byHand.add(snapshot(3.5));

        assertThat(run(4, 10)).containsExactly("10", "3", "2");
        assertThat(run(11, 11)).containsExactly("11", "10");
    }

    @Test
    void aPublishEndsThat() {
        run(1, 2);
        byHand.add(snapshot(2.5));
        publish(2.75);

        assertThat(run(3, 3)).containsExactly("3", "2");
    }

    @Test
    void theSnapshotsOfAReplacedStreamStayForAWeekAlsoIfItIsReplacedAgain() {
        run(1, 2);
        info.put("created", day(2.5).toString());
        assertThat(run(3, 6)).containsExactly("6", "5", "2", "1");
        info.put("created", day(6.5).toString());

        assertThat(run(7, 9)).containsExactly("9", "8", "6", "5", "2", "1");
        assertThat(run(10, 14)).containsExactly("14", "13");
    }

    @Test
    void aRestoreEndsThat() {
        run(1, 2);
        info.put("created", day(2.5).toString());
        info.putObject("config").putObject("metadata").put(StreamInfo.RESTORED_FROM, "1");

        assertThat(run(3, 3)).containsExactly("3", "2");
    }

    @Test
    void aStreamThatIsNewEveryDayPilesUpOneWeek() {
        for (int day = 1; day <= 30; day++) {
            info.put("created", day(day - 0.5).toString());
            run(day, day);
        }
        assertThat(taken).hasSize(2 + 7);
    }
}
