package io.penstock.jetstream.state.olddata;

import static io.penstock.jetstream.TestingRegions.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamCopy;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.StoredMessage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Promotes a standby whose log ends with old records. The operations are numbers here, because stored logs fix them. */
class OldCutsTest extends TestingFailover {
    private static final int MESSAGES = 3;

    @BeforeEach
    void copyOneMessage() {
        mirrored("S", ",'allow_msg_ttl':true");
        publish(west, 1, 1);
        settle();
        regions.cut(westRegion);
    }

    @Test
    void dropsStagedMessagesThatWereNotKept() {
        stage(2, "");
        assertThat(payloads(eastRegion, "M")).containsExactly("1", "2");

        east.ok("STREAM.PROMOTE.M", "");

        assertThat(payloads(eastRegion, "M")).containsExactly("1");
        assertThat(isDuplicate(2)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {9, 12})
    void keptMessagesHaveTheirIdsAndTtls(int keep) {
        stage(2, "Nats-TTL: 60s\r\n");
        write(keep, new byte[0]);
        eastRegion.restart();
        regions.run(10 * SECOND);

        east.ok("STREAM.PROMOTE.M", "");

        assertThat(payloads(eastRegion, "M")).containsExactly("1", "2");
        assertThat(isDuplicate(2)).isTrue();
        regions.run(60 * SECOND);
        assertThat(payloads(eastRegion, "M")).containsExactly("1");
    }

    @ParameterizedTest
    @CsvSource({"9,true", "12,false"})
    void aBoundedKeepReadsOnlyTheLast4096Ids(int keep, boolean readsAll) {
        stage(4_098, "");
        write(keep, new byte[0]);

        east.ok("STREAM.PROMOTE.M", "");

        assertThat(east.messages("M")).isEqualTo(4_098);
        assertThat(isDuplicate(3)).isTrue();
        assertThat(isDuplicate(2)).isEqualTo(readsAll);
    }

    /** Stages the messages from 2 to {@code last}, each with its sequence as id and payload. */
    private void stage(int last, String moreHeaders) {
        ByteWriter body = new ByteWriter(64).varint(1);
        for (int sequence = 2; sequence <= last; sequence++) {
            byte[] headers = ("NATS/1.0\r\nNats-Msg-Id: " + sequence + "\r\n" + moreHeaders + "\r\n").getBytes(UTF_8);
            byte[] payload = Integer.toString(sequence).getBytes(UTF_8);
            StreamCopy.addMessage(body, new StoredMessage(sequence, regions.loop.now(), "s.a", headers, payload));
        }
        write(MESSAGES, body.toBytes());
    }

    private void write(int operation, byte[] body) {
        StreamLeader standby = StreamLeader.of(machine(eastRegion, "M"));
        byte[] record = new ByteWriter(64)
                .u8(RecordType.CUT.code())
                .varint(standby.id())
                .u8(operation)
                .raw(body, 0, body.length)
                .toBytes();
        standby.group().loop().execute(() -> standby.write(record, 0, Waiter.NOBODY));
        regions.run(SECOND);
    }

    private boolean isDuplicate(int id) {
        var answer = east.json("s.a", "again", "Nats-Msg-Id", Integer.toString(id));
        assertThat(answer.has("seq")).as(answer.toString()).isTrue();
        return answer.has("duplicate");
    }
}
