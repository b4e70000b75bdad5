package io.penstock.accountservice.changes;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.accountservice.store.ClientText;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.UUID;

/**
 * A change of a stream or consumer that a NATS client asked for. Texts that do not apply are empty.
 *
 * @param id the same in every copy of the event
 * @param action as the nodes name it, such as `stream.delete`, or {@link #DROPPED}
 * @param user public key of the client's credential
 * @param userName the name in that credential
 * @param clientName what the client calls itself
 * @param errorCode the JetStream error of a refused request, otherwise 0
 * @param dropped how many events a {@link #DROPPED} stands for
 * @param issuerKey the key that signed the user; not stored
 * @param login null for a credential that this service issued
 */
public record ClientChange(
        String id,
        Instant time,
        String action,
        String stream,
        String consumer,
        String user,
        String userName,
        String host,
        String clientName,
        int errorCode,
        String error,
        long dropped,
        @JsonIgnore String issuerKey,
        @JsonInclude(JsonInclude.Include.NON_NULL) Login login) {
    /** The logins in which the tenant chooses the user's key and name. */
    public enum Login {
        @JsonProperty("tenant_key")
        TENANT_KEY,
        @JsonProperty("callout")
        CALLOUT
    }

    /** The action of an event that stands for others which were above the account's bound. */
    public static final String DROPPED = "dropped";

    private static final int LONGEST_TEXT = 255;
    private static final int LONGEST_ID = 128;

    /** Reads an audit event of a node, which may have kept it while nobody subscribed. */
    static ClientChange of(JsonNode event, Instant now) {
        JsonNode client = event.path("client");
        return new ClientChange(
                ClientText.of(event.path("id").asText(""), LONGEST_ID),
                timeOf(event, now),
                text(event, "action"),
                text(event, "stream"),
                text(event, "consumer"),
                text(client, "user"),
                text(client, "name_tag"),
                text(client, "host"),
                text(client, "name"),
                event.at("/error/err_code").asInt(),
                text(event.path("error"), "description"),
                event.path("dropped").asLong(),
                text(client, "issuer_key"),
                null);
    }

    private static Instant timeOf(JsonNode event, Instant now) {
        try {
            Instant stated = Instant.parse(event.path("timestamp").asText());
            return stated.isBefore(now) ? stated : now;
        } catch (DateTimeParseException _) {
            return now;
        }
    }

    static ClientChange dropped(long count, Instant time) {
        return new ClientChange(
                UUID.randomUUID().toString(), time, DROPPED, "", "", "", "", "", "", 0, "", count, "", null);
    }

    ClientChange withLogin(Login other) {
        return new ClientChange(
                id,
                time,
                action,
                stream,
                consumer,
                user,
                userName,
                host,
                clientName,
                errorCode,
                error,
                dropped,
                issuerKey,
                other);
    }

    /** Whether stored messages or a consumer's position were lost by it. */
    boolean removes() {
        return errorCode == 0 && (action.endsWith(".delete") || action.equals("stream.purge"));
    }

    private static String text(JsonNode node, String field) {
        return ClientText.of(node.path(field).asText(""), LONGEST_TEXT);
    }
}
