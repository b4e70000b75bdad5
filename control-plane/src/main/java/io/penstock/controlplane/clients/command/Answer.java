package io.penstock.controlplane.clients.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.support.web.Tagged;

/**
 * The answer to a change. The ETag and the location may be null.
 *
 * @param stored what a repeated call gets: the entity, unless that holds a secret
 */
public record Answer<T>(int status, T entity, Object stored, String etag, String location) {
    /** Takes the ETag from the entity, if it has one. */
    public static <T> Answer<T> of(int status, T entity) {
        String etag = switch (entity) {
            case Tagged tagged -> tagged.etag();
            case JsonNode json -> json.path("etag").textValue();
            case null, default -> null;
        };
        return new Answer<>(status, entity, entity, etag, null);
    }

    public Answer<T> at(String address) {
        return new Answer<>(status, entity, stored, etag, address);
    }

    public Answer<T> withEtag(String tag) {
        return new Answer<>(status, entity, stored, tag, location);
    }

    public Answer<T> replayedAs(Object withoutSecret) {
        return new Answer<>(status, entity, withoutSecret, etag, location);
    }
}
