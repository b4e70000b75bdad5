package io.penstock.schema;

import static io.penstock.schema.Samples.bound;
import static io.penstock.schema.Samples.check;
import static io.penstock.schema.Samples.resource;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.schema.Binding.Framing;
import io.penstock.schema.check.CompiledBundle;
import io.penstock.schema.check.CompiledSchema;
import io.penstock.schema.check.Decoded;
import io.penstock.schema.registry.SchemaParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What real generators and serializers write, with messages at the payload limit. */
class GeneratedSchemasTest {
    private static final int PAYLOAD_BYTES = Integer.getInteger("penstock.schema.mib", 1) << 20;

    /** The allowed steps grow with the size, so a short list shows a schema's cost for each byte. */
    private static final int LIST_BYTES = Integer.getInteger("penstock.schema.mib") == null ? 64 << 10 : PAYLOAD_BYTES;

    private static final int PREFIX_BYTES = 5;

    /** A serializer's schema and payload, with the id that {@link Samples#bound} uses. */
    private static final class Serialized {
        private final Map<Integer, Definition> known = new HashMap<>();
        private final Definition definition;
        private final byte[] payload;

        Serialized(String name) throws IOException {
            JsonNode sample = read("confluent").get(name);
            SchemaType type = SchemaType.valueOf(sample.get("type").asText());
            List<Reference> references = new ArrayList<>();
            sample.get("references").forEachEntry((path, text) -> {
                known.put(known.size() + 1, parse(type, text.asText()));
                references.add(new Reference(path, known.size()));
            });
            definition = SchemaParser.parse(type, sample.get("schema").asText(), references, known)
                    .definition();
            payload = Base64.getDecoder().decode(sample.get("payload").asText());
            ByteBuffer.wrap(payload).putInt(1, 100);
        }

        String verdict(byte[] message) {
            return check(bound(definition, known, Framing.CONFLUENT, null), message);
        }
    }

    private static JsonNode read(String name) throws IOException {
        return new ObjectMapper().readTree(resource("generated/" + name + ".json"));
    }

    private static Definition parse(SchemaType type, String text) {
        return SchemaParser.parse(type, text, List.of(), Map.of()).definition();
    }

