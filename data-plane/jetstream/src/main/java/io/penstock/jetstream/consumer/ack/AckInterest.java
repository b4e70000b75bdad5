package io.penstock.jetstream.consumer.ack;

import io.penstock.broker.internal.InboundMessage;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.InternalClient.InternalHandler;
import io.penstock.broker.internal.OwnConsumers;
import io.penstock.broker.internal.Recipient;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.Interest;
import io.penstock.jetstream.account.Messages;
import io.penstock.jetstream.account.PromotionCheck;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StorageException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The subscriptions on which the consumers of one stream take acknowledgements. They cover every consumer name, so an
 * acknowledgement that no consumer takes is answered with "no responders" from here.
 */
public final class AckInterest {
    private static final String PREFIX = "$JS.ACK.";

    /** Where an acknowledgement goes; on the loop. */
    public interface Receiver {
        /** Whether there is such a consumer and it takes acknowledgements. */
        boolean takes(String consumer);

        /** @param leafLinked whether the ack may be meant for another domain, or for a stream that had this name */
        void acknowledge(
                String consumer, AckSubject ack, String reply, long recipient, byte[] body, boolean leafLinked);
    }

    private final ConsumerContext context;
    private final PromotionCheck check;
    private final Receiver receiver;
    private final Interest interest;
    private List<String> subscribed = List.of();

    public AckInterest(ConsumerContext context, PromotionCheck check, Receiver receiver) {
        this.check = check;
        this.context = context;
        this.receiver = receiver;
        this.interest = new Interest(context.account(), context.group());
    }

    public void subscribe(boolean wanted) {
        List<String> names = wanted ? Failover.names(context.machine().config()) : List.of();
        if (names.equals(subscribed)) {
            return;
        }
        subscribed = names;
        Map<String, InternalHandler> patterns = new TreeMap<>();
        for (String name : names) {
            String stream = Subjects.fromUtf8(name);
            patterns.put(PREFIX + stream + ".*.*.*.*.*.>", message -> receive(message, stream, false));
            if (!context.group().clustered()) {
                // The form with a domain and an account hash.
                patterns.put(PREFIX + "*.*." + stream + ".*.*.*.*.*.>", message -> receive(message, stream, true));
            }
        }
        interest.only(patterns);
    }

    /** On the publisher's event loop. */
    private void receive(InboundMessage message, String stream, boolean longForm) {
        String subject = message.subject();
        AckSubject ack = AckSubject.parse(subject);
        if (ack != null && (ack.longForm() != longForm || !ack.stream().equals(stream))) {
            // It matches by chance, and belongs to another subscription.
            return;
        }
        boolean leafLinked = message.isLeafLinked();
        if (leafLinked && longForm && !namesOwnDomain(subject)) {
            return;
        }
        String reply = message.reply();
        byte[] headers = message.headersLength() == 0 ? Headers.NONE : Messages.headers(message);
        long recipient = Recipient.parse(Headers.value(headers, Recipient.HEADER));
        String owner = Headers.value(headers, OwnConsumers.HEADER);
        byte[] body = Messages.payload(message);
        Runnable take = () -> {
            String consumer = Subjects.toUtf8(ack == null ? subject.split("\\.")[longForm ? 5 : 3] : ack.consumer());
            boolean shared = context.account().remote().hasSharedName(context.streamName());
            // After a failover, one name and sequence can mean different messages in two streams.
            StreamConfig config = context.machine().config();
            boolean mayBeForeign = leafLinked
                    || StreamRole.of(config).isPromoted()
                    || context.account().remote().formerNames().isTaken(config);
            if (receiver.takes(consumer)
                    && isOpenTo(consumer, owner)
                    && !context.account().awaitsSuccessor(config)) {
                if (ack != null && isOwn(consumer, ack, shared)) {
                    receiver.acknowledge(consumer, ack, reply, recipient, body, mayBeForeign);
                }
            } else if (!shared && !mayBeForeign) {
                noResponders(subject, reply);
            }
        };
        int bytes = subject.length() + body.length;
        context.loop().execute(reply == null ? take : () -> afterCheck(bytes + reply.length(), take));
    }

    private boolean isOpenTo(String consumer, String owner) {
        ConsumerState state = owner == null ? null : context.machine().consumer(consumer);
        return state == null || OwnConsumers.isOpenTo(state.config(), owner);
    }

    /** A confirmation promises that the job does not run again. An ack that finds no room is dropped, and its sender times out. */
    private void afterCheck(int bytes, Runnable take) {
        if (check.isPending()) {
            var _ = check.tryAwait(bytes, () -> afterCheck(bytes, take));
        } else {
            take.run();
        }
    }

    /**
     * Streams of one name in two regions both hear every acknowledgement. The time in its subject shows whose message it
     * means. That takes a read, so it is checked only while another region has, or may have, a stream of this name.
     */
    private boolean isOwn(String consumer, AckSubject ack, boolean shared) {
        AccountContext account = context.account();
        if (!shared && (account.node().regionsInSync() || !account.spansRegions())) {
            return true;
        }
        ConsumerState state = context.machine().consumer(consumer);
        if (state == null || ack.key(state) != ack.streamSequence()) {
            return true;
        }
        try {
            boolean cold = context.store().prefetch(ack.streamSequence()) != null;
            long time = cold && !shared ? -1 : context.store().timestampOf(ack.streamSequence());
            return time < 0 ? !shared : ack.hasTime(time);
        } catch (StorageException e) {
            return !shared;
        }
    }

    private boolean namesOwnDomain(String subject) {
        String domain = context.group().options().domain();
        return subject.startsWith((domain.isEmpty() ? "_" : Subjects.fromUtf8(domain)) + ".", PREFIX.length());
    }

    private void noResponders(String subject, String reply) {
        InternalClient client = context.account().client();
        if (reply != null && client != null) {
            client.noResponders(subject, reply);
            context.group().loopContext().touched(client);
        }
    }
}
