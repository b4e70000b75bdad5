package io.penstock.jetstream.stream;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;

/** The republished messages that the account's streams have not answered yet, oldest first. */
final class RepublishWindow {
    static final int MAX_MESSAGES = 16_384;

    /** Bounds what is sent to a stream that is catching up. */
    private static final long CATCH_UP_BYTES = 2 << 20;

    private static final class Sent {
        final long sequence;
        final String target;
        final int bytes;
        long previous;
        boolean answered;

        Sent(long sequence, String target, int bytes) {
            this.sequence = sequence;
            this.target = target;
            this.bytes = bytes;
        }
    }

    private final SequencedMap<Long, Sent> byNumber = new LinkedHashMap<>();
    private final Map<String, Long> lastByTarget = new HashMap<>();
    private int size = MAX_MESSAGES;
    private long bytes;

    /** The last sequence that was sent, or that no stream takes. */
    private long sent;

    /** Starts behind a sequence, with room for so many messages. Each answer adds room for one more. */
    void restart(long sequence, int room) {
        byNumber.clear();
        lastByTarget.clear();
        bytes = 0;
        size = room;
        sent = sequence;
    }

    boolean hasRoom() {
        return byNumber.size() < size;
    }

    boolean hasRoomToCatchUp() {
        return hasRoom() && bytes < CATCH_UP_BYTES;
    }

    boolean isEmpty() {
        return byNumber.isEmpty();
    }

    long sent() {
        return sent;
    }

    long confirmed() {
        return isEmpty() ? sent : byNumber.firstEntry().getValue().sequence - 1;
    }

    /** No stream takes the messages up to this sequence. */
    void skip(long sequence) {
        sent = sequence;
    }

    /** Returns the number that the target must store first, or 0. */
    long add(long sequence, long number, String target, int size) {
        sent = sequence;
        bytes += size;
        Sent message = new Sent(sequence, target, size);
        byNumber.put(number, message);
        message.previous = Objects.requireNonNullElse(lastByTarget.put(target, number), 0L);
        return message.previous;
    }

    /** Whether the oldest unanswered message has this number, and was last sent with this predecessor. */
    boolean isOldest(long number, long previous) {
        Map.Entry<Long, Sent> oldest = byNumber.firstEntry();
        return oldest.getKey() == number && oldest.getValue().previous == previous;
    }

    boolean awaits(long number) {
        return byNumber.containsKey(number);
    }

    /** The message is stored, or refused for good. */
    void answered(long number) {
        byNumber.get(number).answered = true;
        size = Math.min(MAX_MESSAGES, size + 1);
        while (!isEmpty() && byNumber.firstEntry().getValue().answered) {
            Map.Entry<Long, Sent> oldest = byNumber.pollFirstEntry();
            lastByTarget.remove(oldest.getValue().target, oldest.getKey());
            bytes -= oldest.getValue().bytes;
        }
    }
}
