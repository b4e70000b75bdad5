package io.penstock.jetstream.api.stream;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.ResponseTypes;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.state.mqtt.BacklogCount;
import io.penstock.jetstream.state.mqtt.MqttAttachment;
import io.penstock.jetstream.state.mqtt.MqttSessionState;
import io.penstock.jetstream.state.mqtt.MqttSessionTable;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.storage.StreamStore;
import java.util.Iterator;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** Answers {@code MQTT_SESSIONS}: finds a page of sessions and counts each one's backlog. */
final class MqttSessionPage implements SlicedRequest.Work {
    private static final int MAX_PAGE_SESSIONS = 256;

    /** A page ends once its client ids and filters have about this size. */
    private static final int MAX_PAGE_CHARS = 64 << 10;

    private static final int SESSIONS_PER_STEP = 2_000;
    private static final int COMPARISONS_PER_STEP = 4_000;

    /** After this many steps a session's count is given as a lower bound. */
    private static final int MAX_COUNT_STEPS = 25;

    /** A page takes no further session after this many steps. */
    private static final int MAX_PAGE_STEPS = 300;

    /**
     * All fields are optional.
     *
     * @param text a part of the client id, in any case
     * @param users the keys of the users whose sessions are wanted
     */
    record Query(
            @JsonProperty("client_id") String clientId,
            @JsonProperty("text") String text,
            @JsonProperty("users") Set<String> users,
            @JsonProperty("after") String after,
            @JsonProperty("limit") Integer limit) {

        boolean matches(MqttSessionState session) {
            return (users == null || users.contains(session.attachment().userKey()))
                    && (text == null
                            || session.name().toLowerCase(Locale.ROOT).contains(text.toLowerCase(Locale.ROOT)));
        }
    }

    private final ApiCall call;
    private final MqttSessionTable table;
    private final Query query;
    private final int limit;
    private final ObjectNode answer = JetStreamJson.object();
    private final ArrayNode page = answer.putArray("sessions");

    /** The last client id that was looked at, or null. */
    private String after;

    private int chars;
    private int steps;

    /** The unfinished count of the page's last session, or null. */
    private BacklogCount backlog;

    private int countSteps;

    MqttSessionPage(ApiCall call, MqttSessionTable table, Query query) {
        this.call = call;
        this.table = table;
        this.query = query;
        this.limit = query.limit == null ? MAX_PAGE_SESSIONS : Math.clamp(query.limit, 1, MAX_PAGE_SESSIONS);
        this.after = query.after;
    }

    @Override
    public SlicedRequest.Next step(StreamStore store, SlicedRequest request) {
        steps++;
        if (backlog == null) {
            addNextMatch(store);
        }
        if (backlog != null) {
            count(store);
        }
        boolean more = remaining().hasNext();
        if (backlog != null || (more && page.size() < limit && chars < MAX_PAGE_CHARS && steps < MAX_PAGE_STEPS)) {
            return SlicedRequest.Next.STEP;
        }
        Responder.ok(call, ResponseTypes.STREAM_MQTT, answer.put("next", more ? after : null));
        return SlicedRequest.Next.DONE;
    }

    private Iterator<MqttSessionState> remaining() {
        return query.clientId == null
                ? table.sessionsFrom(after == null ? "" : after + '\0')
                : Stream.ofNullable(after == null ? table.session(query.clientId) : null)
                        .iterator();
    }

    private void addNextMatch(StreamStore store) {
        Iterator<MqttSessionState> sessions = remaining();
        for (int i = 0; i < SESSIONS_PER_STEP && sessions.hasNext(); i++) {
            MqttSessionState session = sessions.next();
            after = session.name();
            if (query.matches(session)) {
                show(page.addObject(), session);
                chars += after.length()
                        + session.subscriptions().stream()
                                .mapToInt(one -> 32 + one.filter().length())
                                .sum();
                backlog = new BacklogCount(session, store);
                countSteps = 0;
                return;
            }
        }
    }

    private void count(StreamStore store) {
        if (!backlog.isComplete()) {
            backlog.step(store, COMPARISONS_PER_STEP);
            countSteps++;
        }
        if (backlog.isComplete() || countSteps == MAX_COUNT_STEPS) {
            ((ObjectNode) page.get(page.size() - 1))
                    .put("queued", backlog.count())
                    .put("queued_exact", backlog.isComplete());
            backlog = null;
        }
    }

    private static void show(ObjectNode fields, MqttSessionState session) {
        MqttAttachment attachment = session.attachment();
        fields.put("client_id", session.name())
                .put("user_key", attachment.userKey())
                .put("connected", session.owner() != null)
                .put("in_flight", session.inFlightCount())
                .put("has_will", attachment.will().length > 0);
        if (attachment.expiresAt() != Long.MAX_VALUE) {
            fields.put("expires_at", GoTime.format(GoTime.instant(attachment.expiresAt())));
        }
        ArrayNode subscriptions = fields.putArray("subscriptions");
        session.subscriptions()
                .forEach(one ->
                        subscriptions.addObject().put("filter", one.filter()).put("qos", one.qos()));
    }
}
