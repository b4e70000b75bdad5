package io.penstock.broker.client;

import io.penstock.broker.transport.Slice;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * The consumers that one client pulled from last, charged to its account. Written on the connection's loop and read
 * from any thread. A pull from a known consumer allocates nothing.
 */
final class PulledConsumers {
    static final int MAX_CONSUMERS = 16;

    private static final byte[] PULL = "$JS.API.CONSUMER.MSG.NEXT.".getBytes(StandardCharsets.US_ASCII);
    private static final byte[][] NONE = {};
    private static final int ENTRY_BYTES = 24;

    /** The names of a stream and a consumer, and the dot between them. */
    private static final int MAX_NAME_BYTES = 511;

    private final SubscriptionMemory memory;
    private volatile byte[][] names = NONE;

    PulledConsumers(SubscriptionMemory memory) {
        this.memory = memory;
    }

    /** Remembers the consumer if the subject is a pull request; the oldest name makes room. */
    void note(Slice subject) {
        int length = subject.length() - PULL.length;
        if (length <= 0 || length > MAX_NAME_BYTES || subject.at(0) != '$' || !subject.startsWith(PULL)) {
            return;
        }
        int from = subject.offset() + PULL.length;
        byte[][] known = names;
        for (byte[] name : known) {
            if (Arrays.equals(name, 0, name.length, subject.bytes(), from, from + length)) {
                return;
            }
        }
        if (!memory.tryCharge((long) ENTRY_BYTES + length)) {
            return;
        }
        int dropped = known.length == MAX_CONSUMERS ? 1 : 0;
        if (dropped == 1) {
            memory.release((long) ENTRY_BYTES + known[0].length);
        }
        byte[][] next = Arrays.copyOfRange(known, dropped, known.length + 1);
        next[next.length - 1] = Arrays.copyOfRange(subject.bytes(), from, from + length);
        names = next;
    }

    void clear() {
        for (byte[] name : names) {
            memory.release((long) ENTRY_BYTES + name.length);
        }
        names = NONE;
    }

    List<String> names() {
        return Arrays.stream(names)
                .map(name -> new String(name, StandardCharsets.ISO_8859_1))
                .toList();
    }
}
