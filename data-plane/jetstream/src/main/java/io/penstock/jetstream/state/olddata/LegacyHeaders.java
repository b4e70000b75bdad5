package io.penstock.jetstream.state.olddata;

import io.penstock.jetstream.state.header.HeaderField;
import io.penstock.jetstream.state.header.PublishHeaders;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.GoTime;
import java.nio.charset.StandardCharsets;

/**
 * Reads headers as the first release did. Publish checks run when a record is applied, so a log that release wrote must
 * be replayed by its rules, or a message it acknowledged could be refused. These rules must never change.
 */
public final class LegacyHeaders {
    private static final long SECOND = 1_000_000_000L;

    private LegacyHeaders() {}

    /** Whether a stored message is a delete marker. An expired purge of a key is none, and so leaves one. */
    public static boolean isDeleteMarker(byte[] headers) {
        return new String(headers, StandardCharsets.ISO_8859_1).contains("\nNats-Marker-Reason:");
    }

    /** As {@link PublishHeaders#parse}. */
    public static void parse(byte[] bytes, int offset, int length, PublishHeaders into) {
        into.clear();
        into.legacy = true;
        int end = offset + length;
        for (int line = nextLine(bytes, offset, end); line < end; ) {
            int next = nextLine(bytes, line, end);
            HeaderField field = HeaderField.at(bytes, line, next);
            if (field == HeaderField.REQUEST_INFO) {
                into.requestInfoStart = line;
                into.requestInfoEnd = next;
            } else if (field != null) {
                int from = line + field.header.length() + 1;
                take(field, new String(bytes, from, next - from, StandardCharsets.UTF_8).strip(), into);
            }
            line = next;
        }
    }

    private static void take(HeaderField field, String value, PublishHeaders into) {
        switch (field) {
            case MESSAGE_ID -> into.messageId = into.messageId == null && !value.isEmpty() ? value : into.messageId;
            case EXPECTED_STREAM -> into.expectedStream = value.isEmpty() ? null : value;
            case EXPECTED_LAST_MESSAGE_ID -> into.expectedLastMessageId = value.isEmpty() ? null : value;
            case EXPECTED_LAST_SEQUENCE -> {
                into.hasLastSequence = isNumber(value);
                into.expectedLastSequence = into.hasLastSequence ? Long.parseLong(value) : 0;
            }
            case EXPECTED_LAST_SUBJECT_SEQUENCE -> {
                into.hasLastSubjectSequence = isNumber(value);
                into.expectedLastSubjectSequence = into.hasLastSubjectSequence ? Long.parseLong(value) : 0;
            }
            case EXPECTED_SUBJECT -> into.expectedSubject = value.isEmpty() ? null : Subjects.fromUtf8(value);
            case ROLLUP -> into.rollup = value.isEmpty() ? null : value;
            case TTL -> into.ttlNanos = value.isEmpty() ? 0 : ttl(value);
            case STREAM_SOURCE -> into.source = value;
            case INCREMENT -> into.increment = value;
            case SCHEDULE -> into.schedule = true;
            case SCHEDULER, SCHEDULE_NEXT -> into.scheduler = value;
            case BATCH_ID -> into.batch = true;
            case REQUEST_INFO -> throw new IllegalArgumentException(field.header);
        }
    }

    private static int nextLine(byte[] bytes, int from, int end) {
        for (int i = from; i < end; i++) {
            if (bytes[i] == '\n') {
                return i + 1;
            }
        }
        return end;
    }

    private static boolean isNumber(String value) {
        if (value.isEmpty() || value.length() > 18) {
            return false;
        }
        for (int i = 0; i < value.length(); i++) {
            if (value.charAt(i) < '0' || value.charAt(i) > '9') {
                return false;
            }
        }
        return true;
    }

    private static long ttl(String value) {
        if (value.equalsIgnoreCase("never")) {
            return PublishHeaders.TTL_NEVER;
        }
        if (isNumber(value) && value.length() < 11) {
            return Long.parseLong(value) * SECOND;
        }
        try {
            long nanos = GoTime.parseDuration(value);
            return nanos < SECOND ? PublishHeaders.TTL_INVALID : nanos / SECOND * SECOND;
        } catch (IllegalArgumentException e) {
            return PublishHeaders.TTL_INVALID;
        }
    }
}
