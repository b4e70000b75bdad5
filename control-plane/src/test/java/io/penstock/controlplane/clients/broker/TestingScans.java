package io.penstock.controlplane.clients.broker;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.function.Function;

/** Answers a scan of a stream, for fakes that can only get single messages. It does not search for texts. */
public final class TestingScans {
    public static final String HEADER = "Penstock-Scan";

    private static final int NO_MESSAGE = 10037;
    private static final ObjectMapper JSON = new ObjectMapper();

    private TestingScans() {}

    /** @param get answers a {@code STREAM.MSG.GET} with this body */
    public static Broker.Reply answer(String header, byte[] payload, Function<byte[], Broker.Reply> get) {
        JsonNode scan = parse(header.getBytes(UTF_8));
        ObjectNode request = (ObjectNode) parse(payload);
        long from = request.path("seq").asLong();
        long to = scan.path("to").asLong();
        ByteBuffer out =
                ByteBuffer.allocate(4 << 20).order(ByteOrder.LITTLE_ENDIAN).position(25);
        long next = from;
        long matches = 0;
        int limit = scan.path("limit").asInt();
        while (next <= to && (matches < limit || scan.path("count").asBoolean())) {
            Broker.Reply reply = get.apply(request.put("seq", next).toString().getBytes(UTF_8));
            JsonNode answer = parse(reply.data());
            if (answer.at("/error/err_code").asInt(NO_MESSAGE) != NO_MESSAGE) {
                return reply;
            }
            JsonNode message = answer.path("message");
            long sequence = message.path("seq").asLong(to + 1);
            next = Math.min(sequence, to) + 1;
            if (sequence <= to
                    && (!scan.path("last_per_subject").asBoolean() || isLast(message, get))
                    && ++matches <= limit) {
                write(out, message);
            }
        }
        out.put(0, (byte) 1).putLong(1, next).putLong(9, next - from).putLong(17, Math.max(0, matches - limit));
        return new Broker.Reply(Map.of(), Arrays.copyOf(out.array(), out.position()));
    }

    private static boolean isLast(JsonNode message, Function<byte[], Broker.Reply> get) {
        JsonNode request = JSON.createObjectNode().set("last_by_subj", message.path("subject"));
        JsonNode last = parse(get.apply(request.toString().getBytes(UTF_8)).data());
        return last.at("/message/seq").asLong() == message.path("seq").asLong();
    }

    private static void write(ByteBuffer out, JsonNode message) {
        Instant time = Instant.parse(message.path("time").asText());
        out.putLong(message.path("seq").asLong()).putLong(ChronoUnit.NANOS.between(Instant.EPOCH, time));
        block(out, message.path("subject").asText().getBytes(UTF_8));
        block(out, Base64.getDecoder().decode(message.path("hdrs").asText()));
        block(out, Base64.getDecoder().decode(message.path("data").asText()));
    }

    private static void block(ByteBuffer out, byte[] bytes) {
        out.putInt(bytes.length).put(bytes);
    }

    private static JsonNode parse(byte[] json) {
        try {
            return JSON.readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
