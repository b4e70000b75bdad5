package io.penstock.jetstream.api.request;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.Map;

/**
 * Reads requests that declare a configuration. Clients send all of it for any change, so a body may pass the usual bound
 * by the size of what is stored, as long as no list grows.
 */
public final class LargeBodies {
    private static final int USUAL = JetStreamJson.MAX_REQUEST_BYTES;

    /** A field may grow up to this size, which holds any description. */
    private static final int SMALL_FIELD_BYTES = 32 * 1024;

    private LargeBodies() {}

    static StreamConfig stream(ApiCall call, String name, boolean strict) throws InvalidJsonException {
        StreamConfig stored = call.body().length > USUAL ? call.account().streamConfig(name) : null;
        if (stored == null) {
            return JetStreamJson.read(call.body(), StreamConfig.class, strict);
        }
        // A promotion gives a mirror the lists of its origin.
        StreamConfig origin = stored.mirror() == null
                ? null
                : call.account().context().remote().current(stored.mirror().name());
        long most = USUAL + Math.max(size(stored), origin == null ? 0 : size(origin));
        StreamConfig asked = JetStreamJson.read(call.body(), StreamConfig.class, strict, most);
        if (origin == null || asked.mirror() != null) {
            refuseGrowth(stored, asked);
        }
        return asked;
    }

    /** @param tokens of a subject that creates a consumer */
    public static Requests.ConsumerCreate consumer(ApiCall call, String[] tokens, byte[] body, boolean strict)
            throws InvalidJsonException {
        int nameAt = tokens[3].equals("DURABLE") ? 6 : 5;
        StreamLeader stream = body.length > USUAL && tokens.length > nameAt
                ? call.account().stream(Subjects.toUtf8(tokens[nameAt - 1]))
                : null;
        ConsumerState stored = stream == null ? null : stream.machine().consumer(Subjects.toUtf8(tokens[nameAt]));
        if (stored == null) {
            return JetStreamJson.read(body, Requests.ConsumerCreate.class, strict);
        }
        Requests.ConsumerCreate request =
                JetStreamJson.read(body, Requests.ConsumerCreate.class, strict, USUAL + size(stored.config()));
        if (request.config() != null) {
            refuseGrowth(stored.config(), request.config());
        }
        return request;
    }

    private static long size(Object value) {
        return JetStreamJson.write(value).length;
    }

    /** Metadata has a bound of its own. */
    private static void refuseGrowth(Object stored, Object asked) throws InvalidJsonException {
        JsonNode before = JetStreamJson.tree(stored);
        for (Map.Entry<String, JsonNode> field : JetStreamJson.tree(asked).properties()) {
            JsonNode had = before.get(field.getKey());
            if (!field.getKey().equals("metadata")
                    && !field.getValue().equals(had)
                    && size(field.getValue()) > Math.max(SMALL_FIELD_BYTES, size(had))) {
                throw new InvalidJsonException("request is too large, maximum allowed is " + USUAL + " bytes when "
                        + field.getKey() + " grows");
            }
        }
    }
}
