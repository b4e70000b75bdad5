package io.penstock.broker.context;

import io.penstock.broker.BrokerEvents;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listeners to a broker's events. A listener that throws is logged and does not affect the others. */
public final class EventListeners {
    private static final Logger LOG = LoggerFactory.getLogger(EventListeners.class);

    private final List<BrokerEvents> events = new CopyOnWriteArrayList<>();

    public void add(BrokerEvents listener) {
        events.add(listener);
    }

    public void tell(Consumer<BrokerEvents> event) {
        for (BrokerEvents listener : events) {
            try {
                event.accept(listener);
            } catch (RuntimeException e) {
                LOG.error("a listener of broker events failed", e);
            }
        }
    }
}
