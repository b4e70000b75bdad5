package io.penstock.broker.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;

/** Parses the header of the PROXY protocol, version 1 or 2, by the rules of nats-server. */
final class ProxyHeader {
    private static final String V1 = "PROXY ";
    private static final String V2 = "\r\n\r\n\0\r\nQUIT\n";

    /** So many bytes decide whether there is a header. */
    private static final int PREFIX_BYTES = 6;

    private static final int V1_MAX_BYTES = 107;
    private static final int V2_FIXED_BYTES = 16;

    /** What the first bytes of a connection are. */
    sealed interface Result {}

    /** More bytes are needed. */
    record Incomplete() implements Result {}

    /**
     * The protocol itself begins after {@code length} bytes, which is 0 without a header.
     *
     * @param source the client, or null when the socket's address stays
     */
    record Complete(int length, InetSocketAddress source) implements Result {}

    record Invalid(String reason) implements Result {}

    private ProxyHeader() {}

    /** Reads from index 0 and moves no index. */
    static Result parse(ByteBuf bytes) {
        String start = text(bytes, PREFIX_BYTES);
        if (!V1.startsWith(start) && !V2.startsWith(start)) {
            return new Complete(0, null);
        }
        if (start.length() < PREFIX_BYTES) {
            return new Incomplete();
        }
        return start.equals(V1) ? version1(text(bytes, V1_MAX_BYTES)) : version2(bytes);
    }

    private static String text(ByteBuf bytes, int most) {
        return bytes.toString(0, Math.min(most, bytes.writerIndex()), StandardCharsets.ISO_8859_1);
    }

    private static Result version1(String text) {
        int end = text.indexOf("\r\n");
        if (end < 0) {
            return text.length() < V1_MAX_BYTES ? new Incomplete() : new Invalid("v1 line too long");
        }
        String[] fields = text.substring(V1.length(), end).strip().split("\\s+", -1);
        if (fields[0].equals("UNKNOWN")) {
            return new Complete(end + 2, null);
        }
        if (fields.length != 5 || !fields[0].matches("TCP[46]")) {
            return new Invalid("invalid v1 format");
        }
        boolean six = fields[0].equals("TCP6");
        if (!isAddress(fields[1], six) || !isAddress(fields[2], six)) {
            return new Invalid("invalid address for " + fields[0]);
        }
        if (!isPort(fields[3]) || !isPort(fields[4])) {
            return new Invalid("invalid port");
        }
        return from(end + 2, NetUtil.createByteArrayFromIpAddressString(fields[1]), Integer.parseInt(fields[3]));
    }

    private static boolean isAddress(String text, boolean six) {
        return text.matches("[0-9a-fA-F:.]+")
                && (six ? NetUtil.isValidIpV6Address(text) : NetUtil.isValidIpV4Address(text))
                && NetUtil.createByteArrayFromIpAddressString(text) != null;
    }

    private static boolean isPort(String text) {
        return text.matches("[0-9]{1,5}") && Integer.parseInt(text) <= 65_535;
    }

    private static Result version2(ByteBuf bytes) {
        if (!V2.startsWith(text(bytes, V2.length()))) {
            return new Invalid("invalid signature");
        }
        if (bytes.writerIndex() < V2_FIXED_BYTES) {
            return new Incomplete();
        }
        int command = bytes.getUnsignedByte(12);
        int family = bytes.getUnsignedByte(13);
        int length = V2_FIXED_BYTES + bytes.getUnsignedShort(14);
        if (command != 0x20 && command != 0x21) {
            return new Invalid("unknown version or command 0x%02x".formatted(command));
        }
        // LOCAL, which health checks send, and a stream of an unspecified family carry no address.
        int addressBytes = command == 0x20
                ? 0
                : switch (family) {
                    case 0x01 -> 0;
                    case 0x11 -> 4;
                    case 0x21 -> 16;
                    default -> -1;
                };
        if (addressBytes < 0) {
            return new Invalid("only TCP over IPv4 or IPv6 is supported, not 0x%02x".formatted(family));
        }
        int port = V2_FIXED_BYTES + 2 * addressBytes;
        if (addressBytes > 0 && length < port + 4) {
            return new Invalid("address data too short");
        }
        if (bytes.writerIndex() < length) {
            return new Incomplete();
        }
        return addressBytes == 0
                ? new Complete(length, null)
                : from(length, ByteBufUtil.getBytes(bytes, V2_FIXED_BYTES, addressBytes), bytes.getUnsignedShort(port));
    }

    private static Result from(int length, byte[] address, int port) {
        try {
            return new Complete(length, new InetSocketAddress(InetAddress.getByAddress(address), port));
        } catch (UnknownHostException _) {
            return new Invalid("invalid address");
        }
    }
}
