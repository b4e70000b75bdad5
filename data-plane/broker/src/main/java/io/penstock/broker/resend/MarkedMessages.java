package io.penstock.broker.resend;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.AnswerBatch;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.RequestId;
import io.penstock.broker.internal.StreamLeaders;
import io.penstock.broker.internal.StreamLeaders.Target;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.LeaderRouter;
import io.penstock.broker.routing.Origin;
import io.penstock.broker.routing.RemoteServer;
import io.penstock.broker.routing.Router;
import io.penstock.broker.routing.Routers;
import io.penstock.broker.routing.RoutingAccount;
import io.penstock.broker.transport.Lane;
import java.util.function.Consumer;

/** Routes the messages with a {@link ResendMark} that arrive on one route. On the route's loop. */
public final class MarkedMessages {
    private static final byte[] ANSWERS = ResendMark.ANSWERS.encode();

    /** Only traces show this subject; no subscriber gets a batch of answers. */
    private static final String ANSWERS_SUBJECT = "$NRG.ANSWERS";

    private final Router router;
    private final RemoteServer route;

    public MarkedMessages(Router router, RemoteServer route) {
        this.router = router;
        this.route = route;
    }

    /**
     * Returns false if the message reached nobody and its sender waits for no answer of a leader.
     *
     * @param offset where the mark begins in {@code bytes}
     */
    public boolean route(Envelope message, ResendMark mark, byte[] bytes, int offset) {
        LeaderRouter leaders = router.leaders();
        RoutingAccount account = message.account();
        switch (mark) {
            case OTHERS -> leaders.toOthers(message, null, null, null, null);
            case JETSTREAM -> {
                return leaders.toJetStream(message, null, null);
            }
            case FIRST, RESENT -> {
                RequestId id = ResendMark.decode(bytes, offset);
                toLeader(router, message, leaders.streamOf(message), id, batch -> sendAnswers(account, batch));
                if (mark == ResendMark.FIRST) {
                    leaders.toOthers(message, null, null, null, null);
                }
            }
            case ANSWERS -> leaders.resender().answered(account, message.payload());
        }
        return true;
    }

    /** @param stream null if this node knows no stream for the message */
    static void toLeader(Router router, Envelope message, Target stream, RequestId id, Consumer<byte[]> answers) {
        StreamLeaders.Admitted admitted = stream == null ? null : stream.admit(id, answers);
        if (admitted == null) {
            answers.accept(AnswerBatch.of(id, AnswerBatch.Outcome.NOT_TAKEN));
        } else {
            router.leaders().toLocalLeader(message, admitted);
        }
    }

    /** Any thread. If the route has closed, the sender resends its requests on the next one. */
    private void sendAnswers(RoutingAccount account, byte[] batch) {
        Routers routers = router.leaders().routers();
        Lane lane = routers.lanes().enter();
        Router own = routers.of(lane);
        Envelope message = own.begin();
        try {
            message.open(new Origin.Internal(ConnectionKind.JETSTREAM, account.name()), account, Authority.COMMAND);
            message.setSubject(ANSWERS_SUBJECT);
            message.setReply(null);
            message.content().set(AnswerBatch.NOTHING, batch);
            own.leaders().toNode(message, route, ANSWERS);
        } finally {
            own.end(message);
            routers.lanes().leave(lane);
        }
    }
}
