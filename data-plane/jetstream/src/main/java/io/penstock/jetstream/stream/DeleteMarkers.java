package io.penstock.jetstream.stream;

import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.DamagedMessageException;
import io.penstock.storage.NotCachedException;
import io.penstock.storage.ReadFailedException;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.SubjectState;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Recognises the publishes by which clients delete a key or an object. An account that may not grow may still send
 * them: each is small and applies only to a key or object that exists.
 */
public final class DeleteMarkers {
    private static final int MAX_HEADER_BYTES = 256;
    private static final int MAX_HISTORY = 64;

    /** How much longer an object's description may get when it is marked as deleted. */
    private static final int MAX_ADDED_BYTES = 64;

    private static final String DELETED = "\"deleted\":true";

    private DeleteMarkers() {}

    public static boolean isMarker(StreamMachine stream, PublishCommand command) {
        StreamConfig config = stream.config();
        if (command.batch() != null
                || command.fast() != null
                || command.headersLength() == 0
                || command.headersLength() > MAX_HEADER_BYTES
                || config.subjectTransform() != null) {
            return false;
        }
        SubjectState held = stream.store().subject(command.subject());
        if (held == null) {
            return false;
        }
        byte[] headers = Arrays.copyOfRange(command.record(), command.headersOffset(), command.payloadOffset());
        if (config.name().startsWith("KV_")) {
            String operation = Headers.value(headers, "KV-Operation");
            return command.payloadLength() == 0
                    && config.maxMsgsPerSubject() > 0
                    && config.maxMsgsPerSubject() <= MAX_HISTORY
                    && ("DEL".equals(operation) || "PURGE".equals(operation));
        }
        return config.name().startsWith("OBJ_")
                && "sub".equals(Headers.value(headers, "Nats-Rollup"))
                && saysDeleted(command.record(), command.payloadOffset())
                && replacesDescription(stream, held, command.payloadLength());
    }

    /**
     * Whether a marker may be stored where there is no room. It must delete something, so that a key or an object takes
     * the exception only once.
     *
     * @param mustShrink whether a key's marker must also remove at least as many bytes as it adds
     */
    static boolean deletesSomething(StreamMachine stream, PublishCommand command, boolean mustShrink) {
        if (!isMarker(stream, command)) {
            return false;
        }
        SubjectState held = stream.store().subject(command.subject());
        if (stream.config().name().startsWith("OBJ_")) {
            return !isMarked(stream, held);
        }
        byte[] headers = Arrays.copyOfRange(command.record(), command.headersOffset(), command.payloadOffset());
        boolean rollsUp = stream.config().allowRollupHdrs() && "sub".equals(Headers.value(headers, "Nats-Rollup"));
        boolean removesFirst = rollsUp || held.messages() >= stream.config().maxMsgsPerSubject();
        boolean shrinks = removesFirst && stream.store().storedSize(held.firstSequence()) >= command.record().length;
        return (shrinks || !mustShrink) && ((rollsUp && held.messages() > 1) || !isMarked(stream, held));
    }

    /** Whether the subject's last message is a marker. One that was just stored is cached. */
    private static boolean isMarked(StreamMachine stream, SubjectState held) {
        try {
            StoredMessage last = stream.store().load(held.lastSequence());
            return last != null
                    && (stream.config().name().startsWith("OBJ_")
                            ? saysDeleted(last.payload(), 0)
                            : last.payload().length == 0 && Headers.value(last.headers(), "KV-Operation") != null);
        } catch (NotCachedException | DamagedMessageException | ReadFailedException e) {
            return false;
        }
    }

    private static boolean replacesDescription(StreamMachine stream, SubjectState held, int length) {
        StoredMessage last;
        try {
            last = stream.store().load(held.lastSequence());
        } catch (NotCachedException e) {
            // The index has only the whole size, which is more than the payload plus what a marker adds.
            return length <= stream.store().storedSize(held.lastSequence());
        } catch (DamagedMessageException | ReadFailedException e) {
            return false;
        }
        // A marker that replaces a marker must not grow, or the allowance could be taken again and again.
        return last != null && length <= last.payload().length + (saysDeleted(last.payload(), 0) ? 0 : MAX_ADDED_BYTES);
    }

    private static boolean saysDeleted(byte[] bytes, int offset) {
        return new String(bytes, offset, bytes.length - offset, StandardCharsets.ISO_8859_1)
                .replace(" ", "")
                .contains(DELETED);
    }
}
