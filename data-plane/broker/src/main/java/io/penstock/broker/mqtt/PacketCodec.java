package io.penstock.broker.mqtt;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnAckVariableHeader;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttIdentifierRejectedException;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttSubAckPayload;
import io.netty.handler.codec.mqtt.MqttUnacceptableProtocolVersionException;
import io.netty.handler.codec.mqtt.MqttUnsubAckMessage;
import io.netty.handler.codec.mqtt.MqttUnsubAckPayload;
import java.util.Arrays;

/**
 * Runs Netty's codec on one whole packet at a time. The codec is outside the socket's pipeline, so that input can pause
 * after any packet and output passes the connection's own queue. On the connection's loop.
 */
final class PacketCodec {
    static final byte[] PINGRESP = {(byte) 0xD0, 0};

    private static final byte[] VERSION_5 = {0, 4, 'M', 'Q', 'T', 'T', 5};
    private static final byte[] BRIDGE = {0, 4, 'M', 'Q', 'T', 'T', (byte) 0x84};
    private static final int MAX_REASON_CHARS = 300;

    /** {@link MqttInput} has checked each packet against the limit in force. */
    private final EmbeddedChannel netty = new EmbeddedChannel(new MqttDecoder(Integer.MAX_VALUE), MqttEncoder.INSTANCE);

    private boolean version5;
    private boolean explainsProblems;
    private long maxPacketBytes = Long.MAX_VALUE;

    /** Notes the version first, so that even a malformed CONNECT is answered in the client's version. */
    ConnectPacket decodeConnect(byte[] bytes, int start, int body, int end) {
        version5 = Arrays.equals(bytes, body, Math.min(end, body + VERSION_5.length), VERSION_5, 0, VERSION_5.length);
        boolean bridge = Arrays.equals(bytes, body, Math.min(end, body + BRIDGE.length), BRIDGE, 0, BRIDGE.length);
        if (bridge) {
            // Netty knows only the standard's levels.
            bytes[body + BRIDGE.length - 1] = 4;
        }
        ConnectPacket connect = ConnectPacket.of((MqttConnectMessage) decode(bytes, start, end), bridge);
        explainsProblems = connect.terms().wantsProblemInformation();
        maxPacketBytes = connect.terms().maxPacketBytes();
        return connect;
    }

    MqttMessage decode(byte[] bytes, int start, int end) {
        netty.pipeline().fireChannelRead(Unpooled.wrappedBuffer(bytes, start, end - start));
        MqttMessage packet = netty.readInbound();
        if (packet == null) {
            throw new PacketException(Reason.MALFORMED_PACKET, "a field runs past the end of its packet");
        }
        Throwable cause = packet.decoderResult().cause();
        if (cause instanceof MqttUnacceptableProtocolVersionException
                || cause instanceof MqttIdentifierRejectedException) {
            // Netty rejects client ids only in version 3.1.
            throw ConnectPacket.unsupportedVersion();
        }
        if (cause != null) {
            throw new PacketException(Reason.MALFORMED_PACKET, printable("malformed packet: " + cause.getMessage()));
        }
        return packet;
    }

    /** Reads an unsigned integer property. */
    static long number(MqttProperties properties, int id, long absent) {
        return properties.getProperty(id) instanceof IntegerProperty found
                ? Integer.toUnsignedLong(found.value())
                : absent;
    }

    /** Encodes a packet that consists of its id. */
    static byte[] success(MqttMessageType type, int packetId) {
        int flags = type == MqttMessageType.PUBREL ? 2 : 0;
        return new byte[] {(byte) (type.value() << 4 | flags), 2, (byte) (packetId >> 8), (byte) packetId};
    }

    /** Encodes PUBACK, PUBREC or PUBCOMP. Version 3.1.1 cannot express the refusal, which may be null. */
    byte[] acknowledgement(MqttMessageType type, int packetId, Refusal refusal) {
        if (refusal == null || !version5) {
            return success(type, packetId);
        }
        MqttProperties properties = explanation(explainsProblems ? refusal.text() : null, 0);
        return encode(new MqttMessage(
                header(type),
                new MqttPubReplyMessageVariableHeader(packetId, (byte) refusal.reason().code, properties)));
    }

    byte[] connack(int code, boolean present, MqttProperties properties) {
        if (!version5) {
            return new byte[] {0x20, 2, (byte) (present ? 1 : 0), (byte) code};
        }
        return encode(new MqttConnAckMessage(
                header(MqttMessageType.CONNACK),
                new MqttConnAckVariableHeader(MqttConnectReturnCode.valueOf((byte) code), present, properties)));
    }

    /** Returns null if the client's version has no code for the refusal. */
    byte[] refuseConnect(Refusal refusal) {
        int code = version5 ? refusal.reason().connackCode() : refusal.reason().returnCode();
        return code < 0 ? null : connack(code, false, explanation(refusal.text(), 0));
    }

    /** Returns null in version 3.1.1, where a server sends no DISCONNECT. */
    byte[] disconnect(Refusal refusal) {
        if (!version5) {
            return null;
        }
        return encode(new MqttMessage(
                header(MqttMessageType.DISCONNECT),
                new MqttReasonCodeAndPropertiesVariableHeader(
                        (byte) refusal.reason().code, explanation(refusal.text(), 0))));
    }

    /** @param problem null if every filter was granted */
    byte[] suback(int packetId, int[] codes, String problem) {
        int[] sent = version5
                ? codes
                : Arrays.stream(codes)
                        .map(code -> Math.min(code, Reason.UNSPECIFIED.code))
                        .toArray();
        MqttProperties properties = explanation(explainsProblems ? problem : null, codes.length);
        return encode(new MqttSubAckMessage(
                header(MqttMessageType.SUBACK),
                new MqttMessageIdAndPropertiesVariableHeader(packetId, properties),
                new MqttSubAckPayload(sent)));
    }

    byte[] unsuback(int packetId, short[] codes) {
        if (!version5) {
            return success(MqttMessageType.UNSUBACK, packetId);
        }
        return encode(new MqttUnsubAckMessage(
                header(MqttMessageType.UNSUBACK),
                new MqttMessageIdAndPropertiesVariableHeader(packetId, MqttProperties.NO_PROPERTIES),
                new MqttUnsubAckPayload(codes)));
    }

    /** A reason string, unless it could make the packet larger than the client accepts. */
    private MqttProperties explanation(String text, int otherBytes) {
        MqttProperties properties = new MqttProperties();
        if (text != null) {
            String shown = printable(text);
            if (ByteBufUtil.utf8Bytes(shown) + otherBytes + 16L <= maxPacketBytes) {
                properties.add(new StringProperty(MqttProperties.REASON_STRING, shown));
            }
        }
        return properties;
    }

    private static String printable(String text) {
        StringBuilder shown = new StringBuilder();
        text.codePoints()
                .limit(MAX_REASON_CHARS)
                .forEach(c -> shown.appendCodePoint(Character.isISOControl(c) ? '?' : c));
        return shown.toString();
    }

    private static MqttFixedHeader header(MqttMessageType type) {
        return new MqttFixedHeader(type, false, MqttQoS.AT_MOST_ONCE, false, 0);
    }

    private byte[] encode(MqttMessage packet) {
        netty.writeOutbound(packet);
        ByteBuf encoded = netty.readOutbound();
        try {
            return ByteBufUtil.getBytes(encoded);
        } finally {
            encoded.release();
        }
    }
}
