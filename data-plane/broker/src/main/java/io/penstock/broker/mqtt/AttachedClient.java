package io.penstock.broker.mqtt;

import io.penstock.broker.client.UserConnection;
import io.penstock.broker.mqtt.port.Loss;
import io.penstock.broker.mqtt.port.MqttSession;
import io.penstock.broker.options.MqttOptions;
import io.penstock.broker.transport.ErrorText;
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

    /** Adds a refused message to the account's recent events; from any thread. */
    void reportRefused(String action, String subject, String cause) {
        connection
                .context
                .clients()
                .refused(connection.account(), connection, ErrorText.messageRefused(action, subject, cause));
    }

    /** Counts and reports a message that this client does not get; from any thread. */
    void dropDelivery(Loss loss, String subject, String cause) {
        session.count(loss);
        reportRefused("Delivery", subject, cause);
    }

    MqttOptions options() {
        return connection.context.options().mqtt();
    }
}
