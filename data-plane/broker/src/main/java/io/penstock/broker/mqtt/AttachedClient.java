package io.penstock.broker.mqtt;

import io.penstock.broker.client.UserConnection;
import io.penstock.broker.mqtt.port.MqttSession;
import io.penstock.broker.options.MqttOptions;
import java.util.function.Consumer;

/**
 * What the parts of a connection share once it has its session.
 *
 * @param closer closes the connection with a reason code
 */
record AttachedClient(
        UserConnection connection,
        ClientTerms terms,
        PacketCodec codec,
        MqttSession session,
        long queueId,
        SessionEvents events,
        Consumer<Refusal> closer) {

    MqttOptions options() {
        return connection.context.options().mqtt();
    }
}
