package io.penstock.broker.internal;

import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.PullRequest;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The body of a pull request: JSON or a count. As in nats-server, anything else asks for one message. */
public final class PullBody {
    /**
     * Ends the reply subject of a client that can acknowledge nothing while its pull is open. With {@code no_wait}, that pull
     * does not wait for acknowledgements, as others do. A field in the body would make an older leader refuse it.
     */
    public static final String PROMPT_REPLY = "penstock-prompt";

    private static final PullRequest ONE = batch(1);

    private static final int MAX_CACHED_BYTES = 256;

    private record Parsed(byte[] body, PullRequest request) {}

    /** Clients send the same few bodies again and again. The entries are immutable, so threads need no lock. */
    private static final Parsed[] CACHE = new Parsed[64];

    private PullBody() {}

    public static PullRequest parse(byte[] body) throws InvalidJsonException {
        if (body.length > MAX_CACHED_BYTES) {
            return read(body);
        }
        int slot = Math.floorMod(Arrays.hashCode(body), CACHE.length);
        Parsed parsed = CACHE[slot];
        if (parsed == null || !Arrays.equals(parsed.body, body)) {
            parsed = new Parsed(body.clone(), read(body));
            CACHE[slot] = parsed;
        }
        return parsed.request;
    }

    private static PullRequest read(byte[] body) throws InvalidJsonException {
        String text = new String(body, StandardCharsets.UTF_8).strip();
        if (text.isEmpty()) {
            return ONE;
        }
        if (text.charAt(0) == '{') {
            PullRequest request = JetStreamJson.readOne(text.getBytes(StandardCharsets.UTF_8), PullRequest.class);
            if (request.idleHeartbeat() > 0 && request.idleHeartbeat() > request.expires() / 2) {
                throw new InvalidJsonException("heartbeat value too large");
            }
            return request;
        }
        if (text.length() != text.getBytes(StandardCharsets.UTF_8).length) {
            // Long.parseLong would take digits of other scripts.
            return ONE;
        }
        try {
            return batch(Math.clamp(Long.parseLong(text), Integer.MIN_VALUE, Integer.MAX_VALUE));
        } catch (NumberFormatException e) {
            return ONE;
        }
    }

    /** Writes a bare count if that asks for the same, because it need not name a priority group. */
    public static byte[] write(PullRequest request) {
        return request.equals(batch(request.batch()))
                ? Integer.toString(request.batch()).getBytes(StandardCharsets.US_ASCII)
                : JetStreamJson.write(request);
    }

    /** The header lines with which a status tells the client what its request will not get. */
    public static String pendingHeaders(long messages, long bytes) {
        return "Nats-Pending-Messages: " + messages + "\r\nNats-Pending-Bytes: " + bytes + "\r\n";
    }

    /** Whether a body is JSON. Only such a request has to name a priority group. */
    public static boolean isJson(byte[] body) {
        return new String(body, StandardCharsets.UTF_8).strip().startsWith("{");
    }

    private static PullRequest batch(int count) {
        return new PullRequest(0, count, 0, false, 0, "", 0, 0, "", 0);
    }
}
