package io.penstock.controlplane.streams.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.penstock.controlplane.clients.broker.StreamInfo;
import java.util.Map;
import java.util.Objects;

/**
 * What the broker says of a stream, as far as its bindings are concerned. Pure.
 *
 * @param status the answer to {@code STREAM.STATUS}, or a missing node
 */
public record SeenStream(StreamInfo info, JsonNode status) {
    SeenStream(StreamInfo info) {
        this(info, MissingNode.getInstance());
    }

    String name() {
        return info.name();
    }

    String created() {
        return info.created().asText();
    }

    /** The stream of the same account that it mirrors, or null. */
    String origin() {
        JsonNode mirror = info.mirror();
        return mirror.hasNonNull("external") ? null : mirror.path("name").textValue();
    }

    /** Whether the reconciler has work to do here, given the account's rows by stream. */
    boolean differsFrom(Map<String, BindingRows.Progress> rows) {
        BindingRows.Progress own = rows.get(name());
        BindingRows.Progress followed = origin() == null ? null : rows.get(origin());
        if (own == null) {
            boolean hasBundle = !"unbound".equals(status.at("/schemas/state").asText("unbound"));
            return hasBundle || (followed != null && followed.bound());
        }
        boolean replaced = !created().equals(own.streamCreated()) || !Objects.equals(origin(), own.origin());
        return switch (own.state()) {
            case PENDING, NO_STREAM -> true;
            case FAILED, CONFLICT -> replaced;
            case SYNCED ->
                replaced
                        || (followed != null && !followed.digest().equals(own.digest()))
                        || (status.isObject()
                                && status.at("/schemas/generation").asLong() != own.generation());
        };
    }
}
