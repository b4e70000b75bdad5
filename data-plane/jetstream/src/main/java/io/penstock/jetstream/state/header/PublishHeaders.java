package io.penstock.jetstream.state.header;

import io.penstock.protocol.jetstream.GoTime;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * What the headers of a message ask of the stream that stores it. One instance is filled again and again by the loop
 * that owns it; it keeps nothing of the bytes it read.
 *
 * <p>Headers are read as nats-server reads them, see {@link Headers}. An empty value asks for nothing.
 */
public final class PublishHeaders {
    /** Lifetime meaning that the message never ends. */
    public static final long TTL_NEVER = -1;

    /** Lifetime that could not be understood. */
    public static final long TTL_INVALID = -2;

    private static final long SECOND = 1_000_000_000L;

    /** Whether the block was read by the rules of {@code LegacyHeaders}. */
    public boolean legacy;

    public String messageId;
    public String expectedStream;
    public String expectedLastMessageId;
    public String expectedSubject;
    public String rollup;
    public String source;

    /** Negative when the value is no number, so that no sequence matches it. */
    public long expectedLastSequence;

    /** Negative when the value is no number, so that no sequence matches it. */
    public long expectedLastSubjectSequence;

    public boolean hasLastSequence;
    public boolean hasLastSubjectSequence;
    public long ttlNanos;

    public String increment;
    public boolean schedule;

    /** A copy of the whole block while {@link #schedule} is set, except by the legacy rules. */
    public byte[] scheduleBlock;

    public String scheduler;
    public String scheduleNext;

    /** Whether the message belongs to an atomic batch. */
    public boolean batch;

    public int requestInfoStart;
    public int requestInfoEnd;

    public void clear() {
        legacy = false;
        messageId = null;
        expectedStream = null;
        expectedLastMessageId = null;
        expectedSubject = null;
        rollup = null;
        source = null;
        hasLastSequence = false;
        hasLastSubjectSequence = false;
        ttlNanos = 0;
        increment = null;
        schedule = false;
        scheduleBlock = null;
        scheduler = null;
        scheduleNext = null;
        batch = false;
        requestInfoStart = -1;
        requestInfoEnd = -1;
    }

    /** Reads the header block at {@code offset}; length 0 reads as no headers. */
    public void parse(byte[] bytes, int offset, int length) {
        clear();
        int end = offset + length;
        int seen = 0;
        for (int line = Headers.lineEnd(bytes, offset, end) + 2; line < end; ) {
            int to = Headers.lineEnd(bytes, line, end);
            HeaderField field = HeaderField.at(bytes, line, to);
            if (field != null && (seen & field.bit) == 0) {
                seen |= field.bit;
                int from = Headers.valueStart(bytes, line + field.header.length() + 1, to);
                if (from < to) {
                    take(field, bytes, from, to);
                }
            }
            line = to + 2;
        }
        if (schedule) {
            scheduleBlock = Arrays.copyOfRange(bytes, offset, end);
        }
        findRequestInfo(bytes, offset, end);
    }

    /** Notes where the first {@code Nats-Request-Info} line lies; -1 when there is none. */
    public void findRequestInfo(byte[] bytes, int offset, int end) {
        requestInfoStart = Headers.find(bytes, offset, end, HeaderField.REQUEST_INFO.header);
        requestInfoEnd = requestInfoStart < 0 ? -1 : Math.min(end, Headers.lineEnd(bytes, requestInfoStart, end) + 2);
    }

    private void take(HeaderField field, byte[] bytes, int from, int to) {
        switch (field) {
            case MESSAGE_ID -> messageId = id(bytes, from, to);
            case EXPECTED_STREAM -> expectedStream = text(bytes, from, to);
            case EXPECTED_LAST_MESSAGE_ID -> expectedLastMessageId = id(bytes, from, to);
            case EXPECTED_LAST_SEQUENCE -> {
                hasLastSequence = true;
                expectedLastSequence = Headers.number(bytes, from, to);
            }
            case EXPECTED_LAST_SUBJECT_SEQUENCE -> {
                hasLastSubjectSequence = true;
                expectedLastSubjectSequence = Headers.number(bytes, from, to);
            }
            case EXPECTED_SUBJECT -> expectedSubject = wire(bytes, from, to);
            case ROLLUP -> rollup = text(bytes, from, to);
            case TTL -> ttlNanos = ttl(text(bytes, from, to));
            case STREAM_SOURCE -> source = text(bytes, from, to);
            case INCREMENT -> increment = text(bytes, from, to);
            case SCHEDULE -> schedule = true;
            case SCHEDULER -> scheduler = wire(bytes, from, to);
            case SCHEDULE_NEXT -> scheduleNext = text(bytes, from, to);
            case BATCH_ID -> batch = true;
            case REQUEST_INFO -> {
                // Removed before the message is stored, whatever its value.
            }
        }
    }

    private static String text(byte[] bytes, int from, int to) {
        return new String(bytes, from, to - from, StandardCharsets.UTF_8);
    }

    private static String wire(byte[] bytes, int from, int to) {
        return new String(bytes, from, to - from, StandardCharsets.ISO_8859_1);
    }

    /**
     * Ids that are not UTF-8 would all decode to replacement characters and count as duplicates of each other. They are
     * kept byte by byte behind a line break, which no value contains.
     */
    private static String id(byte[] bytes, int from, int to) {
        String text = text(bytes, from, to);
        return text.indexOf('\uFFFD') < 0 ? text : "\r\n" + wire(bytes, from, to);
    }

    /** A lifetime: a duration, whole seconds or {@code never}; at least a second, fractions of a second cut off. */
    public static long ttl(String value) {
        if (value.equalsIgnoreCase("never")) {
            return TTL_NEVER;
        }
        byte[] digits = value.getBytes(StandardCharsets.UTF_8);
        long seconds = Headers.number(digits, 0, digits.length);
        // A bare 0 is a duration, and too short.
        if (seconds >= 0 && !value.equals("0")) {
            return Math.min(seconds, GoTime.LONGEST_WAIT / SECOND) * SECOND;
        }
        try {
            long nanos = GoTime.parseDuration(value);
            return nanos < SECOND ? TTL_INVALID : Math.min(nanos, GoTime.LONGEST_WAIT) / SECOND * SECOND;
        } catch (IllegalArgumentException e) {
            return TTL_INVALID;
        }
    }
}
