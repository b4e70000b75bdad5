package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads ranges of a stream without a consumer. The request is a {@code STREAM.MSG.GET} with the header {@code Penstock-Scan}.
 * Thread-safe.
 */
@ApplicationScoped
public class StreamScans {
    /** The texts of a query have at most this many bytes together. */
    public static final int MAX_TEXT_BYTES = 64;

    /** The first byte of a scan's reply; the broker's {@code MessageScan} describes the rest. */
    private static final byte FORMAT = 1;

    private final Broker broker;
    private final JetStream jetStream;
    private final ObjectMapper json;

    StreamScans(Broker broker, JetStream jetStream, ObjectMapper json) {
        this.broker = broker;
        this.jetStream = jetStream;
        this.json = json;
    }

    /**
     * @param subject may have wildcards
     * @param texts the broker may leave out messages that contain none of them, in any case of ASCII letters
     */
    public record Query(String account, String stream, String subject, List<String> texts, boolean lastPerSubject) {}

    /**
     * A batch may be empty and still end before its range does.
     *
     * @param next the first sequence that was not looked at
     * @param examined the stream's messages before {@code next}, of any subject
     * @param counted matches before {@code next} that are not in {@code messages}
     */
    public record Batch(List<RawMessage> messages, long next, long examined, long counted) {}

    /** Up to {@code limit} matches, or about 512 KiB of them, from a range that includes both ends. */
    public Batch read(Query query, long from, long to, int limit) {
        return scan(query, from, to, limit, false);
    }

    /** As {@link #read}, but goes on and counts the matches that do not fit. */
    public Batch readAndCount(Query query, long from, long to, int limit) {
        return scan(query, from, to, limit, true);
    }

    /** The first sequence stored at or after this time; empty when no message is that new. */
    public Optional<Long> sequenceAt(String account, String stream, Instant time) {
        ObjectNode get = JsonNodeFactory.instance.objectNode().put("start_time", time.toString());
        return jetStream
                .message(account, stream, get)
                .map(message -> message.path("seq").asLong());
    }

    private Batch scan(Query query, long from, long to, int limit, boolean count) {
        ObjectNode scan = JsonNodeFactory.instance
                .objectNode()
                .put("to", to)
                .put("limit", limit)
                .put("last_per_subject", query.lastPerSubject())
                .put("count", count);
        ArrayNode any = scan.putArray("any");
        query.texts().forEach(text -> any.add(text.getBytes(StandardCharsets.UTF_8)));
        byte[] reply = broker.request(
                        query.account(),
                        "$JS.API.STREAM.MSG.GET." + query.stream(),
                        Map.of("Penstock-Scan", scan.toString()),
                        get(query, from).toString().getBytes(StandardCharsets.UTF_8))
                .data();
        if (reply.length > 0 && reply[0] == FORMAT) {
            return decode(ByteBuffer.wrap(reply, 1, reply.length - 1).order(ByteOrder.LITTLE_ENDIAN));
        }
        throw refusal(reply);
    }

    private static ObjectNode get(Query query, long from) {
        return JsonNodeFactory.instance.objectNode().put("seq", from).put("next_by_subj", query.subject());
    }

    private static Batch decode(ByteBuffer in) {
        long next = in.getLong();
        long examined = in.getLong();
        long counted = in.getLong();
        List<RawMessage> messages = new ArrayList<>();
        while (in.hasRemaining()) {
            long seq = in.getLong();
            Instant time = Instant.ofEpochSecond(0, in.getLong());
            String subject = new String(block(in), StandardCharsets.UTF_8);
            messages.add(new RawMessage(seq, time, subject, block(in), block(in)));
        }
        return new Batch(messages, next, examined, counted);
    }

    private static byte[] block(ByteBuffer in) {
        byte[] bytes = new byte[in.getInt()];
        in.get(bytes);
        return bytes;
    }

    private ProblemException refusal(byte[] reply) {
        try {
            return BrokerErrors.problem(json.readTree(reply).path("error"));
        } catch (IOException malformed) {
            return ProblemException.of(ErrorCode.BROKER_ERROR, "The broker's answer cannot be read.");
        }
    }
}
