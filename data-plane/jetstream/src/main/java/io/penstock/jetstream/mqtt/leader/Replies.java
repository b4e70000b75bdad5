package io.penstock.jetstream.mqtt.leader;

import io.penstock.broker.mqtt.port.Failure;
import io.penstock.broker.mqtt.port.TopicSubscription;
import io.penstock.jetstream.mqtt.wire.Reply;
import io.penstock.jetstream.state.mqtt.MqttOutcome;
import io.penstock.jetstream.state.mqtt.MqttSessionState;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import java.util.List;

/** Turns the outcomes of records into replies. */
final class Replies {
    static final Reply DONE = new Reply.Done(0);
    static final Reply.Failed DETACHED = new Reply.Failed(Failure.UNAVAILABLE, "the connection has lost its session");
    static final Reply.Failed TAKEN_OVER =
            new Reply.Failed(Failure.TAKEN_OVER, "another connection has this client id");
    static final Reply.Failed REMOVED = new Reply.Failed(Failure.REMOVED, "an administrator removed the session");

    static final Reply.Failed FOREIGN_SESSION = new Reply.Failed(
            Failure.FOREIGN_SESSION,
            "another user has a stored session with this client id; choose another id, or have that session removed");

    private Replies() {}

    /** @param limit the reason to give if the record met a limit */
    static Reply of(MqttOutcome outcome, String limit) {
        return switch (outcome) {
            case MqttOutcome.Refused(ApiError error) -> refused(error);
            case MqttOutcome.Changed(long from) -> new Reply.Done(from);
            case MqttOutcome.Status.STALE -> DETACHED;
            case MqttOutcome.Status.LIMIT -> new Reply.Failed(Failure.LIMIT, limit);
            default -> DONE;
        };
    }

    static Reply refused(ApiError error) {
        boolean permanent = error.errCode() == JsError.STREAM_MESSAGE_EXCEEDS_MAXIMUM.code()
                || error.errCode() == JsError.STREAM_HEADER_EXCEEDS_MAXIMUM.code();
        return new Reply.Failed(permanent ? Failure.REJECTED : Failure.LIMIT, error.description());
    }

    static Reply attached(MqttSessionState session, long queueId) {
        List<TopicSubscription> subscriptions = session.subscriptions().stream()
                .map(each -> new TopicSubscription(
                        each.filter(), each.qos(), each.noLocal(), each.retainAsPublished(), each.identifier()))
                .toList();
        return new Reply.Attached(session.attachment().resumed(), queueId, subscriptions);
    }
}
