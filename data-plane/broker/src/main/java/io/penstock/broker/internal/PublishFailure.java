package io.penstock.broker.internal;

import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.OwnError;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * The answers to a publish that its stream could not judge. They are JetStream errors and never "no responders", because
 * nats.go repeats a publish after that status, behind the connection's later ones.
 */
public enum PublishFailure {
    /** No leader took the publish. */
    NOT_TAKEN(JsError.CLUSTER_NOT_AVAIL.of()),
    /** The publisher's node has no memory to keep the publish until a leader answers. */
    NO_MEMORY(JsError.STREAM_TOO_MANY_REQUESTS.of()),
    /** The chunks that a leaf link has brought are not those of the object's description. */
    BROKEN_UPLOAD(JsError.STREAM_STORE_FAILED.of("the object's chunks did not cross the leaf link whole and in order")),
    /** A leader may have taken the publish, and did not answer. */
    UNCONFIRMED(OwnError.UNCONFIRMED.of("the stream did not confirm the message, which may be stored"));

    private final String json;

    PublishFailure(ApiError error) {
        json = new String(JetStreamJson.write(Map.of("error", error)), StandardCharsets.UTF_8);
    }

    public byte[] payload() {
        return json.getBytes(StandardCharsets.UTF_8);
    }

    public void send(InternalClient client, String reply) {
        client.publish(reply, null, AnswerBatch.NOTHING, payload());
    }
}
