package io.penstock.broker.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.penstock.protocol.Subjects;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Answers deliveries by their receipts, and succeeds when the consumers have confirmed all. */
final class AcksCall implements Call {
    static final int MAX_ACKS = 100;
    private static final int MAX_REASON_CHARS = 256;
    private static final Duration LONGEST_DELAY = Duration.ofDays(365);
    private static final List<String> FIELDS = List.of("receipt", "action", "delay", "reason");

    private record Ack(String subject, String body) {}

    private final List<Ack> acks = new ArrayList<>();

    /** The places of the unanswered acks, by reply subject. */
    private final Map<String, Integer> open = new HashMap<>();

    private final List<Integer> unserved = new ArrayList<>();

    AcksCall(byte[] body, Predicate<String> mayPublish) throws RequestException {
        JsonNode list = Json.only(Json.read(body), "The body", List.of("acks")).path("acks");
        if (!list.isArray() || list.size() > MAX_ACKS) {
            throw ProblemCode.VALIDATION_FAILED.refuse("acks must be a list of at most " + MAX_ACKS + " objects.");
        }
        for (JsonNode entry : list) {
            String at = "acks[" + acks.size() + "]";
            String subject = Subjects.fromUtf8(
                    Json.only(entry, at, FIELDS).path("receipt").asText());
            if (Receipt.parse(subject) == null) {
                throw ProblemCode.VALIDATION_FAILED.refuse(at + ".receipt must be the receipt of a fetched message.");
            }
            // The broker checks each ack too, but would carry out those before and behind a refused one.
            if (!mayPublish.test(subject)) {
                throw ProblemCode.PERMISSION_DENIED.refuse("The user may not acknowledge " + at + ".receipt.");
            }
            acks.add(new Ack(subject, body(entry, at)));
        }
    }

    private static String body(JsonNode entry, String at) throws RequestException {
        String action = entry.hasNonNull("action") ? entry.get("action").asText() : "ack";
        boolean delayed = entry.hasNonNull("delay");
        boolean explained = entry.hasNonNull("reason");
        if ((delayed && !action.equals("nak")) || (explained && !action.equals("term"))) {
            throw ProblemCode.VALIDATION_FAILED.refuse(
                    at + " can have a delay only with nak, and a reason only with term.");
        }
        return switch (action) {
            case "ack" -> "+ACK";
            case "progress" -> "+WPI";
            case "nak" -> delayed ? "-NAK {\"delay\":" + delayNanos(entry.get("delay"), at) + "}" : "-NAK";
            case "term" -> explained ? "+TERM " + reason(entry.get("reason"), at) : "+TERM";
            default -> throw ProblemCode.VALIDATION_FAILED.refuse(at + ".action must be ack, nak, term or progress.");
        };
    }

    private static long delayNanos(JsonNode value, String at) throws RequestException {
        return Json.duration(value, at + ".delay", LONGEST_DELAY).toNanos();
    }

    private static String reason(JsonNode value, String at) throws RequestException {
        if (!value.isTextual() || value.asText().length() > MAX_REASON_CHARS) {
            throw ProblemCode.VALIDATION_FAILED.refuse(
                    at + ".reason must be a text of at most " + MAX_REASON_CHARS + " characters.");
        }
        return Subjects.fromUtf8(value.asText());
    }

    /** A worker may pass on the receipts of an empty fetch. */
    boolean isEmpty() {
        return acks.isEmpty();
    }

    @Override
    public ByteBuf begin(String reply) {
        StringBuilder operations = new StringBuilder();
        for (Ack ack : acks) {
            String own = reply + open.size();
            open.put(own, open.size());
            operations.append(Call.pub(ack.subject(), own, ack.body()));
        }
        return Call.wire(operations.toString());
    }

    @Override
    public Step received(Received message) {
        Integer place = open.remove(message.subject());
        if (place != null && !message.status().isEmpty()) {
            unserved.add(place);
        }
        return open.isEmpty() ? result() : Step.WAIT;
    }

    Step result() {
        if (unserved.isEmpty()) {
            return new Step.Answer(
                    Unpooled.wrappedBuffer(Json.bytes(Json.object().put("confirmed", acks.size()))));
        }
        return ProblemCode.UNAVAILABLE.because(
                "The consumer of acks" + unserved.stream().sorted().toList()
                        + " has no leader, or no longer exists. The others are confirmed.");
    }

    @Override
    public String timeoutDetail() {
        return "No consumer confirmed acks" + open.values().stream().sorted().toList()
                + ". Repeat the request, unless their consumer was deleted.";
    }

    @Override
    public long heldBytes() {
        return acks.stream()
                .mapToLong(ack -> ack.subject().length() + ack.body().length())
                .sum();
    }
}
