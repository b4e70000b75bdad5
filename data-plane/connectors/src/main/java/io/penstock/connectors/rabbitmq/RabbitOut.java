package io.penstock.connectors.rabbitmq;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ShutdownSignalException;
import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.Connector;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.Remote;
import io.penstock.connectors.spi.StopSignal;
import io.penstock.connectors.stream.OutboundMessage;
import io.penstock.connectors.stream.StreamReader;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Copies the stream to an exchange at least once. A failed batch is kept, so an outage causes no further deliveries. */
public final class RabbitOut implements Connector {
    private static final int MAX_BATCH = 500;
    private static final Duration PULL_WAIT = Duration.ofSeconds(2);

    @Override
    public void run(ConnectorContext context) throws InterruptedException {
        try (ExchangePublisher exchange = new ExchangePublisher(context);
                StreamReader reader = StreamReader.open(context)) {
            int failures = 0;
            while (!context.stop().isRequested()) {
                try {
                    exchange.connect();
                    if (reader.unsettled().isEmpty()) {
                        reader.pull(MAX_BATCH, PULL_WAIT);
                    }
                    List<OutboundMessage> messages = reader.skipLoops(exchange.place());
                    if (messages.isEmpty()) {
                        context.progress().running();
                    } else {
                        exchange.send(messages, reader);
                    }
                    reader.awaitAcks();
                    failures = 0;
                } catch (ConnectorException failure) {
                    if (failure.category() == Cause.STREAM) {
                        throw failure;
                    }
                    reader.pause(failure, RETRY_PAUSES.pause(failures++));
                }
            }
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
