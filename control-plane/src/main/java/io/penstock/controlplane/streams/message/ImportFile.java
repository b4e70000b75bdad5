package io.penstock.controlplane.streams.message;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.streams.message.SubjectMessagesResource.MessageSend;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Reads the messages of an export in NDJSON. They may also be indented, or stand in an array. */
final class ImportFile {
    static final int MAX_MESSAGES = MessageExports.MAX_ROWS;

    /** Holds any part of an export, with a last message of 8 MiB in base64. */
    static final int MAX_BYTES = 16 << 20;

    /** Bounds the memory for a file of many small values. */
    private static final int MAX_TOKENS = 1_000_000;

    private static final Set<String> FIELDS = Set.of("seq", "time", "subject", "headers", "size", "payload", "decoded");

    private static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxDocumentLength(MAX_BYTES)
                    .maxTokenCount(MAX_TOKENS)
                    .maxNestingDepth(32)
                    .build())
            .build());

    private ImportFile() {}

    /** A message and the line on which it begins. */
    record Entry<T>(int line, T message) {}

    /** Reads all of it. A refusal, also one by {@code check}, names the line. */
    static <T> List<Entry<T>> read(InputStream in, Function<MessageSend, T> check) {
        List<Entry<T>> entries = new ArrayList<>();
        try (JsonParser parser = JSON.createParser(in)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.START_ARRAY || token == JsonToken.END_ARRAY) {
                    continue;
                }
                if (entries.size() == MAX_MESSAGES) {
                    throw tooLarge();
                }
                int line = parser.currentTokenLocation().getLineNr();
                entries.add(entry(line, parser.readValueAsTree(), check));
            }
        } catch (StreamConstraintsException bound) {
            throw tooLarge();
        } catch (JsonEOFException cut) {
            throw refusal(cut.getLocation().getLineNr(), "the file ends in the middle of a message");
        } catch (JsonProcessingException syntax) {
            throw refusal(syntax.getLocation().getLineNr(), "it is not JSON in UTF-8. Import an export in NDJSON");
        } catch (CharConversionException encoding) {
            throw ProblemException.of(ErrorCode.INVALID_REQUEST, "The body is not text in UTF-8.");
        } catch (IOException cut) {
            throw ProblemException.of(ErrorCode.INVALID_REQUEST, "The body did not arrive whole.");
        }
        if (entries.isEmpty()) {
            throw ProblemException.of(ErrorCode.INVALID_REQUEST, "The body has no message.");
        }
        return entries;
    }

    private static <T> Entry<T> entry(int line, JsonNode message, Function<MessageSend, T> check) {
        try {
            return new Entry<>(line, check.apply(form(message)));
        } catch (ProblemException refused) {
            throw refusal(line, refused.getMessage().replaceFirst("\\.$", ""));
        }
    }

    private static MessageSend form(JsonNode message) {
        if (!message.path("subject").isTextual()) {
            throw ProblemException.invalid("subject", "each message is an object with a subject");
        }
        message.fieldNames().forEachRemaining(name -> {
            if (!FIELDS.contains(name)) {
                throw ProblemException.invalid(name, "an exported message has no such field");
            }
        });
        JsonNode payload = message.path("payload");
        String encoding = payload.path("encoding").asText();
        if (!payload.path("data").isTextual() || !List.of("utf8", "base64").contains(encoding)) {
            throw ProblemException.invalid("payload", "an object with a text as `data`, and `encoding` utf8 or base64");
        }
        if (payload.path("truncated").asBoolean()) {
            throw ProblemException.invalid("payload", "it is cut, as in a list or a tail; an export has it whole");
        }
        return new MessageSend(
                message.get("subject").asText(),
                headers(message.path("headers")),
                payload.get("data").asText(),
                encoding);
    }

    private static Map<String, List<String>> headers(JsonNode given) {
        boolean lists = given.valueStream()
                .allMatch(values -> values.isArray() && values.valueStream().allMatch(JsonNode::isTextual));
        if (!lists || !(given.isObject() || given.isMissingNode() || given.isNull())) {
            throw ProblemException.invalid("headers", "an object with a list of texts for each name");
        }
        Map<String, List<String>> headers = new LinkedHashMap<>();
        given.forEachEntry((name, values) ->
                headers.put(name, values.valueStream().map(JsonNode::asText).toList()));
        return headers;
    }

    private static ProblemException refusal(int line, String reason) {
        return ProblemException.of(ErrorCode.VALIDATION_FAILED, "Line " + line + ": " + reason + ".")
                .param("line", line);
    }

    private static ProblemException tooLarge() {
        return ProblemException.of(
                        ErrorCode.PAYLOAD_TOO_LARGE,
                        "One call imports at most 10,000 messages, 16 MiB and a million JSON tokens. Split the file by lines.")
                .param("max_bytes", MAX_BYTES);
    }
}
