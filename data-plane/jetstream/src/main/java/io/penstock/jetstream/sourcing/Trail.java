package io.penstock.jetstream.sourcing;

import io.penstock.jetstream.state.header.HeaderEdits;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.source.Source;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.NatsHash;
import io.penstock.protocol.jetstream.RetentionPolicy;

/**
 * Ends circles of sources that no account sees whole. {@link Source#HEADER} names only the last origin, so once a message has
 * crossed accounts, {@value #HEADER} keeps the earlier ones, each as {@code stream:subject:sequence} with hashed names.
 * Immutable.
 */
final class Trail {
    static final String HEADER = "Penstock-Source-Trail";

    private static final int SOURCE_FIELDS = 6;

    private final Source source;
    private final String own;

    /** Older messages are gone from the stream, so a source may bring them back. */
    private final long firstHeld;

    Trail(StreamLeader stream, Source source) {
        this.source = source;
        this.own = hashOf(Subjects.fromUtf8(stream.name()), stream.identity());
        this.firstHeld = stream.machine().config().retention() == RetentionPolicy.LIMITS
                ? stream.machine().store().state().firstSequence()
                : 0;
    }

    private static String hashOf(String stream, String identity) {
        return NatsHash.of(stream + " " + identity) + ":";
    }

    /** A mirror's messages stay as they are. */
    boolean applies() {
        return !source.isMirror();
    }

    /** The streams that had a message before its origin; null if there are none to keep. */
    String of(byte[] headers) {
        String last = Headers.value(headers, Source.HEADER);
        String[] fields = last == null ? null : last.split(" ", SOURCE_FIELDS + 1);
        if (fields == null || fields.length < SOURCE_FIELDS) {
            return null;
        }
        String earlier = Headers.value(headers, HEADER);
        int external = fields[0].indexOf(':');
        if (earlier == null
                && source.config().external() == null
                && (external < 0 || fields[0].startsWith(":C=", external))) {
            return null;
        }
        String name = external < 0 ? fields[0] : fields[0].substring(0, external);
        String place = hashOf(name, fields[5]) + NatsHash.of(fields[4]) + ":" + fields[1];
        return earlier == null ? place : earlier + " " + place;
    }

    /** Whether the stream has had the message under the same subject, or twice under any, as when each lap renames it. */
    boolean returns(String trail, String subject) {
        int first = trail.indexOf(own);
        if (first < 0 || trail.indexOf(own, first + 1) >= 0) {
            return first >= 0;
        }
        int end = trail.indexOf(' ', first);
        String[] place = trail.substring(first, end < 0 ? trail.length() : end).split(":", -1);
        return place.length == 3
                && place[1].equals(NatsHash.of(source.map(subject, _ -> 0)))
                && place[2].matches("[0-9]{1,18}")
                && Long.parseLong(place[2]) >= firstHeld;
    }

    static byte[] write(byte[] headers, String trail) {
        return HeaderEdits.set(headers, HEADER, trail);
    }
}
