package io.penstock.schema;

import static io.penstock.schema.Samples.bound;
import static io.penstock.schema.Samples.check;
import static io.penstock.schema.Samples.parse;
import static io.penstock.schema.Samples.problems;
import static io.penstock.schema.Samples.quoted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.schema.check.CompiledSchema;
import io.penstock.schema.check.Decoded;
import io.penstock.schema.registry.SchemaParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.RandomData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AvroTest {
    private static Definition avro(String text) {
        return parse(SchemaType.AVRO, text);
    }

    private static String record(String name, String fields) {
        return "{'type':'record','name':'" + name + "','fields':[" + fields + "]}";
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'int' | 68656c6c6f | 4 bytes follow
            'int' | ffffffff7f | $.f: an int has more than 32 bits
            'boolean' | 02 | 0 or 1
            'string' | 02ff | not UTF-8
            'bytes' | feffffff0f | ends too early
            'bytes' | 01 | negative
            {'type':'array','items':['null','int']} | 04000400 | $.f[1]: the union has no such branch
            {'type':'array','items':'int'} | 0104000000 | size does not match
            {'type':'array','items':'null'} | feffffff0f00 | too costly
            'R' | 00 | 64 levels
            """)
    void refusesMalformedData(String type, String hex, String expected) {
        assertThat(check(
                        bound(avro(record("R", "{'name':'f','type':" + type + "}"))),
                        HexFormat.of().parseHex(hex)))
                .contains(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'name':'b','type':'strng'} | unknown Avro type 'strng'
            {'name':'a','type':'int'} | defined twice
            {'name':'b-c','type':'int'} | not a name
            {'name':'b'} | "type" is missing
            {'name':'b','type':'int','default':'1'} | default of field 'b'
            {'name':'b','type':['int','int']} | Duplicate in union
            {'name':'b','type':[null,'int']} | in quotes
            {'name':'b','type':{'type':'enum','name':'E','symbols':['A','A']}} | Duplicate enum symbol
            {'name':'b','type':'int','order':'up'} | "order" must be
            {'name':'b','type':{'type':'fixed','name':'R','size':1}} | type 'R' is defined twice
            {'name':'b','type':{'type':'fixed','name':'F','size':-1}} | number of bytes
            {'name':'b','type':{'type':'fixed','name':'F','size':1.5}} | number of bytes
            {'name':'b','type':{'type':'fixed','name':'F','size':4294967297}} | number of bytes
            {'name':7,'type':'int'} | "name" must be given as a string
            {'name':'b','type':'int','aliases':'c'} | "aliases" must be given as a list
            {'name':'b','type':'int','aliases':['c',1]} | list of strings
            """)
    void reportsAMistakeWithItsLine(String field, String expected) {
        assertThatThrownBy(() -> avro(record("R", "\r\n{'name':'a','type':'null','default':null},\r\n" + field)))
                .isInstanceOf(SchemaException.class)
                .hasMessageStartingWith("line 3: ")
                .hasMessageContaining(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'null' | null | 0
            'boolean' | false | 'false'
            'int' | 2147483647 | 2147483648
            'long' | 2147483648 | 9223372036854775808
            'long' | 1 | 1.5
            'float' | 1.5 | '1.5'
            'double' | '-Infinity' | 'inf'
            'bytes' | '' | []
            {'type':'enum','name':'E','symbols':['A']} | 'A' | 'B'
            {'type':'array','items':'int'} | [1,2] | [1,'2']
            {'type':'array','items':'int'} | [] | {}
            {'type':'map','values':'int'} | {'a':1} | {'a':1,'b':null}
            {'type':'map','values':'int'} | {} | []
            {'type':'record','name':'I','fields':[{'name':'a','type':'int'},{'name':'b','type':'int','default':0}]} | {'a':1} | {'b':1}
            {'type':'record','name':'I','fields':[{'name':'a','type':'int','default':0}]} | {} | {'a':'1'}
            {'type':'record','name':'I','fields':[]} | {} | []
            """)
    void aDefaultMustFitItsType(String type, String fitting, String other) {
        String schema = record("R", "{'name':'f','type':" + type + ",'default':%s}");
        assertThat(problems(avro(schema.formatted(fitting)), avro(record("R", ""))))
                .isEqualTo("none");
        assertThatThrownBy(() -> avro(schema.formatted(other))).hasMessageContaining("default of field 'f'");
    }

    @Test
    void aFullNameHasAtMost512Characters() {
        String schema = "{'type':'fixed','size':0,'namespace':'n','name':'%s'}";
        assertThat(avro(schema.formatted("a".repeat(510))).content()).contains("n.aaa");
        assertThatThrownBy(() -> avro(schema.formatted("a".repeat(511)))).hasMessageContaining("512 characters");
    }

    @Test
    void aTypeWithoutANamespaceStaysOutsideThatOfItsRecord() {
        Definition schema =
                avro(record("n.R", "{'name':'f','type':{'type':'fixed','name':'F','namespace':'','size':1}}"));
        assertThat(new Schema.Parser()
                        .parse(schema.content())
                        .getField("f")
                        .schema()
                        .getFullName())
                .isEqualTo("F");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'type':'fixed','name':'F','size':%s} | 1 | 2
            {'type':'fixed','name':'F','size':4,'logicalType':'decimal','precision':4,'scale':%s} | 1 | 2
            {'type':'array','items':'%s'} | int | long
            {'type':'map','values':'%s'} | int | long
            {'type':'%s','items':'int','values':'int'} | array | map
            ['null','%s'] | int | long
            """)
    void aRepeatedTypeMustHaveTheSameEncoding(String type, String same, String other) {
        String shared = record("Shared", "{'name':'f','type':" + type + "}");
        var known = Map.of(1, avro(shared.formatted(same)));
        Function<String, Definition> repeating =
                part -> parse(SchemaType.AVRO, shared.formatted(part), known, new Reference("Shared", 1));
        assertThat(repeating.apply(same).content()).isEqualTo(known.get(1).content());
        assertThatThrownBy(() -> repeating.apply(other)).hasMessageContaining("is defined differently");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'boolean' | 01 | true
            'double' | 000000000000f83f | 1.5
            'string' | 04c3a9 | 'é'
            {'type':'fixed','name':'F','size':2,'logicalType':'decimal','precision':4,'scale':1} | ff9c | -10.0
            {'type':'array','items':'boolean'} | 040001020100 | [false,true,true]
            """)
    void decodesEachType(String type, String hex, String json) {
        assertThat(decode(avro(type), hex)).isEqualTo(new Decoded.Json(quoted(json), null));
    }

    @Test
    void saysWhereDecodingFailed() {
        assertThat(decode(avro(record("R", "{'name':'f','type':'boolean'}")), "02"))
                .isInstanceOf(Decoded.Failed.class)
                .asString()
                .contains("at $.f: ");
    }

    @Test
    void refusesAReferenceToNothingOrToAnotherFormatAndAMessageType() {
        var known = Map.of(1, parse(SchemaType.JSON, "{}"));
        assertThatThrownBy(() -> parse(SchemaType.AVRO, "'int'", known, new Reference("r", 1)))
                .hasMessageContaining("is JSON, not AVRO");
        assertThatThrownBy(() -> parse(SchemaType.AVRO, "'int'", known, new Reference("r", 2)))
                .hasMessageContaining("unknown schema 2");
        assertThatThrownBy(() -> bound(avro("'int'"), Map.of(), Binding.Framing.PLAIN, "M"))
                .hasMessageContaining("only for Protobuf");
    }

    @Test
    void normalisesSpellingsAndKeepsDefaults() {
        assertThat(SchemaParser.parse(SchemaType.AVRO, quoted("{'type':'string'}"), List.of(), Map.of())
                        .text())
                .isEqualTo("\"string\"");
        assertThat(
                        avro(
                                "\uFEFF{'namespace':'n','name':'R','type':'record','fields':[{'type':[{'type':'null'},'R'],'name':'a'}]}"))
                .isEqualTo(avro(record("n.R", "{'name':'a','type':['null','n.R']}")))
                .isNotEqualTo(avro(record("n.R", "{'name':'a','type':['null','n.R'],'default':null}")));
    }

    @Test
    void namesANewRequiredFieldInsideAReferenceInsideAUnion() {
        var known =
                Map.of(1, avro(record("n.Address", "")), 2, avro(record("n.Address", "{'name':'zip','type':'int'}")));
        String text = record("n.Order", "{'name':'to','type':['null','Address','Order']}");
        Definition old = parse(SchemaType.AVRO, text, known, new Reference("n.Address", 1));
        Definition added = parse(SchemaType.AVRO, text, known, new Reference("n.Address", 2));
        assertThat(problems(added, old, known)).startsWith("$.to.zip: field 'zip' has no default");
        assertThat(problems(old, added, known)).isEqualTo("none");
    }

    @Test
    void aTimeKeepsItsUnit() {
        Definition millis = avro("{'type':'long','logicalType':'timestamp-millis'}");
        assertThat(problems(avro("{'type':'long','logicalType':'timestamp-micros'}"), millis))
                .contains("timestamp-millis would be read as timestamp-micros");
        assertThat(problems(millis, avro("'long'"))).isEqualTo("none");
    }

    @Test
    void aDecimalKeepsItsScale() {
        Definition cents = avro("{'type':'bytes','logicalType':'decimal','precision':9,'scale':2}");
        assertThat(problems(avro("{'type':'bytes','logicalType':'decimal','precision':12,'scale':2}"), cents))
                .isEqualTo("none");
        assertThat(problems(avro("{'type':'bytes','logicalType':'decimal','precision':9,'scale':4}"), cents))
                .contains("scale 2, the reader's 4");
    }

    @Test
    void anImportedDefaultThatDoesNotFitCountsAsNone() {
        String text = quoted(record("R", "{'name':'a','type':'string','default':null}"));
        Definition imported = SchemaParser.parseImported(SchemaType.AVRO, text, List.of(), Map.of())
                .definition();
        assertThat(check(bound(imported), new byte[1])).isEqualTo("valid");
        assertThat(problems(imported, avro(record("R", "")))).contains("has no default");
    }

    @Test
    void aNamespaceMayHaveHyphensAndLeadingDigits() {
        Definition schema = avro(record("shop-eu.2024.R", "{'name':'next','type':['null','R']}"));
        assertThat(check(bound(schema), new byte[] {2, 0})).isEqualTo("valid");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'type':'record','name':'app-deploy','fields':[{'name':'a','type':'int'}]}
            {'type':'record','name':'R','namespace':'my shop..$1','fields':[{'name':'a','type':'int'}]}
            {'type':'record','name':'R','aliases':['old-name'],'fields':[{'name':'a','type':'int'}]}
            {'type':'record','name':'R','fields':[{'name':'1st @field','type':'int'}]}
            {'type':'enum','name':'E','symbols':['in-stock','N/A']}
            """)
    void onlyAnImportMayHaveOtherNames(String text) {
        assertThatThrownBy(() -> avro(text)).hasMessageContaining("use letters, digits");
        Definition imported = SchemaParser.parseImported(SchemaType.AVRO, quoted(text), List.of(), Map.of())
                .definition();
        assertThat(decode(imported, "02")).isInstanceOf(Decoded.Json.class);
        assertThat(problems(imported, imported)).isEqualTo("none");
    }

    @Test
    void referencesMayRepeatATypeButNotChangeIt() {
        String money = "{'name':'sum','type':"
                + record("Money", "{'name':'in','type':{'type':'enum','name':'Currency','symbols':['EUR','USD']}}")
                + "}";
        var known = Map.of(
                1, avro(record("n.Paid", money)),
                2, avro(record("n.Refunded", money)),
                3, avro(record("n.Refunded", money.replace("USD", "CHF"))),
                4, avro(record("n.Refunded", money.replace("'in'", "'of'"))));
        Function<Integer, Definition> events = id -> parse(
                SchemaType.AVRO,
                "['n.Paid','n.Refunded']",
                known,
                new Reference("n.Paid", 1),
                new Reference("n.Refunded", id));
        var schema = bound(events.apply(2), known, Binding.Framing.PLAIN, null);
        assertThat(check(schema, new byte[] {2, 2})).isEqualTo("valid");
        assertThat(check(schema, new byte[] {2, 4})).contains("no such symbol");
        assertThatThrownBy(() -> events.apply(3)).hasMessageContaining("'n.Currency' is defined differently");
        assertThatThrownBy(() -> events.apply(4)).hasMessageContaining("'n.Money' is defined differently");
    }

    @Test
    void comparesASharedRecordOnce() {
        String text = record("R0", "{'name':'v','type':'long'}");
        for (int i = 1; i < 18; i++) {
            text = record("R" + i, "{'name':'a','type':" + text + "},{'name':'b','type':'R" + (i - 1) + "'}");
        }
        assertThat(problems(avro(text.replace("long", "int")), avro(text)))
                .hasLineCount(1)
                .contains("cannot be read as int");
    }

    @Test
    void decodesToBoundedJson() {
        Definition schema = avro(
                record(
                        "R",
                        "{'name':'m','type':{'type':'map','values':['null','long']}},"
                                + "{'name':'d','type':{'type':'bytes','logicalType':'decimal','precision':4,'scale':2}},{'name':'f','type':'float'}"));
        assertThat(decode(schema, "0202610203000407cf0000c03f"))
                .isEqualTo(new Decoded.Json(quoted("{'m':{'a':-2},'d':19.99,'f':1.5}"), null));
        Definition wordy = avro(
                "{'type':'array','items':" + record("R", "{'name':'" + "a".repeat(500) + "','type':'null'}") + "}");
        assertThat(decode(wordy, "80800400").toString()).contains("characters of JSON");
    }

    private static Decoded decode(Definition schema, String hex) {
        return CompiledSchema.compile(schema, Map.of())
                .decode(Binding.Framing.PLAIN, null, HexFormat.of().parseHex(hex));
    }

    @Test
    void agreesWithAvrosOwnCheckerWriterAndReader() throws IOException {
        int compatible = 0;
        for (int seed = 0; seed < Choices.SEEDS; seed++) {
            Definition writer = avro(type(Choices.of(seed), "R", 9));
            Definition reader = avro(type(Choices.edited(seed), "R", 9));
            Schema writes = new Schema.Parser().parse(writer.content());
            Schema reads = new Schema.Parser().parse(reader.content());
            boolean readable = problems(reader, writer).equals("none");
            assertThat(SchemaCompatibility.checkReaderWriterCompatibility(reads, writes)
                            .getResult()
                            .getIncompatibilities()
                            .isEmpty())
                    .as("seed %d", seed)
                    .isEqualTo(readable);
            compatible += readable && !reader.equals(writer) ? 1 : 0;
            for (Object value : new RandomData(writes, 3, seed)) {
                var bytes = new ByteArrayOutputStream();
                var encoder = seed % 2 == 0
                        ? EncoderFactory.get().binaryEncoder(bytes, null)
                        : EncoderFactory.get().blockingBinaryEncoder(bytes, null);
                new GenericDatumWriter<>(writes).write(value, encoder);
                encoder.flush();
                assertThat(check(bound(writer), bytes.toByteArray()))
                        .as("seed %d", seed)
                        .isEqualTo("valid");
                if (readable) {
                    GenericData data = new GenericData().setFastReaderEnabled(false);
                    Object read = new GenericDatumReader<>(writes, reads, data)
                            .read(null, DecoderFactory.get().binaryDecoder(bytes.toByteArray(), null));
                    assertThat(data.validate(reads, read)).as("seed %d", seed).isTrue();
                }
            }
        }
        assertThat(compatible).isGreaterThan(Choices.SEEDS / 20);
    }

    private static String type(Choices c, String name, int kind) {
        Function<String, String> child = suffix -> {
            String type = type(c.fork(), name + suffix, c.below(name.length() > 2 ? 5 : 9));
            return c.among(type, type, "['null'," + type + "]");
        };
        return switch (kind) {
            case 0, 1, 2 -> c.among("'int'", "'long'", "'float'", "'double'", "'string'", "'bytes'", "'boolean'");
            case 3 ->
                "{'type':'enum','name':'%s','symbols':['A'%s]%s}"
                        .formatted(name, c.among("", ",'B'"), c.among("", ",'default':'A'"));
            case 4 -> "{'type':'fixed','name':'%s','size':%d}".formatted(name + c.among("", "X"), 1 + c.below(2));
            case 5 -> "{'type':'array','items':" + child.apply("i") + "}";
            case 6 -> "{'type':'map','values':" + child.apply("v") + "}";
            default ->
                record(
                        name,
                        "{'name':%s,'type':%s},{'name':'b','type':%s}%s"
                                .formatted(
                                        c.among("'a'", "'z','aliases':['a']"),
                                        child.apply("a"),
                                        child.apply("b"),
                                        c.among(
                                                "",
                                                ",{'name':'c','type':'int'}",
                                                ",{'name':'c','type':'int','default':1}")));
        };
    }
}
