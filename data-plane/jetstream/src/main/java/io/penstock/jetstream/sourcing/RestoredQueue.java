package io.penstock.jetstream.sourcing;

import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.storage.StreamStore;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lets the mirror of a work queue or interest stream go on after both were restored. A backup copies the queue first, so
 * that no job is in neither copy, and the mirror may then be ahead. The mirror tells its position, and the queue goes on
 * behind it, unless it has used those sequences for newer messages. Called on the loop.
 */
public final class RestoredQueue {
    private static final String POSITION = "Penstock-Mirrored";
    private static final String CONTINUES = "Penstock-Continues";
    private static final Pattern VALUE = Pattern.compile("(\\d{1,18}) ([0-8]?\\d{1,18})");

    private RestoredQueue() {}

    /** Adds a mirror's last sequence and the time of its last message to the headers of its request. */
    static byte[] withPosition(byte[] request, long sequence, long time) {
        return Headers.append(request, POSITION + ": " + sequence + " " + time + "\r\n");
    }

    static boolean continues(byte[] answer) {
        return Headers.value(answer, CONTINUES) != null;
    }

    /** Skips the sequences that only the asking mirror has. */
    public static void skipMirrored(StreamLeader queue, byte[] request) {
        long sequence = unusedUpTo(queue, request);
        if (sequence > queue.machine().store().state().lastSequence()
                && queue.group().supports(ClusterFeature.SAFE_DEFAULTS)) {
            ByteWriter record = new ByteWriter(24).u8(RecordType.SKIP.code());
            queue.write(record.varint(queue.id()).varint(sequence).toBytes(), 0, Waiter.NOBODY);
        }
    }

    /** Adds to the headers of an answer whether all that the asking mirror lacks lies behind its position. */
    public static byte[] withOutcome(byte[] answer, StreamLeader queue, byte[] request) {
        long sequence = unusedUpTo(queue, request);
        return sequence > 0 && sequence <= queue.machine().store().state().lastSequence()
                ? Headers.append(answer, CONTINUES + ": true\r\n")
                : answer;
    }

    /** The mirror's position if the queue has no newer message up to there; otherwise 0. */
    private static long unusedUpTo(StreamLeader queue, byte[] request) {
        String value = Headers.value(request, POSITION);
        Matcher position = VALUE.matcher(value == null ? "" : value);
        if (queue.machine().config().retention() == RetentionPolicy.LIMITS
                || queue.machine().config().mirror() != null
                || !position.matches()) {
            return 0;
        }
        StreamStore store = queue.machine().store();
        long sequence = Long.parseLong(position.group(1));
        long newer = store.sequenceAt(Long.parseLong(position.group(2)) + 1);
        return newer > Math.min(sequence, store.state().lastSequence()) ? sequence : 0;
    }
}
