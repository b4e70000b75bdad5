package io.penstock.support.nats;

import io.nats.client.Connection;
import io.nats.client.Consumer;
import io.nats.client.ErrorListener;
import org.jboss.logging.Logger;

/** Replaces the NATS client's own listener, which logs an error at every attempt to reconnect. */
public final class QuietErrors implements ErrorListener {
    private static final Logger LOG = Logger.getLogger(QuietErrors.class);

    @Override
    public void errorOccurred(Connection connection, String error) {
        LOG.warnf("the broker reported an error: %s", error);
    }

    @Override
    public void exceptionOccurred(Connection connection, Exception exception) {
        LOG.debugf("connection to the broker: %s", exception.toString());
    }

    @Override
    public void slowConsumerDetected(Connection connection, Consumer consumer) {
        LOG.warn("messages from the broker are dropped: they arrive faster than they are read");
    }
}
