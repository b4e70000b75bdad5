package io.penstock.controlplane.streams.schedule;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.Parallel;
import io.penstock.controlplane.clients.broker.StreamSubjects;
import io.penstock.controlplane.clients.broker.Views;
import io.penstock.controlplane.platform.audit.BrokerAudit;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.streams.stream.Messages;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.ApiJson;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Lists, stores and cancels schedules. A schedule is the last message of its subject. */
@ApplicationScoped
class Schedules {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final JetStream jetStream;
    private final BrokerAudit audit;
    private final Clock clock;

    Schedules(JetStream jetStream, BrokerAudit audit, Clock clock) {
        this.jetStream = jetStream;
        this.audit = audit;
        this.clock = clock;
    }

    StreamSubjects.Page<ScheduleResource.Schedule> list(StreamAccess.Found stream, String filter, Window window) {
        JsonNode page = index(stream, filter, window.after(), window.size());
        List<Optional<ScheduleResource.Schedule>> rows = Parallel.all(
                page.path("schedules").valueStream().toList(),
                entry -> last(stream, entry.path("subject").asText(), Messages.PREVIEW)
                        .filter(ScheduleForm::isSchedule)
                        .map(message -> ScheduleForm.view(
                                message, Views.time(entry.path("next")).textValue())));
        return new StreamSubjects.Page<>(
                rows.stream().flatMap(Optional::stream).toList(),
                page.hasNonNull("next") ? page.get("next").asText() : null);
    }

    ScheduleResource.Schedule get(StreamAccess.Found stream, String subject) {
        Messages.Message message = stored(stream, subject);
        return ScheduleForm.view(message, nextAt(stream, subject, message.seq()));
    }

    /** The schedule's message, or 404. */
    Messages.Message stored(StreamAccess.Found stream, String subject) {
        return last(stream, subject, Integer.MAX_VALUE)
                .filter(ScheduleForm::isSchedule)
                .orElseThrow(ProblemException::notFound);
    }

    /** The sequence of the schedule that a new one would replace, or 0. Storing a schedule removes all else on its subject. */
    long toReplace(StreamAccess.Found stream, String subject, boolean replace) {
        Messages.Message there = last(stream, subject, 0).orElse(null);
        if (there == null) {
            return 0;
        }
        if (!ScheduleForm.isSchedule(there)) {
            throw ProblemException.of(
                    ErrorCode.ALREADY_EXISTS,
                    "The subject has ordinary messages, which a schedule would remove. Choose another subject.");
        }
        if (!replace) {
            throw ProblemException.of(
                    ErrorCode.ALREADY_EXISTS, "The subject has a schedule. Cancel it, or send replace: true.");
        }
        return Long.parseLong(there.seq());
    }

    /** @param earlier when a run of the same call began that may have stored it */
    ScheduleResource.Schedule create(
            StreamAccess.Found stream, ScheduleForm.Draft draft, boolean replace, Optional<Instant> earlier) {
        String subject = draft.subject();
        Map<String, String> headers = new LinkedHashMap<>(draft.headers());
        headers.put(
                "Nats-Expected-Last-Subject-Sequence",
                Long.toString(toReplace(stream, subject, replace || earlier.isPresent())));
        ScheduleResource.Schedule wanted = ScheduleForm.view(draft.stored("0", null), null);
        JsonNode ack = audit.around(
                stream.account(),
                "schedule.created",
                path(stream, subject),
                Map.of("pattern", wanted.pattern(), "target", wanted.target()),
                () -> jetStream.publish(stream.account(), subject, headers, draft.payload()));
        // A schedule that was due at once may be gone already, so it is not read back.
        return ScheduleForm.view(
                draft.stored(ack.path("seq").asText(), ApiJson.format(clock.instant())),
                nextAt(stream, subject, ack.path("seq").asText()));
    }

    /** Leaves a schedule that was stored on the subject meanwhile. It asks once, because a repeat could not tell a firing from itself. */
    void cancel(StreamAccess.Found stream, Messages.Message schedule) {
        ObjectNode purge =
                NODES.objectNode().put("filter", schedule.subject()).put("seq", Long.parseLong(schedule.seq()) + 1);
        audit.around(
                stream.account(),
                "schedule.cancelled",
                path(stream, schedule.subject()),
                Map.of("seq", schedule.seq()),
                () -> requirePurged(jetStream.call(stream.account(), "STREAM.PURGE." + stream.name(), purge)));
    }

    private static JsonNode requirePurged(JsonNode answer) {
        if (answer.path("purged").asLong() == 0) {
            throw ProblemException.conflict("The schedule has just fired, or was cancelled or replaced.");
        }
        return answer;
    }

    static String path(StreamAccess.Found stream, String subject) {
        return StreamKind.STREAM.path(stream.account(), stream.name()) + "/schedules/" + Names.inPath(subject);
    }

    /** Null when the broker does not tell. */
    private String nextAt(StreamAccess.Found stream, String subject, String seq) {
        try {
            return Views.time(index(stream, subject, Long.toString(Long.parseLong(seq) - 1), 1)
                            .at("/schedules/0/next"))
                    .textValue();
        } catch (ProblemException unanswered) {
            return null;
        }
    }

    private JsonNode index(StreamAccess.Found stream, String filter, String after, int limit) {
        ObjectNode query = NODES.objectNode().put("filter", filter).put("limit", limit);
        return jetStream.call(
                stream.account(),
                "STREAM.SCHEDULES." + stream.name(),
                after == null ? query : query.put("after", Long.parseLong(after)));
    }

    private Optional<Messages.Message> last(StreamAccess.Found stream, String subject, int preview) {
        return jetStream
                .lastMessage(stream.account(), stream.name(), subject)
                .map(message -> Messages.view(message, preview));
    }
}
