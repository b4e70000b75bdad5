package io.penstock.benchmarks.schemas;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.schema.Binding;
import io.penstock.schema.Bundle;
import io.penstock.schema.Definition;
import io.penstock.schema.SchemaType;
import io.penstock.schema.Version;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A schema and a message to check against it. */
final class Sample {
    /** The ordinary records have this many strings and as many integers, and about 1 KiB. */
    private static final int PAIRS = 10;

    private static final int NUMBER = 123_456;

    private final String name;
    private final Definition schema;
    private final byte[] payload;

    private Sample(String name, SchemaType type, String schema, byte[] payload) {
        this.name = name;
        this.schema = new Definition(type, schema.replace('\'', '"'), List.of());
        this.payload = payload;
    }

    static List<Sample> ordinary() {
        return List.of(avro(), protobuf(), json());
    }

    /** Messages that use up a bound of the check. */
    static List<Sample> costly() {
        String array = "{'type':'array','items':{'$ref':'#'}}";
        String any = "{'items':{'$ref':'#'}}";
        String nested = "[".repeat(23) + "1" + "]".repeat(23);
        return List.of(
                json("any-of", "{'anyOf':[" + array + "," + array + "]}", nested),
                json("all-of", "{'allOf':[" + any + "," + any + "]}", nested),
                json(
                        "pattern",
                        "{'items':{'pattern':'^(a*a*){20}$'}}",
                        "[" + join(2_000, "'" + "a".repeat(100) + "'") + "]"),
                json("tokens", "{'items':{'type':'number'}}", "[" + join(99_000, "%d.5") + "]"),
                json("colliding-keys", "{}", collidingKeys()),
                new Sample(
                        "avro-items",
                        SchemaType.AVRO,
                        "{'type':'array','items':'null'}",
                        new ByteWriter(8).varint(1 << 30).u8(0).toBytes()));
    }

    /** Returns an object of nearly 1 MiB whose keys have one hash code, as "Aa" and "BB" do. */
    private static String collidingKeys() {
        return IntStream.range(0, 27_000)
                .mapToObj(i ->
                        Integer.toBinaryString((1 << 15) + i).replace("0", "Aa").replace("1", "BB"))
                .collect(Collectors.joining("':0,'", "{'", "':0}"));
    }

    /** A schema that is costly to compile. */
    static Sample large() {
        return json("compile", "{'properties':{" + join(2_000, "'p%d':{'type':'string'}") + "}}", "{}");
    }

    /** Accepts any message of this length. */
    static Sample ofLength(int bytes) {
        return new Sample(
                "fixed", SchemaType.AVRO, "{'type':'fixed','name':'F','size':" + bytes + "}", new byte[bytes]);
    }

    private static Sample avro() {
        byte[] text = "x".repeat(97).getBytes(StandardCharsets.UTF_8);
        ByteWriter out = new ByteWriter(1024);
        for (int i = 0; i < PAIRS; i++) {
            // Zigzag encoding doubles a positive number.
            out.varint(2L * text.length).raw(text, 0, text.length).varint(2L * NUMBER);
        }
        String fields = join(PAIRS, "{'name':'text%d','type':'string'},{'name':'count%<d','type':'long'}");
        return new Sample(
                "avro", SchemaType.AVRO, "{'type':'record','name':'R','fields':[" + fields + "]}", out.toBytes());
    }

    private static Sample protobuf() {
        FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder().setSyntax("proto3");
        DescriptorProto.Builder message = file.addMessageTypeBuilder().setName("R");
        ByteWriter out = new ByteWriter(1024);
        for (int field = 1; field < 2 * PAIRS; field += 2) {
            message.addFieldBuilder()
                    .setName("text" + field)
                    .setNumber(field)
                    .setType(FieldDescriptorProto.Type.TYPE_STRING);
            message.addFieldBuilder()
                    .setName("count" + field)
                    .setNumber(field + 1)
                    .setType(FieldDescriptorProto.Type.TYPE_INT64);
            out.varint(field * 8L + 2)
                    .text("x".repeat(96))
                    .varint((field + 1) * 8L)
                    .varint(NUMBER);
        }
        return new Sample(
                "protobuf",
                SchemaType.PROTOBUF,
                Base64.getEncoder().encodeToString(file.build().toByteArray()),
                out.toBytes());
    }

    private static Sample json() {
        String schema = "{'type':'object','additionalProperties':false,'required':[%s],'properties':{%s}}"
                .formatted(
                        join(PAIRS, "'text%d','count%<d'"),
                        join(PAIRS, "'text%d':{'type':'string'},'count%<d':{'type':'integer','minimum':0}"));
        return json("json", schema, "{" + join(PAIRS, "'text%d':'" + "x".repeat(75) + "','count%<d':" + NUMBER) + "}");
    }

    private static Sample json(String name, String schema, String payload) {
        return new Sample(
                name, SchemaType.JSON, schema, payload.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    private static String join(int count, String format) {
        return IntStream.range(0, count).mapToObj(format::formatted).collect(Collectors.joining(","));
    }

    /** The body of a {@code STREAM.SCHEMAS.SET} that enforces the schema on all subjects. */
    String binding() {
        Bundle bundle = new Bundle(
                List.of(new Binding(">", name, Binding.LATEST, null, Binding.Framing.PLAIN, Binding.Mode.REJECT)),
                List.of(new Version(name, 1, 1)),
                Map.of(1, schema));
        return "{\"generation\":1,\"bundle\":" + new String(bundle.encode(), StandardCharsets.UTF_8) + "}";
    }

    String name() {
        return name;
    }

    byte[] payload() {
        return payload;
    }
}
