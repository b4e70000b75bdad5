package io.penstock.broker.routing;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.ObjectDescription;
import io.penstock.broker.internal.PublishFailure;
import io.penstock.broker.internal.StreamSubjects;
import io.penstock.protocol.Subjects;

/** Answers a client's publish for a stream that exists but does not listen, as during an election or a restart. */
public final class AbsentStreams {
    private AbsentStreams() {}

    /** Whether a stream would acknowledge a publish. An object's bucket may be unknown here, as at an edge site. Any thread. */
    public static boolean wouldAnswer(RoutingAccount account, String subject) {
        if (subject.startsWith(ObjectDescription.PREFIX)) {
            return true;
        }
        StreamSubjects stream =
                account.jetStream() == null || !Subjects.isValidLiteral(subject) ? null : account.streamFor(subject);
        return stream != null && stream.acks();
    }

    /** Takes a message that reached nobody. Returns whether its publisher has got an error. */
    static boolean refuse(Router router, Envelope message) {
        if (message.replySlice().isEmpty()
                || !(message.source() instanceof Origin.Client || isPutOfEdgeSite(message))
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

    /** A put waits until its deadline for a chunk that was on the link when the bucket's interest left it. */
    private static boolean isPutOfEdgeSite(Envelope message) {
        return message.source() instanceof Origin.Leaf
                && !message.cameOverRoute()
                && message.route().startsWith(ObjectDescription.PREFIX)
                && message.account().streamFor(message.route()) != null;
    }
}
