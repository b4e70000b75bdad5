package io.penstock.controlplane.streams.message;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.Messaging;
import io.penstock.controlplane.clients.broker.RawMessage;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.broker.StreamScans;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.controlplane.streams.stream.Decoder;
import io.penstock.controlplane.streams.stream.MessageResource;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.controlplane.tenants.transfer.Transfer;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** Answers the present request with a live tail: lines of JSON, each with the new messages and the counts so far. */
@ApplicationScoped
public class Tails {
    /** Payload bytes shown of each message. */
    public static final int PREVIEW = 4_096;

    static final int MAX_RATE = 200;
    static final Duration LONGEST = Duration.ofMinutes(5);

    private static final int DEFAULT_RATE = 50;
    private static final Duration BETWEEN_LINES = Duration.ofMillis(250);

    private final AccountAccess access;
    private final Slots slots;
    private final Messaging messaging;
    private final StreamScans scans;
    private final JetStream jetStream;
    private final RoutingContext routing;
    private final ObjectMapper json;

    Tails(
            AccountAccess access,
            Slots slots,
            Messaging messaging,
            StreamScans scans,
            JetStream jetStream,
            RoutingContext routing,
            ObjectMapper json) {
        this.access = access;
        this.slots = slots;
        this.messaging = messaging;
        this.scans = scans;
        this.jetStream = jetStream;
        this.routing = routing;
        this.json = json;
    }

    /** {@code end} is null but in the last line. */
    record Line(List<?> data, long shown, long dropped, long removed, String position, End end) {}

    /** {@code code} is {@code duration_over} or an error code. */
    @Schema(name = "TailEnd")
    record End(@Doc("`duration_over`, or an error code.") String code, String detail) {}

    private record Options(int rate, Duration duration, MessageFilter filter) {}

    void subject(String account, String subject, Function<RawMessage, ?> view) {
        Options options = options(Decoder.NONE);
        run(account, options, view, buffer -> new SubjectSource(messaging, account, subject, buffer));
    }

    /** Begins at the query parameter {@code start_seq}, or else behind the stream's last message. */
    public void stream(StreamAccess.Found stream, String subject, Decoder decoder, Function<RawMessage, ?> view) {
        Options options = options(decoder);
        String start = routing.request().getParam("start_seq");
        long end = stream.info().lastSeq() + 1;
        long from =
                start == null ? end : Math.clamp(MessageResource.number("start_seq", start, 0, Long.MAX_VALUE), 1, end);
        StreamScans.Query query = new StreamScans.Query(
                stream.account(), stream.name(), subject, options.filter().texts(), false);
        boolean filters = !options.filter().isEmpty();
        run(
                stream.account(),
                options,
                view,
                buffer -> new StreamSource(scans, query, () -> lastSequence(stream), buffer, filters, from));
    }

    private long lastSequence(StreamAccess.Found stream) {
        StreamInfo now = jetStream.stream(stream.account(), stream.name());
        if (!now.created().equals(stream.info().created())) {
            throw ProblemException.of(ErrorCode.STATE_CONFLICT, "The stream was deleted and created again.");
        }
        return now.lastSeq();
    }

    private Options options(Decoder decoder) {
        HttpServerRequest request = routing.request();
        String rate = request.getParam("rate");
        return new Options(
                rate == null ? DEFAULT_RATE : (int) MessageResource.number("rate", rate, 1, MAX_RATE),
                duration(request.getParam("duration")),
                new MessageFilter(request.getParam("text"), request.getParam("expression"), decoder));
    }

    private static Duration duration(String given) {
        Duration duration;
        try {
            duration = given == null ? LONGEST : Durations.parse(given.strip());
        } catch (IllegalArgumentException malformed) {
            throw ProblemException.invalidQuery("duration", "a duration such as 30s");
        }
        if (duration.isNegative() || duration.compareTo(LONGEST) > 0) {
            throw ProblemException.invalidQuery("duration", "from 0s to " + LONGEST.toMinutes() + "m");
        }
        return duration;
    }

    private void run(
            String account, Options options, Function<RawMessage, ?> view, Function<TailBuffer, TailSource> open) {
        String org = access.require(account, Permission.MESSAGES_READ).orgId();
        // The last header keeps nginx from holding lines back.
        Map<String, String> headers = Map.of("Content-Type", "application/x-ndjson", "X-Accel-Buffering", "no");
        slots.run(Slots.Kind.TAIL, org, () -> {
            TailBuffer buffer = new TailBuffer(options.rate(), options.filter(), System::nanoTime);
            try (TailSource source = open.apply(buffer);
                    StreamedAnswer answer = new StreamedAnswer(routing, headers)) {
                follow(options.duration(), source, answer, end -> line(buffer, source, view, end));
            }
        });
    }

    private void follow(Duration duration, TailSource source, StreamedAnswer answer, Function<End, byte[]> line) {
        long began = System.nanoTime();
        Transfer transfer = Transfer.of(routing);
        try {
            source.advance();
            while (System.nanoTime() - began < duration.toNanos()) {
                if (!answer.write(line.apply(null))) {
                    // This throws the reason if the caller may read no more.
                    transfer.answered();
                    return;
                }
                LockSupport.parkNanos(BETWEEN_LINES.toNanos());
                transfer.answered();
                source.advance();
            }
            answer.end(line.apply(new End("duration_over", "The tail has run for its duration.")));
        } catch (ProblemException ended) {
            answer.endRefused(line.apply(new End(ended.code().code(), ended.getMessage())));
        }
    }

    private byte[] line(TailBuffer buffer, TailSource source, Function<RawMessage, ?> view, End end) {
        TailBuffer.Drained drained = buffer.drain();
        // After a refusal, what still waited is not the caller's to see.
        boolean withheld = end != null && !"duration_over".equals(end.code());
        int held = withheld ? drained.messages().size() : 0;
        List<?> data =
                withheld ? List.of() : drained.messages().stream().map(view).toList();
        Line line = new Line(
                data, drained.shown() - held, drained.dropped() + held, source.removed(), source.position(), end);
        return (json.valueToTree(line) + "\n").getBytes(StandardCharsets.UTF_8);
    }
}
