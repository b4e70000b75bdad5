package io.penstock.jetstream.api.request;

import io.penstock.broker.ServerIdentity;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import java.io.Serial;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** What the handlers of all requests need: the stream that a request names, its body, and its API level. */
public final class Calls {
    private static final Pattern EMPTY_OBJECT = Pattern.compile("[ \\t\\r\\n]*+\\{[ \\t\\r\\n]*+}[ \\t\\r\\n]*+");

    /** The stream is not led on this loop, or its leader may be deposed. The request is not answered now. */
    public static final class NotAnsweredHere extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1L;

        private final transient StreamLeader unsure;

        private NotAnsweredHere(StreamLeader unsure) {
            super(null, null, false, false);
            this.unsure = unsure;
        }

        /** Has the request handled again once the leader is sure of its lease, or leaves it to the next leader. */
        public void retry(ApiCall call) {
            if (unsure != null) {
                unsure.whenSure(() -> call.account().requests().answer(call));
            } else {
                call.skip();
            }
        }
    }

    private Calls() {}

    /** Whether the request asks for a level of the API above ours. */
    public static boolean levelTooHigh(ApiCall call) {
        long level = Headers.requiredLevel(Headers.value(call.headers(), "Nats-Required-Api-Level"));
        return level < 0 || level > ServerIdentity.API_LEVEL;
    }

    /** The stream of this name; an error when there is none. */
    public static StreamLeader stream(ApiCall call, String name) {
        StreamLeader stream = call.account().stream(name);
        boolean clustered = call.account().host().clustered();
        if (stream == null && !clustered) {
            throw JsError.STREAM_NOT_FOUND.raise();
        }
        if (stream == null || (clustered && stream.since() > call.heard())) {
            throw new NotAnsweredHere(null);
        }
        if (!stream.group().sure()) {
            throw new NotAnsweredHere(stream);
        }
        Trash.checkFound(call, stream.machine().config());
        if (stream.machine().failure() != null) {
            throw JsError.STREAM_OFFLINE_REASON.raise(stream.machine().failure());
        }
        return stream;
    }

    /** As {@link #stream}, for a read that must see every acknowledged write. A move's source leaves it to the target. */
    public static StreamLeader currentStream(ApiCall call, String name) {
        StreamLeader stream = stream(call, name);
        if (stream.mayBeStale()) {
            throw new NotAnsweredHere(null);
        }
        return stream;
    }

    /** Whether a request that had to wait may go on with its stream. If not, it gets an error. */
    public static boolean stillLed(ApiCall call, String type, StreamLeader stream) {
        if (stream.equals(call.account().stream(stream.name()))
                && call.account().client() != null) {
            return true;
        }
        // In a cluster the stream may live on under another leader, and the client asks again.
        JsError error = stream.group().clustered() ? JsError.CLUSTER_NOT_AVAIL : JsError.STREAM_NOT_FOUND;
        Responder.error(call, type, error.of());
        return false;
    }

    /** Waits for a request's only record. If that certainly had no effect, the stream's next leader gets the request. */
    public static Waiter waiter(ApiCall call, Consumer<ApplyResult> applied) {
        return new Waiter() {
            @Override
            public void applied(ApplyResult result) {
                applied.accept(result);
            }

            @Override
            public void moving() {
                call.skip();
            }

            @Override
            public void notProposed(Throwable cause) {
                call.skip();
            }
        };
    }

    /** Reads a body that may be left out: nothing, and what is no JSON object or array, reads as an empty object. */
    public static <T> T optional(ApiCall call, Class<T> type, boolean strict) throws InvalidJsonException {
        byte[] body = isObject(call.body()) ? call.body() : new byte[] {'{', '}'};
        return JetStreamJson.read(body, type, strict);
    }

    /** Whether the body has something in it. */
    public static boolean isBlank(byte[] body) {
        for (byte b : body) {
            if (b != ' ' && b != '\t' && b != '\r' && b != '\n') {
                return false;
            }
        }
        return true;
    }

    private static boolean isObject(byte[] body) {
        for (byte b : body) {
            if (b != ' ' && b != '\t' && b != '\r' && b != '\n') {
                return b == '{' || b == '[';
            }
        }
        return false;
    }

    /** Whether the body is nothing or an object without fields. */
    public static boolean isEmpty(byte[] body) {
        return body.length == 0
                || EMPTY_OBJECT
                        .matcher(new String(body, StandardCharsets.ISO_8859_1))
                        .matches();
    }

    /** Sees to it that a request without a body has none. */
    public static void expectEmpty(ApiCall call) {
        if (!isEmpty(call.body())) {
            throw JsError.NOT_EMPTY_REQUEST.raise();
        }
    }

    /** For requests that read messages or change a stream past a client's permissions. */
    public static void expectManagement(ApiCall call) {
        if (!call.trusted()) {
            throw new JsException(
                    new ApiError(403, JsError.BAD_REQUEST.code(), "only the control plane can send this request"));
        }
    }
}
