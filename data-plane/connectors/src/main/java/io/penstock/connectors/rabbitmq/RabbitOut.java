package io.penstock.connectors.rabbitmq;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ShutdownSignalException;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.Connector;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.Remote;
import io.penstock.connectors.spi.StopSignal;
import io.penstock.connectors.stream.OutboundLoop;
import java.io.IOException;
import java.util.Objects;

/** Copies the stream to an exchange at least once. */
public final class RabbitOut implements Connector {
    private static final int MAX_BATCH = 500;

    @Override
    public void run(ConnectorContext context) throws InterruptedException {
        try (ExchangePublisher exchange = new ExchangePublisher(context)) {
            OutboundLoop.run(context, exchange, MAX_BATCH);
        }
    }

    @Override
    public void test(Remote remote) {
        Definition.RabbitMq settings = remote.definition().rabbitmq();
        try (RabbitConnection connection = RabbitConnection.open(remote, new StopSignal())) {
            Channel channel = connection.newChannel();
            // RabbitMQ checks the exchange and the permission at the publish, which the rollback then discards.
            channel.txSelect();
            channel.basicPublish(settings.exchange(), Objects.toString(settings.routingKey(), ""), null, new byte[0]);
            channel.txRollback();
            if (settings.exchange().isEmpty() && settings.routingKey() != null) {
                connection.checkExists(own -> own.queueDeclarePassive(settings.routingKey()));
            }
        } catch (IOException | ShutdownSignalException e) {
            throw RabbitFailures.explain(e);
        }
    }
}
