package io.penstock.schema.check;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.penstock.schema.Binding.Framing;
import io.penstock.schema.Definition;
import io.penstock.schema.SchemaType;
import io.penstock.schema.avro.AvroParser;
import io.penstock.schema.avro.AvroType;
import io.penstock.schema.format.Budget;
import io.penstock.schema.format.Input;
import io.penstock.schema.format.JsonSource;
import io.penstock.schema.format.Mismatch;
import io.penstock.schema.format.PayloadType;
import io.penstock.schema.json.JsonCompiler;
import io.penstock.schema.json.JsonType;
import io.penstock.schema.protobuf.ProtoFile;
import io.penstock.schema.protobuf.ProtoLinker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.Map;

/** One schema, ready to check and decode payloads. A format's library is loaded at its first use. Thread-safe. */
public final class CompiledSchema {
    public static final int MAX_DECODED_CHARS = 4 << 20;
    private static final int BASE_STEPS = 32;
    private static final JsonFactory JSON = new JsonFactory();

    /** Chooses what the rest of a payload must be. */
    private interface Selector {
        PayloadType select(Framing framing, String messageType, Input payload);
    }

    private final SchemaType type;
    private final Selector selector;
    private final long memoryBytes;

    private CompiledSchema(Definition definition, Map<String, Definition> imports) {
        Budget budget = new Budget(Budget.MAX_COMPILE_STEPS);
        budget.spend(BASE_STEPS);
        budget.spendBytes(definition.bytesWith(imports));
        String content = definition.content();
        type = definition.type();
        selector = switch (type) {
            case AVRO -> avro(AvroParser.parse(JsonSource.read(content, budget), imports, budget));
            case JSON -> json(JsonCompiler.compile(JsonSource.read(content, budget), imports, budget));
            case PROTOBUF -> protobuf(new ProtoLinker(imports, budget), content, budget);
        };
        memoryBytes = budget.used() * Budget.STEP_BYTES;
    }

    /** {@code known} holds the direct and indirect references by id. */
    public static CompiledSchema compile(Definition definition, Map<Integer, Definition> known) {
        return Budget.bounded("compile", () -> new CompiledSchema(definition, definition.imports(known)));
    }

    private static Selector avro(AvroParser.Result parsed) {
        AvroType plain = new AvroType(parsed.schema());
        PayloadType framed = plain.underConfluentFraming();
        return (framing, _, _) -> framing == Framing.CONFLUENT ? framed : plain;
    }

    private static Selector json(JsonType type) {
        return (_, _, _) -> type;
    }

    private static Selector protobuf(ProtoLinker linker, String content, Budget budget) {
        return among(new ProtoFile(linker.link(content), budget));
    }

    private static Selector among(ProtoFile file) {
        return (framing, messageType, payload) -> {
            if (framing == Framing.PLAIN) {
                return file.named(messageType);
            }
            PayloadType indexed = file.indexed(payload);
            if (messageType != null && indexed != file.named(messageType)) {
                throw new Mismatch("message " + indexed.messageType() + " found, " + messageType + " expected");
            }
            return indexed;
        };
    }

    public SchemaType type() {
        return type;
    }

    /** Returns an estimate of the heap that this schema keeps. */
    public long memoryBytes() {
        return memoryBytes;
    }

    /** Consumes the payload's framing. */
    PayloadType open(Framing framing, String messageType, Input payload) {
        if (framing == Framing.CONFLUENT) {
            payload.skip(SchemaIds.PREFIX_BYTES);
        }
        return selector.select(framing, messageType, payload);
    }

    public Decoded decode(Framing framing, String messageType, byte[] payload) {
        Input input = new Input(payload, 0, payload.length);
        BoundedText text = new BoundedText();
        try {
            PayloadType chosen = open(framing, messageType, input);
            JsonGenerator out = JSON.createGenerator(text);
            chosen.writeJson(input, new Budget(Budget.MESSAGE_STEPS), out);
            out.close();
            return new Decoded.Json(text.written.toString(), chosen.messageType());
        } catch (Mismatch e) {
            return new Decoded.Failed("at " + e.path() + ": " + e.getMessage());
        } catch (Budget.Exhausted e) {
            return new Decoded.Failed("too large to decode: " + e.getMessage());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Field names can make the JSON of a few bytes very long. */
    private static final class BoundedText extends Writer {
        private final StringBuilder written = new StringBuilder();

        @Override
        public void write(char[] chars, int offset, int length) {
            if (length > MAX_DECODED_CHARS - written.length()) {
                throw new Budget.Exhausted("more than " + MAX_DECODED_CHARS + " characters of JSON");
            }
            written.append(chars, offset, length);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
