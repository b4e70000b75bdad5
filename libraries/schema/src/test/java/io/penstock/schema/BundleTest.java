package io.penstock.schema;

import static io.penstock.schema.Samples.describe;
import static io.penstock.schema.Samples.parse;
import static io.penstock.schema.Samples.quoted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.schema.Binding.Framing;
import io.penstock.schema.check.CompiledBundle;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BundleTest {
    /** Streams store this form, so every later release must read it. */
    private static final String STORED = quoted("""
            {'bindings':[{'filter':'a.*','schema':'s','version':0,'message_type':null,'framing':'plain','mode':'warn'}],\
            'versions':[{'name':'other','version':1,'id':9},{'name':'s','version':1,'id':7},{'name':'s','version':2,'id':8}],\
            'schemas':{'7':{'type':'JSON','content':'true','references':[]},'8':{'type':'JSON','content':'false','references':[]},\
            '9':{'type':'JSON','content':'{}','references':[{'name':'r','id':7}]}}}""");

    private static Bundle decode(String json) {
        return Bundle.decode(json.getBytes(StandardCharsets.UTF_8));
    }

    private static String publish(String json, String header, String payload) {
        Bundle bundle = decode(json);
        return describe(CompiledBundle.compile(bundle)
                .check(
                        bundle.bindingFor("a.b"),
                        header,
                        payload.getBytes(StandardCharsets.UTF_8),
                        0,
                        payload.length()));
    }

    private static Bundle withFilters(Stream<String> filters) {
        Bundle base = decode(STORED);
        return new Bundle(
                filters.map(filter -> new Binding(filter, "s", 1, null, Framing.PLAIN, Binding.Mode.OFF))
                        .toList(),
                base.versions(),
                base.schemas());
    }

    @Test
    void keepsItsStoredForm() {
        assertThat(decode(STORED).encode()).asString(StandardCharsets.UTF_8).isEqualTo(STORED);
    }

    @Test
    void choosesAmongTheVersionsOfTheBoundName() {
        assertThat(publish(STORED, null, "1")).startsWith("schema violation: s v2");
        assertThat(publish(STORED.replace(":0,", ":1,"), null, "1")).isEqualTo("valid");
        assertThat(publish(STORED, " 7 ", "1")).isEqualTo("valid");
        assertThat(publish(STORED, "9", "1")).startsWith("unknown schema id");
        assertThat(publish(STORED, "seven", "1")).startsWith("unknown schema id");
        String framed = STORED.replace("plain", "confluent");
        assertThat(publish(framed, "8", "\0\0\0\0\7{}")).isEqualTo("valid");
        assertThat(publish(framed, null, "\0\0\0\0\t{}")).endsWith("no version has the id 9");
        assertThat(publish(framed, "7", "{}")).contains("Confluent framing needs");
    }

    @Test
    void explainsAFramedPayloadUnderAPlainBinding() {
        assertThat(publish(STORED, null, "\0\0\0\0\7{}")).contains("Confluent framing");
        assertThat(publish(STORED, null, "\0\0\0\0\1{}")).doesNotContain("Confluent framing");
    }

    @Test
    void refusesMalformedBundles() {
        for (String json : List.of(
                "",
                "null",
                "{}",
                STORED.replace("warn", "loud"),
                STORED.replace(":0,", ":3,"),
                STORED.replace(":8}", ":5}"),
                STORED + " ".repeat(Bundle.MAX_BYTES))) {
            assertThatThrownBy(() -> decode(json)).isInstanceOf(SchemaException.class);
        }
        assertThatThrownBy(() -> withFilters(Stream.of("a.*", "*.b"))).hasMessageContaining("overlap");
        assertThatThrownBy(() -> withFilters(Stream.of("a..b"))).hasMessageContaining("not a valid subject filter");
        assertThat(withFilters(IntStream.range(0, 64).mapToObj(Integer::toString))
                        .bindingFor("64"))
                .isNull();
        assertThatThrownBy(() -> withFilters(IntStream.range(0, 65).mapToObj(Integer::toString)))
                .hasMessageContaining("64 bindings");
    }

    @Test
    void boundsReferences() {
        Map<Integer, Definition> chain = new HashMap<>(Map.of(0, parse(SchemaType.JSON, "{}")));
        for (int i = 1; i <= Definition.MAX_REFERENCES; i++) {
            chain.put(i, parse(SchemaType.JSON, "{'$ref':'r" + i + "'}", chain, new Reference("r" + i, i - 1)));
        }
        assertThatThrownBy(() -> parse(SchemaType.JSON, "{}", chain, new Reference("r", 32)))
                .hasMessageContaining("32 references");
        assertThatThrownBy(() -> chain.get(1).imports(Map.of(0, chain.get(1)))).hasMessageContaining("circular");
    }

    @Test
    void countsASharedReferenceForEachVersionThatUsesIt() {
        String largest = "{'title':'" + "a".repeat(Definition.MAX_BYTES - 24) + "'}";
        Map<Integer, Definition> schemas = new HashMap<>(Map.of(0, parse(SchemaType.JSON, largest)));
        Definition user = parse(SchemaType.JSON, "{'$ref':'r'}", schemas, new Reference("r", 0));
        assertThatThrownBy(() -> parse(SchemaType.JSON, "{'$ref':'rr'}", schemas, new Reference("rr", 0)))
                .hasMessageContaining("256 KiB");
        List<Version> versions =
                IntStream.range(1, 300).mapToObj(id -> new Version("s", id, id)).toList();
        versions.forEach(version -> schemas.put(version.id(), user));
        assertThatThrownBy(() -> CompiledBundle.compile(new Bundle(List.of(), versions, schemas)))
                .hasMessageContaining("64 MiB");
    }
}
