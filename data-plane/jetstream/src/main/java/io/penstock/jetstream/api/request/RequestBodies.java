package io.penstock.jetstream.api.request;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.penstock.jetstream.config.ListRules;
import io.penstock.jetstream.config.StreamConfigRules;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.Placement;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.List;

/** Reads the bodies of requests that the metadata's leader answers. */
public final class RequestBodies {
    /** A stream as it was asked for. If the request used a former name, the configuration has the stream's own. */
    public record StreamRequest(StreamConfig config, boolean pedantic, boolean byFormerName) {}

    /** A page of streams. */
    public record Paged(
            @JsonProperty("offset") int offset,
            @JsonProperty("subject") String subject) {}

    /** The removal of a node, which may give up the streams that only this node has. */
    public record Removal(
            @JsonProperty("peer") String peer,
            @JsonProperty("peer_id") String peerId,
            @JsonProperty("abandon_streams") boolean abandonStreams) {}

    /** A node, by name or short name. */
    public record Peer(
            @JsonProperty("peer") String peer,
            @JsonProperty("peer_id") String peerId) {
        public Peer {
            peer = peer == null ? "" : peer;
            peerId = peerId == null ? "" : peerId;
        }
    }

    /** Who should lead. */
    public record StepDown(@JsonProperty("placement") Placement placement) {}

    /** Where a stream should go, and the node it should leave. */
    public record Move(
            @JsonProperty("server") String server,
            @JsonProperty("cluster") String cluster,
            @JsonProperty("domain") String domain,
            @JsonProperty("tags") List<String> tags) {
        public Move {
            server = server == null ? "" : server;
            cluster = cluster == null ? "" : cluster;
            tags = tags == null ? List.of() : List.copyOf(tags);
        }
    }

    /** The switch that a request may carry beside the fields of a configuration. */
    private record Pedantic(@JsonProperty("pedantic") boolean pedantic) {}

    private RequestBodies() {}

    /** A stream's configuration, which must carry the name of the subject. */
    public static StreamRequest stream(ApiCall call, String name, boolean strict) throws InvalidJsonException {
        return named(call, read(call, name, strict), name);
    }

    /** The same for an update, which reports an invalid name before a mismatch. */
    public static StreamRequest update(ApiCall call, String name, boolean strict) throws InvalidJsonException {
        StreamRequest request = read(call, name, strict);
        StreamConfigRules.checkName(request.config().name());
        return named(call, request, name);
    }

    private static StreamRequest read(ApiCall call, String name, boolean strict) throws InvalidJsonException {
        StreamConfig config = LargeBodies.stream(call, name, strict);
        return new StreamRequest(
                config,
                JetStreamJson.read(call.body(), Pedantic.class, false, Long.MAX_VALUE)
                        .pedantic(),
                false);
    }

    /** The bounds on what a restore brings. The control plane marks an archive that a tenant has uploaded. */
    public static ListRules restoreRules(ApiCall call) {
        boolean ofTenant = call.management()
                ? call.headers().length > 0 && Headers.value(call.headers(), "Penstock-Uploaded") != null
                : call.account().context().isManaged();
        return ofTenant ? ListRules.BACKUP : ListRules.KEPT;
    }

    private static StreamRequest named(ApiCall call, StreamRequest request, String name) {
        if (!request.config().name().equals(call.askedName(name))) {
            throw JsError.STREAM_MISMATCH.raise();
        }
        return call.formerName().isEmpty()
                ? request
                : new StreamRequest(request.config().toBuilder().name(name).build(), request.pedantic(), true);
    }

    /** The name in the body of a create or an update; {@code otherwise} for any other body. */
    public static String streamName(byte[] body, String otherwise) {
        try {
            String name = JetStreamJson.read(body, StreamConfig.class, false).name();
            return name.isEmpty() ? otherwise : name;
        } catch (InvalidJsonException e) {
            return otherwise;
        }
    }

    /** A body that may be left out. */
    public static <T> T optional(ApiCall call, Class<T> type, boolean strict) throws InvalidJsonException {
        return Calls.optional(call, type, strict);
    }

    /** A node, which must be named. */
    public static Peer peer(ApiCall call, boolean strict) throws InvalidJsonException {
        Peer peer = optional(call, Peer.class, strict);
        if (peer.peer().isEmpty() && peer.peerId().isEmpty()) {
            throw JsError.BAD_REQUEST.raise();
        }
        return peer;
    }
}
