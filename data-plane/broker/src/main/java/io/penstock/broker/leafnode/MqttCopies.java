package io.penstock.broker.leafnode;

import io.penstock.broker.routing.Envelope;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.mqtt.MqttHeaders;
import java.nio.charset.StandardCharsets;

/** Decides how the live copies of queued MQTT messages cross leaf links. Any lane may call. */
final class MqttCopies {
    private static final byte[] SENT = bytes("NATS/1.0\r\n" + MqttHeaders.LOCAL);
    private static final byte[] PUBLISHED = bytes("NATS/1.0\r\n" + MqttHeaders.QOS);
    private static final String QOS = "\r\n" + MqttHeaders.QOS + ":";
    private static final String REPEATED = "\r\n" + MqttHeaders.REPEATED + ": 1";

    private MqttCopies() {}

    /** Whether it is the copy of a {@code $MQTT.send.} request. Each Penstock gets the request and makes its own. */
    static boolean isCopyOfSendRequest(Envelope message) {
        Slice headers = message.content().headers();
        return headers.startsWith(SENT) && headers.text().startsWith(MqttHeaders.localStart(message.route()));
    }

    /** A nats-server needs the copy of a request, unless it is the hub that passed the request to all its leaves. */
    static boolean staysHere(Envelope message, LinkTerms link) {
        return isCopyOfSendRequest(message)
                && (link.peerIsPenstock()
                        || (link.spoke() && has(message.content().headers().text(), MqttHeaders.FROM_HUB)));
    }

    /**
     * Returns the headers with QoS 0, or null if they stay as they are. At a higher QoS, a nats-server's QoS 1 and 2
     * subscribers skip the message and wait for a second copy on {@code $MQTT.msgs.}, which only a nats-server sends.
     */
    static byte[] headersForNatsServer(Envelope message) {
        Slice headers = message.content().headers();
        if (!headers.startsWith(PUBLISHED) && !headers.startsWith(SENT)) {
            return null;
        }
        String block = headers.text();
        boolean stored = !message.shownSlice().isEmpty() || has(block, "Nats-Sequence");
        if (stored || !has(block, MqttHeaders.QUEUED) || block.contains(REPEATED)) {
            return null;
        }
        return bytes(block.replace(QOS + "1", QOS + "0").replace(QOS + "2", QOS + "0"));
    }

    private static boolean has(String block, String header) {
        return block.contains("\r\n" + header + ":");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
