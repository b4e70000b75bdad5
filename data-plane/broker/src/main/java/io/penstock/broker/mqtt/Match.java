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

    static Match of(List<Match> all) {
        if (all.size() == 1) {
            return all.getFirst();
        }
        int qos = 0;
        boolean retainAsPublished = false;
        List<Integer> identifiers = new ArrayList<>();
        for (Match each : all) {
            qos = Math.max(qos, each.qos);
            retainAsPublished |= each.retainAsPublished;
            identifiers.addAll(each.identifiers);
        }
        return new Match(qos, retainAsPublished, identifiers);
    }
}
