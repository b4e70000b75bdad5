package io.penstock.protocol.jetstream;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.type.LogicalType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;

/** Reads and writes the JSON of the JetStream API. Thread-safe. */
public final class JetStreamJson {
    /** Bounds a request, which a loop parses in one turn. */
    public static final int MAX_REQUEST_BYTES = 1 << 20;

    private static final ObjectMapper MAPPER = mapper();
    private static final ObjectReader STRICT = MAPPER.reader().with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    private static final ObjectReader LENIENT =
            MAPPER.reader().without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private JetStreamJson() {}

    private static ObjectMapper mapper() {
        SimpleModule times = new SimpleModule();
        times.addSerializer(Instant.class, new InstantWriter());
        times.addDeserializer(Instant.class, new InstantReader());
        // Field names include the keys of tenants' metadata, which must not fill the JVM's table of strings.
        JsonFactory factory = JsonFactory.builder()
                .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                .build();
        ObjectMapper mapper = JsonMapper.builder(factory)
                .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
                .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
                .addModule(times)
                .build();
        mapper.getFactory().setCharacterEscapes(new GoEscapes());
        for (CoercionInputShape shape :
                List.of(CoercionInputShape.Integer, CoercionInputShape.Float, CoercionInputShape.Boolean)) {
            mapper.coercionConfigFor(LogicalType.Textual).setCoercion(shape, CoercionAction.Fail);
        }
        return mapper;
    }

    /**
     * Reads a request body. A record is read as nats-server reads it, by {@code RequestReader}.
     *
     * @param strict whether a field nobody knows is an error
     */
    public static <T> T read(byte[] json, Class<T> type, boolean strict) throws InvalidJsonException {
        return read(bounded(json, type, MAX_REQUEST_BYTES), type, strict, false);
    }

    /** The same with another bound, for a body that repeats a stored configuration. */
    public static <T> T read(byte[] json, Class<T> type, boolean strict, long maxBytes) throws InvalidJsonException {
        return read(bounded(json, type, maxBytes), type, strict, false);
    }

    private static byte[] bounded(byte[] json, Class<?> type, long most) throws InvalidJsonException {
        if (json.length > most && type.isRecord()) {
            throw new InvalidJsonException("request is too large, maximum allowed is " + most + " bytes");
        }
        return json;
    }

    /** Reads exactly one JSON value and ignores unknown fields, as for pulls, direct gets and acknowledgements. */
    public static <T> T readOne(byte[] json, Class<T> type) throws InvalidJsonException {
        return read(bounded(json, type, MAX_REQUEST_BYTES), type, false, true);
    }

    private static <T> T read(byte[] json, Class<T> type, boolean strict, boolean single) throws InvalidJsonException {
        // From bytes the parser would also take UTF-16 and a byte order mark.
        String text = new String(json, StandardCharsets.UTF_8);
        try (JsonParser in = MAPPER.createParser(text)) {
            T value = type.isRecord()
                    ? LENIENT.treeToValue(new RequestReader(in, type, strict).read(single), type)
                    : (strict ? STRICT : LENIENT).forType(type).readValue(in);
            if (value == null) {
                throw new InvalidJsonException("unexpected EOF");
            }
            return value;
        } catch (IOException e) {
            throw new InvalidJsonException(describe(e, text));
        }
    }

    /** Reads what we wrote ourselves. */
    public static <T> T readOwn(byte[] json, Class<T> type) {
        try {
            return LENIENT.forType(type).readValue(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static byte[] write(Object value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Builds the type's serializer now, and not when it is first written. */
    public static void prepareWriter(Class<?> type) {
        var _ = MAPPER.writerFor(type);
    }

    /** The object as a tree, to be put together with other fields. */
    public static ObjectNode tree(Object value) {
        return MAPPER.valueToTree(value);
    }

    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    private static String describe(IOException e, String json) {
        if (e instanceof UnrecognizedPropertyException unknown) {
            return "json: unknown field \"" + unknown.getPropertyName() + "\"";
        }
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnknownWordException) {
                return cause.getMessage();
            }
        }
        if (e instanceof JsonEOFException || json.isBlank()) {
            return "unexpected EOF";
        }
        if (e instanceof JsonParseException parse) {
            int at = Math.clamp(parse.getLocation().getCharOffset(), 0, json.length() - 1);
            int shown = json.charAt(0) == '{' ? at : 0;
            char found = json.charAt(shown);
            String quoted = found < ' ' ? "\\x" + HexFormat.of().toHexDigits((byte) found) : String.valueOf(found);
            return "invalid character '" + quoted + "' looking for beginning of value at offset " + (shown + 1);
        }
        return e instanceof JsonProcessingException p ? p.getOriginalMessage() : String.valueOf(e.getMessage());
    }

    private static final class InstantWriter extends JsonSerializer<Instant> {
        @Override
        public void serialize(Instant value, JsonGenerator out, SerializerProvider provider) throws IOException {
            out.writeString(GoTime.format(value));
        }
    }

    private static final class InstantReader extends JsonDeserializer<Instant> {
        @Override
        public Instant deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return GoTime.parse(in.getText());
        }
    }
}
