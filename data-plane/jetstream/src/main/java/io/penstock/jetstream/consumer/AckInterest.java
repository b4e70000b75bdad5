package io.penstock.jetstream.consumer;

import io.penstock.broker.internal.InboundMessage;
import io.penstock.broker.internal.InternalClient.InternalHandler;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.Messages;
import io.penstock.protocol.jetstream.AckPolicy;
import java.util.Map;
import java.util.TreeMap;

/**
 * The subjects on which a consumer takes acknowledgements. Each consumer subscribes for itself, so that an acknowledgement
 * that no consumer takes is answered with "no responders".
 */
final class AckInterest {
    private AckInterest() {}

    static Map<String, InternalHandler> of(AccountContext account, ConsumerLeader consumer) {
        Map<String, InternalHandler> wanted = new TreeMap<>();
        InternalHandler handler = message -> take(account, consumer, message);
        if (consumer.config().ackPolicy() != AckPolicy.NONE) {
            wanted.put("$JS.ACK." + consumer.subjectNames() + ".*.*.*.*.>", handler);
            if (!account.loopContext().clustered()) {
                // The form with a domain and an account hash.
                wanted.put("$JS.ACK.*.*." + consumer.subjectNames() + ".*.*.*.*.>", handler);
            }
        }
        return wanted;
    }

    /** On the sender's event loop. One consumer's patterns can match the other form of another consumer's subject. */
    private static void take(AccountContext account, ConsumerLeader consumer, InboundMessage message) {
        AckSubject ack = AckSubject.parse(message.subject());
        if (ack != null && consumer.subjectNames().equals(ack.stream() + "." + ack.consumer())) {
            String reply = message.reply();
            byte[] body = Messages.payload(message);
            account.loopContext().loop().execute(() -> consumer.acknowledge(ack, reply, body));
        }
    }
}