    /** Returns a list of exactly this many bytes. */
    private static byte[] list(JsonNode item, JsonNode last, int bytes) {
        int room = bytes - utf8("[" + last + "]").length;
        int each = utf8(item + ",").length;
        return utf8("[" + (item + ",").repeat(room / each) + " ".repeat(room % each) + last + "]");
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            zod-events | ].at: does not match the regex pattern
            zod-formats | ].took: does not match the regex pattern
            zod-union | ].n: number found, integer expected
            zod-numbers | number found, string expected
            pydantic-orders | ].rate: string found, number expected; does not match
            typebox-enum | must be "AA"
            typebox-tree | ].children[0].tags.a: string found
            typebox-module | ].sku: does not match
            typebox-closed | 'c' is not evaluated
            """)
    void checksEveryItemOfALongList(String name, String violation) throws IOException {
        JsonNode sample = read(name);
        CompiledBundle schema =
                bound(parse(SchemaType.JSON, sample.get("schema").toString()));
        JsonNode valid = sample.get("valid");
        assertThat(check(schema, list(valid, valid, LIST_BYTES))).isEqualTo("valid");
        assertThat(check(schema, list(valid, sample.get("invalid"), LIST_BYTES / 16)))
                .startsWith("schema violation")
                .contains(violation);
    }

    @Test
    void findsAViolationAtTheEndOfThePayload() throws IOException {
        JsonNode sample = read("zod-events");
        byte[] payload = list(sample.get("valid"), sample.get("invalid"), PAYLOAD_BYTES);
        int last =
                (PAYLOAD_BYTES - ("[" + sample.get("invalid") + "]").length()) / (sample.get("valid") + ",").length();
        assertThat(check(bound(parse(SchemaType.JSON, sample.get("schema").toString())), payload))
                .startsWith("schema violation: s v1 at $[" + last + "].at: ");
    }

    @Test
    void matchesOneStringOfThePayloadsSize() throws IOException {
        CompiledBundle base64 = bound(parse(
                SchemaType.JSON,
                read("zod-formats").at("/schema/items/properties/blob").toString()));
        String text = "QUJD".repeat(PAYLOAD_BYTES / 4 - 1);
        assertThat(check(base64, "'" + text + "'")).isEqualTo("valid");
        assertThat(check(base64, "'" + text + "Q'")).contains("does not match");
    }

    @Test
    void checksPydanticsTuple() throws IOException {
        JsonNode sample = read("pydantic-orders");
        ObjectNode order = sample.get("valid").deepCopy();
        order.withArrayProperty("place").set(0, "north");
        assertThat(check(bound(parse(SchemaType.JSON, sample.get("schema").toString())), utf8("[" + order + "]")))
                .contains("at $[0].place[0]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"debezium", "string", "json", "buf-batch", "buf-reading", "variant"})
    void takesWhatConfluentsSerializersWrite(String name) throws IOException {
        Serialized sample = new Serialized(name);
        assertThat(sample.verdict(sample.payload)).isEqualTo("valid");
        assertThat(sample.verdict(Arrays.copyOf(sample.payload, sample.payload.length - 1)))
                .startsWith("schema violation");
    }

    @Test
    void avroBytesHaveNoLengthOnlyUnderConfluentFraming() throws IOException {
        Serialized sample = new Serialized("bytes");
        assertThat(sample.verdict(sample.payload)).isEqualTo("valid");
        assertThat(CompiledSchema.compile(sample.definition, Map.of()).decode(Framing.CONFLUENT, null, sample.payload))
                .isEqualTo(new Decoded.Json("\"/3Jhdw==\"", null));
        assertThat(check(bound(sample.definition), "raw")).contains("ends too early");
    }

    @Test
    void takesAChangeEventAtThePayloadLimit() throws IOException {
        Serialized sample = new Serialized("debezium");
        // The library's parser refuses the hyphen in the namespace.
        Schema schema = new Schema.Parser().parse(sample.definition.content().replace("shop-eu", "shop"));
        var decoder = DecoderFactory.get()
                .binaryDecoder(sample.payload, PREFIX_BYTES, sample.payload.length - PREFIX_BYTES, null);
        GenericRecord event = new GenericDatumReader<GenericRecord>(schema).read(null, decoder);
        ((GenericRecord) event.get("after")).put("samples", Collections.nCopies(PAYLOAD_BYTES / 2 - 50, 1));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(sample.payload, 0, PREFIX_BYTES);
        Encoder encoder = EncoderFactory.get().binaryEncoder(out, null);
        new GenericDatumWriter<GenericRecord>(schema).write(event, encoder);
        encoder.flush();
        assertThat(sample.verdict(out.toByteArray())).isEqualTo("valid");
    }

    @Test
    void takesAProtobufBatchAtThePayloadLimit() throws IOException {
        Serialized sample = new Serialized("buf-batch");
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(sample.payload);
        while (out.size() + sample.payload.length < PAYLOAD_BYTES) {
            out.write(sample.payload, PREFIX_BYTES + 1, sample.payload.length - PREFIX_BYTES - 1);
        }
        assertThat(sample.verdict(out.toByteArray())).isEqualTo("valid");
        out.write(new byte[] {0x10, 1});
        assertThat(sample.verdict(out.toByteArray())).endsWith("Batch has no field number 2");
    }

    @Test
    void bufsTextItsDescriptorAndTheSerializersCopyAreOneSchema() throws IOException {
        Serialized sample = new Serialized("buf-batch");
        assertThat(parse(SchemaType.PROTOBUF, resource("generated/buf-rules.proto")))
                .isEqualTo(sample.known.get(1));
        for (String file : List.of("buf-batch.proto", "buf-batch.b64")) {
            assertThat(SchemaParser.parse(
                                    SchemaType.PROTOBUF,
                                    resource("generated/" + file),
                                    sample.definition.references(),
                                    sample.known)
                            .definition())
                    .isEqualTo(sample.definition);
        }
    }
}
