package io.penstock.broker.routing;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.PublishFailure;
import io.penstock.broker.internal.StreamSubjects;
import io.penstock.protocol.Subjects;

/** Answers a client's publish for a stream that exists but does not listen, as during an election or a restart. */
public final class AbsentStreams {
    private static final String OBJECTS = "$O.";

    private AbsentStreams() {}

    /** Whether a stream would acknowledge a publish. An object's bucket may be unknown here, as at an edge site. Any thread. */
    public static boolean wouldAnswer(RoutingAccount account, String subject) {
        if (subject.startsWith(OBJECTS)) {
            return true;
        }
        StreamSubjects stream =
                account.jetStream() == null || !Subjects.isValidLiteral(subject) ? null : account.streamFor(subject);
        return stream != null && stream.acks();
    }

    /** Takes a message that reached nobody. Returns whether its publisher has got an error. */
    static boolean refuse(Router router, Envelope message) {
        if (message.replySlice().isEmpty()
                || !(message.source() instanceof Origin.Client)
                || !LeaderRouter.isPublish(message)
                || !message.authority().isStored()
                || message.trace() != null
                || !wouldAnswer(message.account(), message.route())) {
            return false;
        }
        message.account().graph().lane(router.lane()).unrouted++;
        PublishFailure.NOT_TAKEN.send(message.account().internalClient(ConnectionKind.JETSTREAM), message.reply());
        return true;
    }
}
