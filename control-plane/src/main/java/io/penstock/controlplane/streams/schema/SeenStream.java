package io.penstock.controlplane.streams.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.penstock.controlplane.clients.broker.MetadataFlag;
import java.util.Map;
import java.util.Objects;

/**
 * What the broker says of a stream, as far as its bindings are concerned. Pure.
 *
 * @param info the answer to {@code STREAM.INFO}
 * @param status the answer to {@code STREAM.STATUS}, or a missing node
 */
public record SeenStream(JsonNode info, JsonNode status) {
    SeenStream(JsonNode info) {
        this(info, MissingNode.getInstance());
    }

    String name() {
        return info.at("/config/name").asText();
    }

    String created() {
        return info.path("created").asText();
    }

    boolean isMirror() {
        return info.path("config").hasNonNull("mirror");
    }

    /** The stream of the same account that it mirrors, or null. */
    String origin() {
        JsonNode mirror = info.at("/config/mirror");
        return mirror.hasNonNull("external") ? null : mirror.path("name").textValue();
    }

    boolean replacedItsOrigin() {
        return !isMirror() && info.at("/config/metadata").has(MetadataFlag.PROMOTION_KEY);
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
