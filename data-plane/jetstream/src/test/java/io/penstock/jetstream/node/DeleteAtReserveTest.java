package io.penstock.jetstream.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import io.penstock.jetstream.group.DiskSpace;
import org.junit.jupiter.api.Test;

/** Keys and objects can be deleted on a node that has no room, and their markers are no way to fill it further. */
class DeleteAtReserveTest {
    private static final String[] DELETE = {"KV-Operation", "DEL"};
    private static final String[] PURGE = {"KV-Operation", "PURGE", "Nats-Rollup", "sub"};
    private static final String[] ROLLUP = {"Nats-Rollup", "sub"};
    private static final String DELETED = "{\"name\":\"o\",\"deleted\":true}";

    private final TestingSimNode node = new TestingSimNode();
    private boolean full;
    private boolean halfUsed;

    private void start() {
        node.room = new DiskSpace() {
            @Override
            public boolean full() {
                return full;
            }

            @Override
            public boolean halfOfReserveUsed() {
                return halfUsed;
            }

            @Override
            public boolean behind() {
                return false;
            }
        };
        node.start();
        node.createStream("KV_B", "\"subjects\":[\"$KV.B.>\"],\"max_msgs_per_subject\":64,\"allow_rollup_hdrs\":true");
        node.createStream("OBJ_B", "\"subjects\":[\"$O.B.>\"],\"allow_rollup_hdrs\":true");
        assertThat(error("$KV.B.small", "v")).isZero();
        assertThat(error("$KV.B.large", "v".repeat(1000))).isZero();
        assertThat(error("$O.B.C.chunks", "data")).isZero();
        assertThat(error("$O.B.M.o", "{\"name\":\"o\",\"size\":4}", ROLLUP)).isZero();
    }

    private int error(String subject, String payload, String... headers) {
        return errorOf(node.publish(subject, payload, headers));
    }

    private static int errorOf(JsonNode answer) {
        return answer.at("/error/err_code").asInt();
    }

    @Test
    void anObjectIsDeletedOnce() {
        start();
        full = true;
        halfUsed = true;

        assertThat(error("$O.B.M.o", "{\"name\":\"o\",\"size\":5}", ROLLUP)).isEqualTo(10047);
        assertThat(error("$O.B.M.other", DELETED, ROLLUP)).isEqualTo(10047);
        assertThat(error("$O.B.M.o", DELETED, ROLLUP)).isZero();
        assertThat(error("$O.B.M.o", DELETED, ROLLUP)).isEqualTo(10047);
        assertThat(errorOf(node.api("STREAM.PURGE.OBJ_B", "{\"filter\":\"$O.B.C.chunks\"}")))
                .isZero();
        assertThat(node.payloads("OBJ_B")).containsExactly(DELETED);
    }

    @Test
    void aKeyIsDeletedOnceAndPurgedOnce() {
        start();
        full = true;

        assertThat(error("$KV.B.unknown", "", DELETE)).isEqualTo(10047);
        assertThat(error("$KV.B.small", "", DELETE)).isZero();
        assertThat(error("$KV.B.small", "", DELETE)).isEqualTo(10047);
        assertThat(error("$KV.B.small", "", PURGE)).isZero();
        assertThat(error("$KV.B.small", "", PURGE)).isEqualTo(10047);
    }

    @Test
    void aBurstOfMarkersForOneKeyStoresOne() {
        start();
        full = true;

        Inbox acks = node.inbox();
        for (int i = 0; i < 50; i++) {
            node.send("$KV.B.small", acks.subject, "", DELETE);
        }
        node.loop.runAll();

        assertThat(acks.messages).hasSize(50);
        assertThat(node.payloads("KV_B")).hasSize(3);
    }

    @Test
    void theLastHalfOfTheReserveTakesOnlyMarkersThatFreeRoom() {
        start();
        full = true;
        halfUsed = true;

        assertThat(error("$KV.B.large", "", DELETE)).isEqualTo(10047);
        assertThat(error("$KV.B.small", "", PURGE)).isEqualTo(10047);
        assertThat(error("$KV.B.large", "", PURGE)).isZero();
    }

    @Test
    void anObjectIsDeletedAtTheLimitOfTheNode() {
        node.options = node.options.toBuilder().maxStorage(4000).build();
        start();
        int refusal = 0;
        for (int i = 0; i < 1000 && refusal == 0; i++) {
            refusal = error("$O.B.C.chunks", "");
        }
        assertThat(refusal).isEqualTo(10023);

        assertThat(error("$O.B.M.o", DELETED, ROLLUP)).isZero();
    }
}
