package io.penstock.broker.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.penstock.protocol.Subjects;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/** Writes a fetched message in the form that messages have in the REST API, with its receipt. */
final class MessageJson {
    private MessageJson() {}

    static byte[] of(Received message) {
        ObjectNode json = Json.object()
                .put("receipt", Subjects.toUtf8(message.reply()))
                .put("subject", Subjects.toUtf8(message.subject()));
        Receipt receipt = Receipt.parse(message.reply());
        if (receipt != null) {
            json.put("seq", Long.toUnsignedString(receipt.sequence()))
                    .put("time", Instant.EPOCH.plusNanos(receipt.timeNanos()).toString())
                    .put("deliveries", receipt.deliveries())
                    .put("pending", receipt.pending());
        }
        ObjectNode headers = json.putObject("headers");
        message.headers().lines().skip(1).forEach(line -> {
            int colon = line.indexOf(':');
            if (colon > 0) {
                headers.withArrayProperty(text(line.substring(0, colon)))
                        .add(text(line.substring(colon + 1).trim()));
            }
        });
        byte[] payload = message.payload();
        ObjectNode content = json.put("size", payload.length).putObject("payload");
        if (isText(payload)) {
            content.put("encoding", "utf8").put("data", new String(payload, StandardCharsets.UTF_8));
        } else {
            content.put("encoding", "base64").put("data", payload);
        }
        return Json.bytes(json);
    }

    /** What is not UTF-8 keeps one character for each byte. */
    private static String text(String wire) {
        return isUtf8(wire.getBytes(StandardCharsets.ISO_8859_1)) ? Subjects.toUtf8(wire) : wire;
    }

    /** JSON would take six bytes for each control character. */
    private static boolean isText(byte[] payload) {
        for (byte b : payload) {
            if (b >= 0 && b < ' ' && b != '\n' && b != '\r' && b != '\t') {
                return false;
            }
        }
        return isUtf8(payload);
    }

    private static boolean isUtf8(byte[] bytes) {
        return ByteBufUtil.isText(Unpooled.wrappedBuffer(bytes), StandardCharsets.UTF_8);
    }
}
