package io.penstock.support.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.impl.NatsMessage;
import io.nats.client.support.Status;
import io.penstock.support.nats.TestingConnection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotReceiverTest {
    private final TestingConnection node = new TestingConnection();
    private final ByteArrayOutputStream archive = new ByteArrayOutputStream();
    private SnapshotReceiver receiver;
    private int full;

    @BeforeEach
    void open() throws IOException {
        receiver = new SnapshotReceiver(node.connection());
        full = (Integer) receiver.request().get("chunk_size");
    }

    @AfterEach
    void close() {
        receiver.close();
    }

    @Test
    void writesAndAcknowledgesEveryChunk() throws Exception {
        chunk("ack.1", full);
        chunk("ack.2", full - 1);
        end(204);

        receiver.transferTo(archive);

        assertThat(receiver.request()).containsEntry("deliver_subject", "_INBOX.1");
        assertThat(archive.size()).isEqualTo(2 * full - 1);
        assertThat(node.published()).containsExactly("ack.1", "ack.2");
    }

    @Test
    void aMoveToAnotherConnectionWritesAndAcknowledgesEachChunkOnce() throws Exception {
        TestingConnection other = new TestingConnection();
        chunk("ack.1", full);
        receiver.moveTo(other.connection());
        other.deliver(new NatsMessage("_INBOX.1", "ack.3", new byte[full]));
        chunk("ack.2", full);
        chunk("ack.3", full);
        other.deliver(new NatsMessage("_INBOX.1", "ack.4", new byte[7]));
        other.deliver(status(204));

        receiver.transferTo(archive);

        assertThat(archive.size()).isEqualTo(3 * full + 7);
        assertThat(receiver.isMoving()).isFalse();
        assertThat(other.published()).hasSize(4);
    }

    @ParameterizedTest
    @CsvSource({
        "ack.3, 1, 204, chunk 2 of the archive was lost",
        "ack.12, 1, 204, chunk 2 of the archive was lost",
        ", 1, 204, chunk 2 of the archive was lost",
        "ack.2, 0, 204, the end of the archive may be lost",
        "ack.2, 1, 408, the node gave up with 408"
    })
    void anArchiveThatMayLackAPartIsBroken(String second, int shorterBy, int status, String why)
            throws InterruptedException {
        chunk("ack.1", full);
        chunk(second, full - shorterBy);
        end(status);

        assertThatThrownBy(() -> receiver.transferTo(archive))
                .isInstanceOf(SnapshotReceiver.BrokenException.class)
                .hasMessageStartingWith(why);
    }

    private void chunk(String reply, int bytes) throws InterruptedException {
        node.deliver(new NatsMessage("_INBOX.1", reply, new byte[bytes]));
    }

    private void end(int code) throws InterruptedException {
        node.deliver(status(code));
    }

    private static NatsMessage status(int code) {
        return new NatsMessage("_INBOX.1", null, new byte[0]) {
            @Override
            public boolean isStatusMessage() {
                return true;
            }

            @Override
            public Status getStatus() {
                return new Status(code, "end");
            }
        };
    }
}
