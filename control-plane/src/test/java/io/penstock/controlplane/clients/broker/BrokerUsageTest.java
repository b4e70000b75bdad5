package io.penstock.controlplane.clients.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrokerUsageTest {
    private final TestingAnswers broker = new TestingAnswers();
    private final BrokerUsage usage =
            new BrokerUsage(broker.jetStream(), broker, Clock.fixed(Instant.EPOCH, ZoneOffset.UTC));

    @BeforeEach
    void listStreams() {
        broker.on("STREAM.NAMES", "total:6,streams:['S','KV_a','KV_b','KV_gone','OBJ_c','OBJ_gone']");
        broker.on("STREAM.LIST", """
                total:2,streams:[{config:{max_bytes:100,num_replicas:3},state:{bytes:10}},
                                 {config:{max_bytes:50,storage:'memory'},state:{bytes:5}}]""");
    }

    @Test
    void countsBucketsHiddenStreamsAndWhatReservationsLeaveUnused() {
        broker.on("INFO", "streams:6,consumers:4,storage:900,memory:80,reserved_storage:300,archived_bytes:7");

        assertThat(usage.of("acct", name -> name.endsWith("gone")))
                .contains(new BrokerUsage.AccountUsage(6, 2, 1, 2, 4, 900, 80, 270, 45, 7, null));
    }

    @Test
    void isUnknownWhileARegionIsAway() {
        broker.on("INFO", "streams:6,missing_regions:['west']");
        assertThat(usage.of("acct", _ -> false)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"256, 9, 300, 2", "257, 9, 300, 1", "257, 9, 301, 2", "256, 0, 300, 0"})
    void listsALargeAccountAgainOnlyWhenItsReservationsChange(int streams, int stored, int reservedThen, int lists) {
        String info = "streams:" + streams + ",storage:" + stored + ",reserved_storage:";
        broker.on("INFO", info + 300, info + reservedThen);

        assertThat(usage.of("acct", _ -> false)).isPresent();
        assertThat(usage.of("acct", _ -> false)).isPresent();
        assertThat(broker.requests("STREAM.LIST")).hasSize(lists);
    }
}
