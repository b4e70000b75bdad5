package io.penstock.jetstream.host;

import io.penstock.broker.internal.InboundMessage;
import io.penstock.jetstream.account.Account;
import io.penstock.jetstream.account.Messages;
import io.penstock.jetstream.account.StreamDirectory;
import io.penstock.jetstream.consumer.ConsumerLeader;
import io.penstock.jetstream.consumer.deadletter.LetterCalls;
import io.penstock.jetstream.consumer.deadletter.LetterRequest;
import io.penstock.jetstream.stream.RequestHandler;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.Subjects;

/** Copies an account's requests on the sender's event loop and queues them for the loop that is to take them. */
final class RequestIntake implements RequestHandler {
    private final GroupHosts hosts;
    private final GroupHost subscriber;
    private final Account account;

    /** @param subscriber the host whose subscriptions these are; it takes what no loop has a stream for */
    RequestIntake(GroupHosts hosts, GroupHost subscriber, Account account) {
        this.hosts = hosts;
        this.subscriber = subscriber;
        this.account = account;
    }

    @Override
    public void request(InboundMessage message) {
        request(message, message.subject());
    }

    /** Pulls and direct gets go straight to the loop of their stream; the others are ordered by the control loop. */
    @Override
    public void request(InboundMessage message, String subject) {
        HostedAccount target = targetOf(subject);
        ApiCall call = Redirects.follow(new ApiCall(
                target,
                subject,
                message.reply(),
                Messages.headers(message),
                Messages.payload(message),
                message.origin(),
                subscriber.loop().steady()));
        if (LetterCalls.streamAskedBy(subject, call.reply()) != null && LetterRequest.isForFailover(call.body())) {
            // The account's queue may be paused by promotions that wait for this request.
            call.continueOn(target.host(), moved -> moved.account().requests().answer(moved));
            return;
        }
        if (!call.formerName().isEmpty()) {
            call = call.on(targetOf(call.subject()));
        }
        call.account().requests().submit(call);
        call.account().requests().slowDown(call, message);
        // The control loop passes a request on at once, so it is the stream's loop where a burst waits.
        HostedAccount leader = hostOf(ApiSubjects.leaderOf(call.subject())).existing(account.name());
        if (leader != null && leader != call.account()) {
            leader.requests().slowDown(call, message);
        }
    }

    private HostedAccount targetOf(String subject) {
        return hostOf(ApiSubjects.asksForMessages(subject) ? ApiSubjects.leaderOf(subject) : null)
                .existing(account.name());
    }

    /** An answer to flow control for the stream that its subject names. */
    void flowControl(InboundMessage message) {
        flowControl(message, Subjects.toUtf8(ApiSubjects.tokenAt(message.subject(), "$JS.FC.".length())));
    }

    @Override
    public void flowControl(InboundMessage message, String name) {
        String subject = message.subject();
        String[] tokens = subject.split("\\.");
        if (tokens.length < 4) {
            return;
        }

        byte[] headers = Messages.headers(message);
        GroupHost host = hostOf(name);
        host.loop().execute(() -> {
            StreamLeader stream = host.account(account.name()).stream(name);
            ConsumerLeader consumer = stream == null ? null : stream.consumer(Subjects.toUtf8(tokens[3]));
            if (consumer != null) {
                consumer.answerFlowControl(subject, headers);
            }
        });
    }

    private GroupHost hostOf(String stream) {
        int loop =
                stream == null ? StreamDirectory.NOWHERE : account.directory().loopOf(stream);
        return loop == StreamDirectory.NOWHERE ? subscriber : hosts.byIndex(loop);
    }
}
