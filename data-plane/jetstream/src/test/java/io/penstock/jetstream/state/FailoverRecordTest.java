package io.penstock.jetstream.state;

import static io.penstock.jetstream.state.TestingRecords.START;
import static io.penstock.jetstream.state.TestingRecords.apply;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.state.TestingRecords.Entry;
import io.penstock.jetstream.state.consumer.ConsumerOrigin;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.protocol.binary.ByteWriter;
import org.junit.jupiter.api.Test;

/** The records with which earlier releases copied a standby, in the bytes that they wrote. */
class FailoverRecordTest {
    private static final String STANDBY = "'mirror':{'name':'O'},'metadata':{'penstock.failover':'true'}";

    private static StreamMachine withFiveMessages(String fields) {
        StreamMachine stream = TestingRecords.stream(fields, true);
        for (int i = 0; i < 5; i++) {
            apply(stream, START, TestingRecords.publish("a", ""));
        }
        return stream;
    }

    private static Entry record(ByteWriter body) {
        return new Entry(RecordType.FAILOVER, body.toBytes());
    }

    private static ByteWriter operation(int code) {
        return new ByteWriter(64).u8(code);
    }

    /** A consumer that has delivered up to a sequence, and waits for the ack of that message. */
    private static Entry copy(long delivered) {
        String config = "{\"durable_name\":\"c\",\"ack_policy\":\"explicit\",\"ack_wait\":30000000000}";
        ByteWriter out = operation(1).text("c").text("O").text("origin").block(config.getBytes(UTF_8));
        out.varint(delivered).varint(delivered).varint(delivered - 1).varint(delivered - 1);
        out.varint(1).varint(delivered).varint(delivered).varint(1).varint(0);
        return record(out.varint(0).varint(0).varint(0));
    }

    @Test
    void createsAdvancesAndDeletesTheCopyOfAConsumer() {
        StreamMachine standby = withFiveMessages(STANDBY);

        assertThat(apply(standby, START, copy(2))).isEqualTo(ApplyResult.Status.DONE);
        apply(standby, START, copy(4));

        ConsumerState copied = standby.consumer("c");
        assertThat(copied.origin()).isEqualTo(new ConsumerOrigin("O", "origin"));
        assertThat(copied.deliveredStream()).isEqualTo(4);
        assertThat(copied.pending().first().streamSequence()).isEqualTo(4);

        apply(standby, START, record(operation(2).text("c")));
        assertThat(standby.consumers()).isEmpty();
    }

    @Test
    void leavesAConsumerThatAClientMadeOnTheStandby() {
        StreamMachine standby = withFiveMessages(STANDBY);
        apply(standby, START, TestingRecords.consumer("c", "'ack_policy':'explicit'"));

        assertThat(apply(standby, START, copy(2))).isInstanceOf(ApplyResult.Refused.class);
        apply(standby, START, record(operation(2).text("c")));

        assertThat(standby.consumer("c").origin()).isNull();
    }

    @Test
    void removesMessagesOnlyFromAStandby() {
        Entry removal = record(operation(3).varint(3).varint(4));
        StreamMachine standby = withFiveMessages(STANDBY);
        StreamMachine promoted = withFiveMessages("'subjects':['a']");

        apply(standby, START, removal);

        assertThat(standby.store().state().firstSequence()).isEqualTo(3);
        assertThat(standby.store().state().messages()).isEqualTo(2);
        assertThat(apply(promoted, START, removal)).isEqualTo(ApplyResult.Status.ABSENT);
        assertThat(promoted.store().state().messages()).isEqualTo(5);
    }
}
