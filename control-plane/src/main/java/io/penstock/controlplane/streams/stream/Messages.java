package io.penstock.controlplane.streams.stream;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.RawMessage;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.support.web.ApiJson;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Stored messages in the API's form. Pure. */
public final class Messages {
    /** Payload bytes shown of each message of a list, unless the request says. */
    public static final int PREVIEW = 16_384;

    private Messages() {}

    /** A message. `size` is of the whole payload; `seq` is null for one that no stream gave. */
    @Schema
    public record Message(
            @Doc(format = "uint64") String seq,
            @Doc(format = "date-time") String time,
            String subject,
            Map<String, List<String>> headers,
            @Doc("Payload bytes, whole.") long size,
            Payload payload,

            @Doc(optional = true) @JsonInclude(JsonInclude.Include.NON_NULL)
            DecodedPayload decoded) {
        /** The header's first value, or null. */
        public String header(String name) {
            return headers.containsKey(name) ? headers.get(name).getFirst() : null;
        }

        public Map<String, List<String>> headersWithout(String prefix) {
            Map<String, List<String>> rest = new LinkedHashMap<>(headers);
            rest.keySet().removeIf(name -> name.startsWith(prefix));
            return rest;
        }
    }

    /** The payload as text when it is text, as base64 else. */
    @Schema
    public record Payload(@Doc(values = {"utf8", "base64"}) String encoding, String data, boolean truncated) {}

    /** The payload as read with a schema of the account's registry. It has either `json` or `error`. */
    @Schema
    public record DecodedPayload(
            int schemaId,
            String schema,
            int version,
            @Doc(values = {"AVRO", "PROTOBUF", "JSON"}) String schemaType,

            @Doc(value = "The Protobuf message.", optional = true) @JsonInclude(JsonInclude.Include.NON_NULL)
            String messageType,

            @Doc(value = "JSON as text, which keeps 64-bit numbers exact.", optional = true)
            @JsonInclude(JsonInclude.Include.NON_NULL)
            String json,

            @Doc("Whether `json` is cut at the size for payloads.")
            boolean truncated,

            @Doc(optional = true) @JsonInclude(JsonInclude.Include.NON_NULL)
            String error) {
        private DecodedPayload cut(int preview) {
            byte[] bytes = json == null ? new byte[0] : json.getBytes(StandardCharsets.UTF_8);
            if (bytes.length <= preview) {
                return this;
            }
            String start = new String(wholeCharacters(Arrays.copyOf(bytes, preview)), StandardCharsets.UTF_8);
            return new DecodedPayload(schemaId, schema, version, schemaType, messageType, start, true, null);
        }
    }

    public static Message view(JsonNode message, int preview) {
        return view(RawMessage.of(message), preview);
    }

    public static Message view(RawMessage message, int preview) {
        return view(message, preview, Decoder.NONE);
    }

    public static Message view(RawMessage message, int preview, Decoder decoder) {
        DecodedPayload decoded = decoder.decode(message);
        return new Message(
                message.seq() == 0 ? null : Long.toString(message.seq()),
                ApiJson.format(message.time()),
                message.subject(),
                headers(message.headers()),
                message.payload().length,
                payload(message.payload(), preview),
                decoded == null ? null : decoded.cut(preview));
    }

    public static Payload payload(byte[] data, int preview) {
        boolean truncated = data.length > preview;
        byte[] shown = truncated ? Arrays.copyOf(data, preview) : data;
        String text = text(truncated ? wholeCharacters(shown) : shown);
        return text == null
                ? new Payload("base64", Base64.getEncoder().encodeToString(shown), truncated)
                : new Payload("utf8", text, truncated);
    }

    /** Null when the bytes are not UTF-8 or hold control characters other than white space. */
    private static String text(byte[] bytes) {
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            boolean plain = text.chars().allMatch(c -> (c >= 0x20 && c != 0x7f) || c == '\t' || c == '\n' || c == '\r');
            return plain ? text : null;
        } catch (CharacterCodingException notUtf8) {
            return null;
        }
    }

    /** Drops a character that the cut has torn apart. */
    private static byte[] wholeCharacters(byte[] cut) {
        int start = cut.length - 1;
        while (start >= 0 && cut.length - start < 4 && (cut[start] & 0xc0) == 0x80) {
            start--;
        }
        if (start < 0) {
            return cut;
        }
        int lead = cut[start] & 0xff;
        int length = lead < 0x80 ? 1 : lead >= 0xf0 ? 4 : lead >= 0xe0 ? 3 : lead >= 0xc0 ? 2 : 1;
        return start + length > cut.length ? Arrays.copyOf(cut, start) : cut;
    }

    /** The header block after its version line. */
    public static Map<String, List<String>> headers(byte[] block) {
        Map<String, List<String>> out = new LinkedHashMap<>();
        String[] lines = new String(block, StandardCharsets.UTF_8).split("\r\n");
        for (int i = 1; i < lines.length; i++) {
            int colon = lines[i].indexOf(':');
            if (colon > 0) {
                out.computeIfAbsent(lines[i].substring(0, colon), name -> new ArrayList<>())
                        .add(lines[i].substring(colon + 1).strip());
            }
        }
        return out;
    }
}
