package io.penstock.jetstream.state.mqtt;

import io.penstock.jetstream.state.index.LongTable;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;

/** Recognises the publishes of a session that come again: requests that a node repeats, and QoS 2 packets. */
final class InboundPublishes {
    /** A connection has at most this many unanswered publishes, so it cannot ask about an older gap. */
    static final int MAX_GAPS = 128;

    private static final int OPEN_WIDTH = 4;
    private static final int SEQUENCE = 1;
    private static final int EPOCH = 2;
    private static final int NUMBER = 3;

    /** The QoS 2 packet ids that await PUBREL, each with the request that opened it. */
    private final LongTable open;

    /** The last and first number of each run of refused publishes. Their repeats must not be acknowledged. */
    private LongTable gaps;

    private long lastNumber;

    InboundPublishes() {
        open = LongTable.ofWidth(OPEN_WIDTH);
        gaps = LongTable.ofWidth(2);
    }

    InboundPublishes(InboundPublishes other) {
        open = other.open.copy();
        gaps = other.gaps.copy();
        lastNumber = other.lastNumber;
    }

    /** A new connection counts from 1 again. */
    void restartNumbers() {
        gaps = LongTable.ofWidth(2);
        lastNumber = 0;
    }

    /** The outcome of a publish that came before; null for a new one. */
    MqttOutcome repeated(long epoch, long number, int packetId) {
        int at = open.find(packetId);
        if (at != LongTable.NONE) {
            boolean sameRequest = open.get(at, EPOCH) == epoch && open.get(at, NUMBER) == number;
            return new MqttOutcome.Published(open.get(at, SEQUENCE), !sameRequest);
        }
        if (number > lastNumber) {
            return null;
        }
        int gap = gaps.ceiling(number);
        return gap != LongTable.NONE && gaps.get(gap, 1) <= number
                ? MqttOutcome.Status.LIMIT
                : new MqttOutcome.Published(0, packetId != 0);
    }

    void accepted(long epoch, long number, int packetId, long sequence) {
        if (number <= lastNumber) {
            return;
        }
        if (number > lastNumber + 1) {
            gaps.set(gaps.add(number - 1), 1, lastNumber + 1);
            if (gaps.size() > MAX_GAPS) {
                gaps.remove(gaps.first());
            }
        }
        lastNumber = number;
        if (packetId != 0 && !open.contains(packetId)) {
            int at = open.add(packetId);
            open.set(at, SEQUENCE, sequence);
            open.set(at, EPOCH, epoch);
            open.set(at, NUMBER, number);
        }
    }

    void release(int packetId) {
        open.removeKey(packetId);
    }

    int openCount() {
        return open.size();
    }

    int rows() {
        return open.size() + gaps.size();
    }

    long digest() {
        return lastNumber * 31 + rows();
    }

    void encode(ByteWriter out) {
        Lists.encodeRows(out.varint(lastNumber), gaps, 2);
        Lists.encodeRows(out, open, OPEN_WIDTH);
    }

    void decode(ByteReader in) {
        lastNumber = in.varint();
        Lists.decodeRows(in, gaps, 2);
        Lists.decodeRows(in, open, OPEN_WIDTH);
    }
}
