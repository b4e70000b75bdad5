package io.penstock.jetstream.stream.mqtt;

import io.penstock.broker.Management;
import io.penstock.broker.mqtt.port.Failure;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the MQTT messages that a stream refuses while no connection awaits its answer, as at QoS 0, and reports them to the
 * leader of the account's queue. A report is lost while the queue has no leader. Any thread.
 */
public final class UnheardRefusals {
    /** No client can publish or subscribe here. */
    public static final String SUBJECT = Management.INBOX_PREFIX + "mqtt-refusals";

    private static final long REPORT_DELAY_NANOS = 500_000_000L;

    /** The messages that were refused for good, and those that met a limit or an overload. */
    public record Report(long rejected, long limited) {
        public static Report decode(byte[] payload) {
            ByteReader in = new ByteReader(payload);
            return new Report(in.varint(), in.varint());
        }

        byte[] encode() {
            return new ByteWriter(20).varint(rejected).varint(limited).toBytes();
        }
    }

    private final AccountContext account;
    private final AtomicLong rejected = new AtomicLong();
    private final AtomicLong limited = new AtomicLong();
    private final AtomicBoolean scheduled = new AtomicBoolean();

    public UnheardRefusals(AccountContext account) {
        this.account = account;
    }

    public void count(ApiError error) {
        (Failure.of(error) == Failure.REJECTED ? rejected : limited).incrementAndGet();
        if (scheduled.compareAndSet(false, true)) {
            var _ = account.loopContext().loop().schedule(REPORT_DELAY_NANOS, this::report);
        }
    }

    private void report() {
        scheduled.set(false);
        account.send(SUBJECT, null, Headers.NONE, new Report(rejected.getAndSet(0), limited.getAndSet(0)).encode());
    }
}
