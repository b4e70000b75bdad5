package io.penstock.broker.client;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.WorkerLink;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.RoutingAccount;
import io.penstock.broker.routing.SubscriptionEntry;
import io.penstock.broker.sharing.HeaderBlock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/** The node's end of one client's {@link WorkerLink}. Owned by the client's loop. */
final class PullPace {
    /** Further probes are dropped. A leader repeats one that gets no answer. */
    private static final int MAX_PROBES = 16;

    private static final byte[] NOTHING = {};

    private final ClientConnection connection;
    private final String link;

    /** The headers of a request that has none of its own. */
    private final byte[] plainHeaders;

    /** The answer to each stream's last probe, which covers its earlier ones. */
    private final Map<String, String> answers = new LinkedHashMap<>(0);

    PullPace(ClientConnection connection) {
        this.connection = connection;
        this.link = WorkerLink.of(
                        ThreadLocalRandom.current().nextLong(),
                        connection.context.options().maxPending())
                .text();
        this.plainHeaders = HeaderBlock.with(NOTHING, WorkerLink.HEADER, link);
    }

    /** Names the link in a pull request, whose deliveries this subscription gets. */
    void mark(Envelope pull, SubscriptionEntry inbox) {
        inbox.pace();
        pull.content()
                .setHeaders(
                        pull.headersLength() == 0
                                ? plainHeaders
                                : HeaderBlock.with(pull.headers(), WorkerLink.HEADER, link));
    }

    void probed(RoutingAccount account, String answer) {
        String stream = answer.substring(0, answer.indexOf('.', WorkerLink.ANSWER_PREFIX.length()) + 1);
        if (answers.size() < MAX_PROBES || answers.containsKey(stream)) {
            answers.put(stream, answer);
        }
        connection.backpressure.whenCaughtUp(() -> answerAll(account));
    }

    private void answerAll(RoutingAccount account) {
        InternalClient client = account.internalClient(ConnectionKind.ACCOUNT);
        answers.values().forEach(answer -> client.publish(Authority.COMMAND, answer, null, NOTHING, NOTHING));
        answers.clear();
        client.flush();
    }
}
