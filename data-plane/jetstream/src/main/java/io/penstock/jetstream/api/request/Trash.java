package io.penstock.jetstream.api.request;

import io.penstock.broker.ConnectionKind;
import io.penstock.jetstream.config.MetadataFlag;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.OwnError;
import io.penstock.protocol.jetstream.StreamConfig;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Hides from clients the streams that the control plane has deleted and keeps for a restore. A client can neither find nor
 * change one. It can free the name with a delete that says {@code permanent}, which never matches a living stream.
 */
public final class Trash {
    private static final Pattern PERMANENT = Pattern.compile("\\s*+\\{\\s*+\"permanent\"\\s*+:\\s*+true\\s*+}\\s*+");

    /** Streams that 0.5 deleted have no flag. They are suspended, and their only subject is their name after this prefix. */
    private static final String CLOSED_PREFIX = "$PENSTOCK.deleted.";

    private Trash() {}

    /** Whether the stream is deleted, if the control plane manages its account. */
    public static boolean holds(StreamConfig config) {
        return MetadataFlag.DELETED.isSet(config)
                || (MetadataFlag.SUSPENDED.isSet(config)
                        && config.subjects().equals(List.of(CLOSED_PREFIX + config.name())));
    }

    /** The control plane and the nodes, with their mirrors and sources, see deleted streams. */
    public static boolean isHiddenFrom(ApiCall call) {
        return call.account().context().isManaged()
                && !call.trusted()
                && !call.isPart()
                && (call.origin() == null || !call.origin().kind().equals(ConnectionKind.JETSTREAM.text()));
    }

    public static boolean hides(ApiCall call, StreamConfig config) {
        return holds(config) && isHiddenFrom(call);
    }

    /** Answers "not found", so that a client that looks before it creates goes on to the refusal of the name. */
    static void checkFound(ApiCall call, StreamConfig config) {
        if (hides(call, config)) {
            throw notFound(config);
        }
    }

    /** Makes a new mirror or source of a deleted queue wait, because it would take the messages that a restore needs. */
    public static void checkNewConsumer(ApiCall call, StreamConfig config, ConsumerConfig asked) {
        if (asked.ackPolicy() == AckPolicy.FLOW_CONTROL
                && holds(config)
                && call.account().context().isManaged()) {
            throw notFound(config);
        }
    }

    private static JsException notFound(StreamConfig config) {
        ApiError error = JsError.STREAM_NOT_FOUND.of();
        return new JsException(
                new ApiError(error.code(), error.errCode(), error.description() + ": " + explain(config.name())));
    }

    /**
     * Refuses a create or restore under a deleted stream's name. It does not use "name already in use", which applications
     * take for success.
     *
     * @param existing the stream of that name, or null
     */
    public static void checkNew(ApiCall call, StreamConfig existing, StreamConfig asked) {
        if (existing != null && hides(call, existing)) {
            throw OwnError.STREAM_DELETED.raise("stream " + explain(existing.name()));
        }
        checkUnmarked(call, asked);
    }

    /** A client that could mark a stream as deleted would get round its deletion protection. */
    static void checkUnmarked(ApiCall call, StreamConfig asked) {
        if (hides(call, asked)) {
            throw JsError.STREAM_INVALID_CONFIG.raise("the metadata " + MetadataFlag.DELETED.key() + " and the subject "
                    + CLOSED_PREFIX + asked.name() + " are reserved for deleted streams");
        }
    }

    /** Refuses a delete that has any other body than {@code {"permanent":true}}. */
    public static void checkDeleteBody(ApiCall call) {
        if (!isPermanent(call)) {
            Calls.expectEmpty(call);
        }
    }

    /** Refuses the delete of a stream that is protected, or deleted and not meant to go for good. */
    public static void checkDelete(ApiCall call, StreamConfig config) {
        if (!isPermanent(call)) {
            checkFound(call, config);
            DeletionProtection.checkDelete(call, config);
        } else if (!holds(config)) {
            throw JsError.STREAM_DELETE.raise(
                    "stream is not deleted: permanent applies only to one that can be restored");
        }
    }

    private static boolean isPermanent(ApiCall call) {
        return call.account().context().isManaged()
                && PERMANENT
                        .matcher(new String(call.body(), StandardCharsets.ISO_8859_1))
                        .matches();
    }

    private static String explain(String name) {
        return name + " was deleted, and keeps its name while it can be restored in the console."
                + " Use another name, or delete it for good with: nats request '$JS.API.STREAM.DELETE."
                + name.replace("'", "'\\''") + "' '{\"permanent\":true}'";
    }
}
