package io.penstock.controlplane.streams.counter;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.StreamSubjects;
import io.penstock.controlplane.platform.audit.BrokerAudit;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.streams.stream.Messages;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.ApiJson;
import io.penstock.support.web.Etags;
import jakarta.enterprise.context.ApplicationScoped;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads counters and adds to them. */
@ApplicationScoped
class Counters {
    private static final Pattern TOTAL = Pattern.compile("\"val\"\\s*:\\s*\"(-?[0-9]+)\"");

    private final JetStream jetStream;
    private final StreamSubjects subjects;
    private final BrokerAudit audit;
    private final RequestInfo request;
    private final Clock clock;

    Counters(JetStream jetStream, StreamSubjects subjects, BrokerAudit audit, RequestInfo request, Clock clock) {
        this.jetStream = jetStream;
        this.subjects = subjects;
        this.audit = audit;
        this.request = request;
        this.clock = clock;
    }

    StreamSubjects.Page<CounterResource.Counter> list(StreamAccess.Found stream, String filter, Window window) {
        return subjects.list(
                new StreamSubjects.Query(stream.account(), stream.name(), filter),
                window.after(),
                window.size(),
                subject -> get(stream, subject.name()));
    }

    Optional<CounterResource.Counter> get(StreamAccess.Found stream, String subject) {
        return jetStream.lastMessage(stream.account(), stream.name(), subject).flatMap(Counters::view);
    }

    CounterResource.Counter add(StreamAccess.Found stream, String subject, BigInteger increment) {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Nats-Incr", (increment.signum() < 0 ? "" : "+") + increment);
        String key = request.header("Idempotency-Key");
        if (key != null) {
            // The broker drops the repeat of an increment whose acknowledgement was lost.
            String call = request.principal().userId() + " " + key;
            headers.put("Nats-Msg-Id", HexFormat.of().formatHex(Etags.sha256(call.getBytes(StandardCharsets.UTF_8))));
        }
        JsonNode ack = audit.around(
                stream.account(),
                "counter.incremented",
                StreamKind.STREAM.path(stream.account(), stream.name()) + "/counters/" + Names.inPath(subject),
                Map.of(),
                () -> jetStream.publish(stream.account(), subject, headers, new byte[0]));
        if (!ack.hasNonNull("val")) {
            return get(stream, subject).orElseThrow(ProblemException::notFound);
        }
        return new CounterResource.Counter(
                subject, ack.path("val").asText(), ack.path("seq").asText(), ApiJson.format(clock.instant()));
    }

    private static Optional<CounterResource.Counter> view(JsonNode stored) {
        Messages.Message message = Messages.view(stored, Integer.MAX_VALUE);
        Matcher total = TOTAL.matcher(message.payload().data());
        return total.find()
                ? Optional.of(
                        new CounterResource.Counter(message.subject(), total.group(1), message.seq(), message.time()))
                : Optional.empty();
    }
}
