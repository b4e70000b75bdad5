package io.penstock.broker.mqtt;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttConnectPayload;
import io.netty.handler.codec.mqtt.MqttConnectVariableHeader;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.penstock.broker.ConnectRequest;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.mqtt.port.Will;
import io.penstock.protocol.mqtt.InvalidTopicException;
import io.penstock.protocol.mqtt.MqttTopics;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * A CONNECT that has passed the protocol's checks.
 *
 * @param assignedId whether the server chose the client id
 * @param expirySeconds the session expiry that the client asks for
 * @param will null for none; mappings and permissions are not applied yet
 */
record ConnectPacket(
        ClientTerms terms,
        ConnectRequest login,
        boolean assignedId,
        boolean cleanStart,
        long expirySeconds,
        int keepAliveSeconds,
        Will will) {
    static final int MAX_CLIENT_ID_BYTES = 256;

    static ConnectPacket of(MqttConnectMessage packet, boolean bridge) {
        MqttConnectVariableHeader header = packet.variableHeader();
        if (header.version() < 4) {
            throw unsupportedVersion();
        }
        boolean version5 = header.version() == 5;
        MqttProperties properties = header.properties();
        if (properties.getProperty(MqttProperties.AUTHENTICATION_METHOD) != null) {
            throw new PacketException(Reason.BAD_AUTHENTICATION_METHOD, "enhanced authentication is not supported");
        }
        PacketException.require(
                version5 || header.hasUserName() || !header.hasPassword(), "a password needs a user name");
        String given = packet.payload().clientIdentifier();
        if (ByteBufUtil.utf8Bytes(given) > MAX_CLIENT_ID_BYTES) {
            throw new PacketException(
                    Reason.CLIENT_ID_INVALID, "a client id can have at most " + MAX_CLIENT_ID_BYTES + " bytes");
        }
        if (given.isEmpty() && !version5 && !header.isCleanSession()) {
            throw new PacketException(Reason.CLIENT_ID_INVALID, "a persistent session needs a client id");
        }
        ClientTerms terms = new ClientTerms(
                version5,
                bridge,
                given.isEmpty() ? "auto-" + UUID.randomUUID() : given,
                (int) PacketCodec.number(properties, MqttProperties.RECEIVE_MAXIMUM, 0xFFFF),
                PacketCodec.number(properties, MqttProperties.MAXIMUM_PACKET_SIZE, Long.MAX_VALUE),
                PacketCodec.number(properties, MqttProperties.REQUEST_PROBLEM_INFORMATION, 1) != 0);
        PacketException.require(terms.receiveMaximum() > 0, "the receive maximum cannot be 0");
        PacketException.require(terms.maxPacketBytes() > 0, "the maximum packet size cannot be 0");
        byte[] password = packet.payload().passwordInBytes();
        ConnectRequest login = ConnectRequest.mqtt(
                terms.clientId(),
                version5 ? "5" : "3.1.1",
                packet.payload().userName(),
                password == null ? null : new String(password, StandardCharsets.UTF_8));
        long expiry = PacketCodec.number(
                properties,
                MqttProperties.SESSION_EXPIRY_INTERVAL,
                version5 || header.isCleanSession() ? 0 : Long.MAX_VALUE);
        return new ConnectPacket(
                terms,
                login,
                given.isEmpty(),
                header.isCleanSession(),
                expiry,
                header.keepAliveTimeSeconds(),
                willOf(header, packet.payload()));
    }

    static PacketException unsupportedVersion() {
        return new PacketException(Reason.UNSUPPORTED_VERSION, "only MQTT 3.1.1 and 5 are supported");
    }

    private static Will willOf(MqttConnectVariableHeader header, MqttConnectPayload payload) {
        if (!header.isWillFlag()) {
            PacketException.require(
                    header.willQos() == 0 && !header.isWillRetain(), "will flags are set without a will");
            return null;
        }
        PacketException.require(header.willQos() <= 2, "a will cannot have QoS 3");
        PacketException.require(payload.willTopic() != null, "the will's topic is too long");
        MqttProperties properties = payload.willProperties();
        try {
            MqttMessage message = new MqttMessage(
                    MqttTopics.toSubject(payload.willTopic()),
                    PublishHeaders.of(header.willQos(), header.isWillRetain(), properties),
                    payload.willMessageInBytes());
            long expiry = PacketCodec.number(properties, MqttProperties.PUBLICATION_EXPIRY_INTERVAL, 0);
            return new Will(
                    message,
                    header.willQos(),
                    header.isWillRetain(),
                    PacketCodec.number(properties, MqttProperties.WILL_DELAY_INTERVAL, 0),
                    expiry == 0 ? -1 : expiry);
        } catch (InvalidTopicException e) {
            throw new PacketException(Reason.TOPIC_INVALID, "invalid will: " + e.getMessage());
        }
    }
}
