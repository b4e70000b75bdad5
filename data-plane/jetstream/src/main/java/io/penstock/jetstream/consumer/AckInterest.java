package io.penstock.jetstream.consumer;

import io.penstock.broker.internal.InternalClient.InternalHandler;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.protocol.jetstream.AckPolicy;
import java.util.Map;
import java.util.TreeMap;

/**
 * The subjects on which a consumer takes acknowledgements. Each consumer subscribes for itself, so that an acknowledgement
 * that no consumer takes is answered with "no responders".
 */
final class AckInterest {
    private AckInterest() {}

    static Map<String, InternalHandler> of(HostedAccount account, ConsumerLeader consumer) {
        Map<String, InternalHandler> wanted = new TreeMap<>();
        if (consumer.config().ackPolicy() != AckPolicy.NONE) {
            wanted.put("$JS.ACK." + consumer.subjectNames() + ".*.*.*.*.>", account::ack);
            if (!account.host().clustered()) {
                // The form with a domain and an account hash.
                wanted.put("$JS.ACK.*.*." + consumer.subjectNames() + ".*.*.*.*.>", account::ack);
            }
        }
        return wanted;
    }
}
