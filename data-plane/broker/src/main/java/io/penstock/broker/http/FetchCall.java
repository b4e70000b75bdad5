package io.penstock.broker.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.penstock.broker.Connection;
import io.penstock.protocol.Subjects;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Pulls from a consumer, and answers as soon as it has the messages that are ready. */
final class FetchCall implements Call {
    static final int MAX_BATCH = 100;
    static final int MAX_BYTES = 4 << 20;
    static final Duration LONGEST_WAIT = Duration.ofSeconds(20);

    /** Covers an election, and keeps the whole request below the 30 s that many gateways allow. */
    private static final Duration GRACE = Duration.ofSeconds(8);

    private static final String INFO = "$JS.API.CONSUMER.INFO.";

    /** A call moves only down this list. */
    private enum Stage {
        BATCH,
        /** One message of any size is asked for, behind the pulls that already wait. */
        SINGLE,
        /** Nobody took the pull. The consumer's info tells a wrong name from an outage. */
        ASKING
    }

    private final String stream;
    private final String consumer;
    private final Predicate<String> mayPublish;
    private final int batch;
    private final Duration wait;
    private final List<byte[]> messages = new ArrayList<>();
    private long bytes;
    private Stage stage = Stage.BATCH;
    private String reply;

    FetchCall(String stream, String consumer, byte[] body, Predicate<String> mayPublish) throws RequestException {
        this.stream = stream;
        this.consumer = consumer;
        this.mayPublish = mayPublish;
        JsonNode json =
                body.length == 0 ? Json.object() : Json.only(Json.read(body), "The body", List.of("batch", "wait"));
        JsonNode count = json.path("batch");
        if (json.hasNonNull("batch") && (!count.isInt() || count.asInt() < 1 || count.asInt() > MAX_BATCH)) {
            throw ProblemCode.VALIDATION_FAILED.refuse("batch must be a whole number from 1 to " + MAX_BATCH + ".");
        }
        this.batch = count.asInt(1);
        this.wait = json.hasNonNull("wait") ? Json.duration(json.get("wait"), "wait", LONGEST_WAIT) : LONGEST_WAIT;
    }

    @Override
    public ByteBuf begin(String inbox) {
        reply = inbox;
        if (batch == 1) {
            return single();
        }
        // With both no_wait and expires, a pull waits only for its first message.
        return pull("\"batch\":" + batch + ",\"max_bytes\":" + MAX_BYTES + ",\"no_wait\":true");
    }

    private ByteBuf single() {
        stage = Stage.SINGLE;
        return pull("\"batch\":1,\"no_wait\":" + wait.isZero());
    }

    private ByteBuf pull(String fields) {
        String body = "{" + fields + ",\"expires\":" + wait.toNanos() + "}";
        return Call.wire(Call.pub(Connection.PULL_PREFIX + stream + "." + consumer, reply, body));
    }

    @Override
    public Step received(Received message) {
        if (stage == Stage.ASKING) {
            return Json.read(message.payload()).path("error").path("code").asInt() == 404 ? missing("") : leaderless();
        }
        if (!message.reply().isEmpty()) {
            byte[] json = MessageJson.of(message);
            messages.add(json);
            bytes += json.length;
            return stage == Stage.SINGLE || messages.size() == batch ? answer() : Step.WAIT;
        }
        String status = message.status();
        if (status.isEmpty() || status.startsWith("100")) {
            return Step.WAIT;
        }
        return messages.isEmpty() ? endedEmpty(status) : answer();
    }

    private Step endedEmpty(String status) {
        if (stage == Stage.BATCH && (status.contains("MaxBytes") || status.contains("Requests Pending"))) {
            return new Step.Send(single());
        }
        if (status.startsWith("404") || status.startsWith("408")) {
            return answer();
        }
        if (status.startsWith("503")) {
            String info = INFO + stream + "." + consumer;
            stage = Stage.ASKING;
            return mayPublish.test(info)
                    ? new Step.Send(Call.wire(Call.pub(info, reply, "")))
                    : missing(", or it has no leader");
        }
        if (status.contains("Consumer Deleted")) {
            return missing("");
        }
        if (status.contains("Leadership Change") || status.contains("Server Shutdown")) {
            return leaderless();
        }
        return (status.contains("MaxWaiting") ? ProblemCode.RATE_LIMITED : ProblemCode.BROKER_REJECTED)
                .because("The consumer refused the fetch: " + Subjects.toUtf8(status));
    }

    private Problem missing(String otherwise) {
        return ProblemCode.NOT_FOUND.because("There is no pull consumer " + Subjects.toUtf8(consumer) + " of a stream "
                + Subjects.toUtf8(stream) + otherwise + ".");
    }

    private static Problem leaderless() {
        return ProblemCode.UNAVAILABLE.because("The consumer cannot be reached at the moment. Fetch again.");
    }

    private Step answer() {
        ByteBuf json = Unpooled.buffer((int) bytes + messages.size() + 16).writeBytes(Call.wire("{\"messages\":["));
        for (int i = 0; i < messages.size(); i++) {
            (i == 0 ? json : json.writeByte(',')).writeBytes(messages.get(i));
        }
        return new Step.Answer(json.writeByte(']').writeByte('}'));
    }

    @Override
    public Duration patience() {
        return wait.plus(GRACE);
    }

    /** Messages that have arrived count as delivered, so the worker gets them. */
    @Override
    public Step interrupted(Problem cause) {
        return messages.isEmpty() ? cause : answer();
    }

    @Override
    public String timeoutDetail() {
        return "The consumer did not answer. Fetch again.";
    }

    @Override
    public long heldBytes() {
        return bytes;
    }
}
