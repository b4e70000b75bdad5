package io.penstock.broker.mqtt;

import io.penstock.broker.mqtt.port.TopicSubscription;
import java.util.ArrayList;
import java.util.List;

/** The combined options of the subscriptions that one message matches. */
record Match(int qos, boolean retainAsPublished, List<Integer> identifiers) {

    static Match of(TopicSubscription subscription) {
        int id = subscription.identifier();
        return new Match(subscription.qos(), subscription.retainAsPublished(), id == 0 ? List.of() : List.of(id));
    }

    Match and(Match other) {
        List<Integer> all = new ArrayList<>(identifiers);
        all.addAll(other.identifiers);
        return new Match(Math.max(qos, other.qos), retainAsPublished || other.retainAsPublished, all);
    }
}
