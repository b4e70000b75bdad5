package io.penstock.broker.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.HttpHeaders;
import io.penstock.protocol.Subjects;
import java.util.HexFormat;
import java.util.function.Predicate;

/** What a request's path asks for. Its names are safe in a protocol line, and have one character for each byte. */
sealed interface Route {
    String PREFIX = "/v1/";
    int MAX_JSON_BYTES = 128 * 1024;

    record Publish(String subject) implements Route {}

    record Fetch(String stream, String consumer) implements Route {}

    record Acks() implements Route {}

    static Route parse(String uri) throws RequestException {
        if (uri.indexOf('?') >= 0) {
            throw ProblemCode.INVALID_REQUEST.refuse(
                    "These routes take no query. Put a fetch's options into its JSON body, and write ? in a subject as %3F.");
        }
        String[] parts = uri.startsWith(PREFIX) ? uri.substring(PREFIX.length()).split("/", 2) : new String[] {""};
        if (parts.length == 1 && parts[0].equals("acks")) {
            return new Acks();
        }
        if (parts.length == 2 && parts[0].equals("publish")) {
            return new Publish(literal(parts[1], "The subject"));
        }
        String[] names = parts.length == 2 && parts[0].equals("fetch") ? parts[1].split("/", -1) : new String[0];
        if (names.length == 2) {
            return new Fetch(name(names[0]), name(names[1]));
        }
        throw ProblemCode.NOT_FOUND.refuse(
                "A node has /v1/publish/{subject}, /v1/fetch/{stream}/{consumer} and /v1/acks. The REST API has another address.");
    }

    private static String name(String encoded) throws RequestException {
        String name = literal(encoded, "A name");
        if (name.indexOf('.') >= 0) {
            throw ProblemCode.VALIDATION_FAILED.refuse("The name of a stream or consumer has no dot.");
        }
        return name;
    }

    private static String literal(String encoded, String what) throws RequestException {
        String text = decode(encoded);
        if (!Subjects.isValidLiteral(text) || text.chars().anyMatch(c -> c < ' ' || c == 0x7f || c > 0xff)) {
            throw ProblemCode.VALIDATION_FAILED.refuse(
                    what + " must have no wildcard, empty token, blank or control character.");
        }
        return text;
    }

    /** Netty's decoder would replace bytes that are not UTF-8, and so change the subject. */
    private static String decode(String encoded) throws RequestException {
        StringBuilder text = new StringBuilder(encoded.length());
        int at = 0;
        while (at < encoded.length()) {
            if (encoded.charAt(at) != '%') {
                text.append(encoded.charAt(at++));
            } else if (at + 2 < encoded.length()
                    && HexFormat.isHexDigit(encoded.charAt(at + 1))
                    && HexFormat.isHexDigit(encoded.charAt(at + 2))) {
                text.append((char) HexFormat.fromHexDigits(encoded, at + 1, at + 3));
                at += 3;
            } else {
                throw ProblemCode.INVALID_REQUEST.refuse("Two hexadecimal digits must follow each % of the path.");
            }
        }
        return text.toString();
    }

    default int maxBodyBytes(int maxPayload) {
        return this instanceof Publish ? maxPayload : MAX_JSON_BYTES;
    }

    default Call call(HttpHeaders headers, ByteBuf body, Predicate<String> mayPublish) throws RequestException {
        return switch (this) {
            case Publish publish -> new PublishCall(publish.subject(), headers, body);
            case Fetch fetch -> new FetchCall(fetch.stream(), fetch.consumer(), ByteBufUtil.getBytes(body), mayPublish);
            case Acks _ -> new AcksCall(ByteBufUtil.getBytes(body), mayPublish);
        };
    }
}
