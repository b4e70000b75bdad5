package io.penstock.benchmarks.latency;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Running brokers with one stream, one publisher and one consumer. Closing kills the brokers. */
interface Target extends Closeable {
    int MESSAGE_BYTES = 1024;

    /** Called on the clients' threads. */
    interface Events {
        void acknowledged();

        void failed(String reason);

        void delivered(ByteBuffer body);
    }

    /** Does not wait for the acknowledgement. The caller may reuse the body. */
    void publish(byte[] body) throws IOException;

    /** Called when no further message is due. */
    void flush() throws IOException;

    List<Long> pids();
}
