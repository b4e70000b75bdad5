package io.penstock.jetstream.api.stream;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.ResponseTypes;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.schedule.Scheduler;
import io.penstock.jetstream.sourcing.SourceViews;
import io.penstock.jetstream.state.ForgottenSubjects;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.schedule.ScheduleIndex;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.SourceStatus;
import io.penstock.protocol.jetstream.StreamStatus;
import io.penstock.protocol.schedule.Timing;
import java.util.List;

/** The requests about a stream's mirror, sources and schedules that only Penstock has. */
public final class StatusRequests {
    private static final int MAX_PAGE = 100;

    /** So many schedules are held against a filter for one page. */
    private static final int MAX_SCANNED = 2_000;

    /** @param after the page begins behind this sequence */
    record SchedulePage(
            @JsonProperty("filter") String filter,
            @JsonProperty("after") long after,
            @JsonProperty("limit") int limit) {}

    /** @param subject whose {@code forgotten_seq} the control plane asks for; null for none */
    record StatusQuery(@JsonProperty("subject") String subject) {}

    private final JetStreamOptions options;

    public StatusRequests(JetStreamOptions options) {
        this.options = options;
    }

    public void status(ApiCall call, String name) throws InvalidJsonException {
        if (!call.trusted()) {
            Calls.expectEmpty(call);
        }
        String subject = Calls.optional(call, StatusQuery.class, true).subject;
        StreamLeader stream = Calls.stream(call, name);
        List<SourceStatus> sources = SourceViews.statuses(stream);
        boolean mirror = stream.machine().config().mirror() != null;
        StreamStatus status = new StreamStatus(
                stream.discardedMessages(),
                stream.refusedWithoutReply(),
                GoTime.instant(stream.countedSince()),
                mirror ? sources.getFirst() : null,
                mirror ? List.of() : sources,
                Scheduler.statusOf(stream));
        ObjectNode fields = JetStreamJson.tree(status)
                .put("expired_unread", stream.ledConsumers().losses().expired())
                .put("discarded_unread", stream.ledConsumers().losses().discarded())
                .put("producer_headers", true);
        if (stream.schemaGate() != null) {
            fields.set("schemas", JetStreamJson.tree(stream.schemaGate().status()));
        }
        if (subject != null) {
            fields.put("forgotten_seq", ForgottenSubjects.sequenceOf(stream.machine(), Subjects.fromUtf8(subject)));
        }
        Responder.ok(call, ResponseTypes.STREAM_STATUS, fields);
    }

    public void schedules(ApiCall call, String name) throws InvalidJsonException {
        SchedulePage page = Calls.optional(call, SchedulePage.class, options.strict());
        String filter = page.filter == null || page.filter.isEmpty() ? ">" : Subjects.fromUtf8(page.filter);
        if (!Subjects.isValidPattern(filter) || page.after < 0 || page.limit < 0 || page.limit > MAX_PAGE) {
            ApiError plain = JsError.BAD_REQUEST.of();
            throw new JsException(new ApiError(
                    plain.code(),
                    plain.errCode(),
                    plain.description() + ": filter must be a subject, after a sequence, and limit at most "
                            + MAX_PAGE));
        }
        StreamMachine stream = Calls.stream(call, name).machine();
        ScheduleIndex index = stream.features().schedules();
        ObjectNode fields = JetStreamJson.object().put("total", index.size());
        ArrayNode found = fields.putArray("schedules");
        int limit = page.limit == 0 ? MAX_PAGE : page.limit;
        int[] scanned = {0};
        index.forEachFrom(Math.min(page.after, Long.MAX_VALUE - 1) + 1, (sequence, due) -> {
            if (found.size() == limit || scanned[0]++ == MAX_SCANNED) {
                fields.put("next", sequence - 1);
                return false;
            }
            String subject = stream.store().subjectOf(sequence);
            if (subject != null && Subjects.matches(filter, subject)) {
                ObjectNode schedule = found.addObject()
                        .put("subject", Subjects.toUtf8(subject))
                        .put("seq", sequence);
                if (due != ScheduleIndex.UNPLANNED && due != Timing.NEVER) {
                    schedule.put("next", GoTime.format(due));
                }
            }
            return true;
        });
        Responder.ok(call, ResponseTypes.STREAM_SCHEDULES, fields);
    }
}
