package io.penstock.schema;

import static io.penstock.schema.Samples.bound;
import static io.penstock.schema.Samples.check;
import static io.penstock.schema.Samples.parse;
import static io.penstock.schema.Samples.problems;
import static io.penstock.schema.Samples.quoted;
import static io.penstock.schema.Samples.resource;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import io.penstock.schema.Binding.Framing;
import io.penstock.schema.check.CompiledBundle;
import io.penstock.schema.check.CompiledSchema;
import io.penstock.schema.check.Decoded;
import io.penstock.schema.format.Budget;
import io.penstock.schema.protobuf.ProtoLinker;
import io.penstock.schema.registry.ParsedSchema;
import io.penstock.schema.registry.SchemaParser;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtobufTest {
    private static final String MONEY = "syntax='proto3'; package shop; message Money { int64 cents = 1; }";
    private static final Map<Integer, Definition> KNOWN =
            Map.of(1, proto(MONEY), 2, proto(MONEY.replace("int64", "string")));
    private static final Definition ORDER = order(resource("order.proto"), 1).definition();

    private static Definition proto(String text) {
        return parse(SchemaType.PROTOBUF, text);
    }

    private static ParsedSchema order(String text, int money) {
        return SchemaParser.parse(SchemaType.PROTOBUF, text, List.of(new Reference("money.proto", money)), KNOWN);
    }

    @Test
    void textEqualsItsGeneratedDescriptorAndTheTextPrintedFromThat() {
        ParsedSchema generated = order(resource("order.b64"), 1);
        assertThat(generated.definition()).isEqualTo(ORDER);
        assertThat(generated.text()).contains("map<string, .shop.Order.Line> order_lines = 2;", "optional string note");
        assertThat(order(generated.text(), 1).definition()).isEqualTo(ORDER);
        assertThat(order("\uFEFF" + resource("order.proto").replace("\n", "\r\n"), 1)
                        .definition())
                .isEqualTo(ORDER);
    }

    @Test
    void findsABreakingChangeInsideAnImport() {
        assertThat(problems(order(resource("order.b64"), 2).definition(), ORDER, KNOWN))
                .startsWith("shop.Money.cents");
    }

    @Test
    void chargesRelativeNamesForTheScopesThatTheLinkerSearches() {
        String fields = IntStream.rangeClosed(1, 1_000)
                .mapToObj(i -> "google.protobuf.Any f" + i + " = " + i + ";")
                .collect(Collectors.joining());
        String file = "syntax = 'proto3'; import 'google/protobuf/any.proto'; package %s; message A {" + fields + "}";
        assertThat(check(bound(parse(SchemaType.PROTOBUF, file.formatted("com.example.shop.orders.v1"))), ""))
                .isEqualTo("valid");
        assertThatThrownBy(() -> parse(SchemaType.PROTOBUF, file.formatted("a.".repeat(240) + "a")))
                .hasMessageContaining("too complex to compile");
    }

    @Test
    void dropsCustomOptionsButNotTextThatLooksLikeThem() {
        String text = """
                /*
                  An event

                  with a gap in its comment */
                message M { optional string a = 1 [%s default = ', (b) = 2']; }
                service S { rpc option(M) returns (M); }
                """;
        Definition plain = proto(text.formatted(""));
        assertThat(proto(text.formatted("(a).b.(.c.d) = { e: '}' [f.g] { h: -inf } },\n(i) = 'j' 'k',")))
                .isEqualTo(plain);
        assertThat(first(plain).findFieldByNumber(1).getDefaultValue()).isEqualTo(", (b) = 2");
        assertThatThrownBy(() -> proto("option (a) = {\n\n};\nmessage M { optional Nope a = 1; }"))
                .hasMessageStartingWith("line 4: ");
    }

    @Test
    void standardImportsNeedNoReference() {
        Definition schema = proto("""
                syntax = 'proto3';
                import 'google/type/date.proto'; import 'confluent/meta.proto'; import 'confluent/type/decimal.proto';
                message M { google.type.Date day = 1; confluent.type.Decimal sum = 2 [(confluent.field_meta) = {doc: 'x'}]; }
                """);
        assertThat(check(bound(schema), HexFormat.of().parseHex("0a02080112021802")))
                .isEqualTo("valid");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            message M { int32 a 1; } | expected '='
            message M { Strng a = 1; } | "Strng" is not defined
            message M { map<string, Nope> a = 1; } | "Nope" is not defined
            message M { map<float, int32> a = 1; } | key
            message M { int32 a = 1; int32 b = 1; } | already been used
            message M { reserved 1; int32 a = 1; } | reserved
            enum E { A = 1; } | must be 0
            import 'other.proto'; | needs a reference
            /* message M {} | not closed
            message M { | end of file
            option (a) = 1 message M { int32 a = 1; } | expected ';'
            message M { oneof _a { optional int32 a = 1; } } | expected '='
            message M { reserved 'a'; int32 a = 1; } | name is reserved
            message M { int32 a = 19000; } | without 19000 to 19999
            message M { int32 a = 19999; } | without 19000 to 19999
            message M { enum E { A = 0; B = 0; } } | allow_alias
            message M { option deprecated = 'yes'; } | option deprecated cannot be
            message M { string a = 1 [ctype = NONE]; } | option ctype cannot be
            """)
    void reportsAMistakeWithItsLine(String mistake, String expected) {
        assertThatThrownBy(() -> proto("syntax = 'proto3'; /* one\r\ntwo */\r\n" + mistake))
                .isInstanceOf(SchemaException.class)
                .hasMessageStartingWith("line 3: ")
                .hasMessageContaining(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            protobuf | api=Api duration=Duration empty=Empty field_mask=FieldMask source_context=SourceContext
            protobuf | struct=Struct type=Type wrappers=BoolValue
            type | calendar_period=CalendarPeriod color=Color datetime=DateTime dayofweek=DayOfWeek decimal=Decimal
            type | expr=Expr fraction=Fraction interval=Interval latlng=LatLng localized_text=LocalizedText money=Money
            type | month=Month phone_number=PhoneNumber postal_address=PostalAddress quaternion=Quaternion timeofday=TimeOfDay
            """)
    void eachOfGooglesFilesHasItsType(String folder, String files) {
        for (String file : files.split(" ", -1)) {
            String[] parts = file.split("=", -1);
            Definition schema = proto("import 'google/%s/%s.proto'; message M { optional google.%s.%s f = 1; }"
                    .formatted(folder, parts[0], folder, parts[1]));
            assertThat(first(schema).getFile().getDependencies())
                    .singleElement()
                    .matches(imported -> imported.getName().endsWith("/" + parts[0] + ".proto"));
        }
    }

    @Test
    void thePrintedTextKeepsDefaultsNestedEnumsAndPublicImports() {
        String text = quoted("""
                import public 'google/protobuf/empty.proto'; import 'google/protobuf/any.proto';
                option optimize_for = CODE_SIZE;
                message M {
                  enum E { option allow_alias = true; reserved 'OLD'; A = 1; B = 1; }
                  optional string s = 18999 [default = 'a b'];
                  optional bytes b = 20000 [default = 'a\\xff'];
                  optional uint32 u = 3 [default = 4294967295];
                  optional fixed64 l = 4 [default = 18446744073709551615];
                  optional double d = 5 [default = -inf];
                  optional float f = 536870911 [default = nan];
                }
                """);
        var printed = SchemaParser.parse(SchemaType.PROTOBUF, proto(text).content(), List.of(), Map.of());
        assertThat(proto(printed.text())).isEqualTo(proto(text));
        Descriptor message = first(printed.definition());
        assertThat(List.of("s", "b", "u", "l", "d", "f"))
                .<Object>map(name -> message.findFieldByName(name).getDefaultValue())
                .containsExactly("a b", ByteString.fromHex("61ff"), -1, -1L, Double.NEGATIVE_INFINITY, Float.NaN);
        assertThat(message.findEnumTypeByName("E").isReservedName("OLD")).isTrue();
        assertThat(message.getFile().getPublicDependencies())
                .map(file -> file.getName())
                .containsExactly("google/protobuf/empty.proto");
        assertThat(message.getFile().getOptions().getOptimizeFor().name()).isEqualTo("CODE_SIZE");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            string f = 1; | 0a02c3a9 | {'f':'é'}
            bytes f = 1; | 0a01ff | {'f':'/w=='}
            bool f = 1; | 0801 | {'f':true}
            float f = 1; | 0d0000c03f | {'f':1.5}
            double f = 1; | 09000000000000f83f | {'f':1.5}
            repeated uint32 f = 1; | 0a06ffffffff0f01 | {'f':[4294967295,1]}
            map<fixed32, bool> f = 1; | 0a050dffffffff | {'f':{'4294967295':false}}
            E f = 1; enum E { A = 0; } | 0807 | {'f':7}
            optional int32 f = 1; optional int32 g = 2; | 0800 | {'f':0}
            """)
    void decodesEachType(String fields, String hex, String json) {
        CompiledSchema schema =
                CompiledSchema.compile(proto("syntax = 'proto3'; message M {" + fields + "}"), Map.of());
        assertThat(schema.decode(Framing.PLAIN, null, HexFormat.of().parseHex(hex)))
                .isEqualTo(new Decoded.Json(quoted(json), "M"));
    }

    @Test
    void anotherPackageIsIncompatible() {
        assertThat(problems(proto("package a; message M {}"), proto("package b; message M {}")))
                .isEqualTo("package: the writer's package is 'b', the reader's 'a'");
    }

    @Test
    void refusesTextThatIsNoSchema() {
        assertThatThrownBy(() -> proto(" \n")).hasMessageContaining("is empty");
        assertThatThrownBy(() -> proto("\0message M {}")).hasMessageContaining("not UTF-16");
        assertThatThrownBy(() -> proto("message M {} // \uD83D")).hasMessageContaining("surrogate");
        assertThatThrownBy(() -> proto("syntax = 'proto3';")).hasMessageContaining("declares nothing");
        assertThatThrownBy(() -> proto("message " + "M".repeat(513) + " {}")).hasMessageContaining("512 characters");
    }

    @Test
    void refusesWhatIsNotSupportedByName() {
        assertThatThrownBy(() -> proto("// new\nedition = '2023'; message M {}"))
                .hasMessageContaining("editions are not");
        assertThatThrownBy(() -> proto("message M { optional group G = 1 {} }")).hasMessageContaining("groups are not");
        assertThatThrownBy(() -> proto("message M{".repeat(20_000) + "}".repeat(20_000)))
                .isInstanceOf(SchemaException.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            00 0801 3a020102 3803 | valid
            040002 0801 | valid
            0202 0801 | $.earlier: wire type 0 found, 2 expected
            0204 | no message at that index
            00 5001 | Order has no field number 10
            00 1a01ff | $.note: the text is not UTF-8
            00 1203120108 | $.order_lines.value.count: the data ends too early
            00 0001 | a field number is out of range
            00 888080801001 | a field number is out of range
            00 2affffffff07 | ends too early
            """)
    void checksTheMessageThatTheIndexesName(String hex, String expected) {
        byte[] payload = HexFormat.of().parseHex("0000000064" + hex.replace(" ", ""));
        assertThat(check(bound(ORDER, KNOWN, Framing.CONFLUENT, null), payload)).endsWith(expected);
    }

    @Test
    void aBindingCanNameTheMessage() {
        assertThat(check(bound(ORDER, KNOWN, Framing.PLAIN, "Refund"), new byte[] {10, 0}))
                .isEqualTo("valid");
        assertThat(check(bound(ORDER, KNOWN, Framing.CONFLUENT, "shop.Refund"), new byte[] {0, 0, 0, 0, 100, 0}))
                .endsWith("shop.Order found, shop.Refund expected");
        assertThatThrownBy(() -> bound(ORDER, KNOWN, Framing.PLAIN, "Nope")).hasMessageContaining("no message 'Nope'");
    }

    @Test
    void checksRequiredFieldsClosedEnumsAndTheBudget() {
        CompiledBundle schema = bound(proto("message M { required E e = 1; } enum E { A = 8; }"));
        assertThat(check(schema, "")).endsWith("required field 'e' is missing");
        assertThat(check(schema, "\b\1")).endsWith("no such value");
        assertThat(check(schema, "\b\b".repeat(4 << 20))).isEqualTo("valid");
    }

    @Test
    void decodesToJson() {
        byte[] payload = HexFormat.of().parseHex("08ffffffffffffffffff0112070a0161120208035001");
        assertThat(CompiledSchema.compile(ORDER, KNOWN).decode(Framing.PLAIN, null, payload))
                .isEqualTo(new Decoded.Json(
                        quoted(
                                "{'id':18446744073709551615,'order_lines':{'a':{'count':-2}},'state':'NEW','sizes':[],'@unknown_fields':[10]}"),
                        "shop.Order"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            optional int32 a = 1; map<int32, M> m = 2; | optional int64 renamed = 1; optional M added = 3; | none
            optional int32 a = 1; | oneof o { int32 a = 1; int32 b = 2; } | none
            optional int32 a = 1; | optional sint32 a = 1; | cannot be read as sint32
            optional uint32 a = 1; optional sint32 b = 2; | optional int64 a = 1; optional sint64 b = 2; | none
            optional int64 a = 1; | optional int32 a = 1; | cannot be read as int32
            optional int32 a = 1; | optional uint64 a = 1; | cannot be read as uint64
            optional fixed32 a = 1; | optional sfixed32 a = 1; | cannot be read as sfixed32
            optional sfixed32 a = 1; | optional sfixed64 a = 1; | cannot be read as sfixed64
            `` | required int32 id = 1; | field 'id' (1) is required
            message N {} | `` | lacks message 'N'
            oneof o { int32 a = 1; int32 b = 2; } | oneof o { int32 a = 1; } | M.b
            optional int32 a = 1; optional int32 b = 2; | oneof o { int32 a = 1; int32 b = 2; } | merges fields
            """)
    void comparesFieldsByNumber(String writer, String reader, String expected) {
        assertThat(problems(proto("message M {" + reader + "}"), proto("message M {" + writer + "}")))
                .contains(expected);
    }

    @Test
    void aCompatibleReaderParsesTheWritersValuesAndLosesNoSharedField() throws IOException {
        int compatible = 0;
        for (int seed = 0; seed < Choices.SEEDS; seed++) {
            Definition writer = file(Choices.of(seed));
            Definition reader = file(Choices.edited(seed));
            if (reader.equals(writer) || !problems(reader, writer).equals("none")) {
                continue;
            }
            compatible++;
            Choices choices = Choices.of(seed);
            for (int i = 0; i < 10; i++) {
                DynamicMessage sent = message(first(writer), choices);
                assertThat(check(bound(writer), sent.toByteArray()))
                        .as("seed %d", seed)
                        .isEqualTo("valid");
                assertKept(
                        sent,
                        DynamicMessage.newBuilder(first(reader))
                                .mergeFrom(sent.toByteArray())
                                .buildPartial(),
                        seed);
            }
        }
        assertThat(compatible).isGreaterThan(Choices.SEEDS / 20);
    }

    private static void assertKept(DynamicMessage sent, DynamicMessage read, int seed) {
        assertThat(read.isInitialized()).as("seed %d", seed).isTrue();
        sent.getAllFields().forEach((written, value) -> {
            FieldDescriptor field = read.getDescriptorForType().findFieldByNumber(written.getNumber());
            if (field != null) {
                List<?> kept = items(read.getAllFields().getOrDefault(field, List.of()));
                assertThat(kept).as("seed %d: %s", seed, field).hasSameSizeAs(items(value));
                if (items(value).getFirst() instanceof DynamicMessage inner) {
                    assertKept(inner, (DynamicMessage) kept.getFirst(), seed);
                }
            }
        });
    }

    private static List<?> items(Object value) {
        return value instanceof List<?> list ? list : List.of(value);
    }

    private static Descriptor first(Definition file) {
        return new ProtoLinker(Map.of(), new Budget(Budget.MAX_COMPILE_STEPS))
                .link(file.content())
                .getMessageTypes()
                .getFirst();
    }

    private static Definition file(Choices c) {
        String syntax = c.among("proto2", "proto3");
        return proto("syntax = '%s'; message M { %s } message N { %s } enum E { A = 0; B = %d; }"
                .formatted(syntax, fields(c, syntax, "N"), fields(c, syntax, "E"), 1 + c.below(2)));
    }

    private static String fields(Choices c, String syntax, String named) {
        StringBuilder plain = new StringBuilder();
        StringBuilder oneof = new StringBuilder();
        for (int number = 1; number <= 3; number++) {
            String type = c.among(
                    named, named, "E", "int32", "uint64", "sint32", "bool", "fixed32", "double", "string", "bytes");
            String field = " %s f%d = %d;".formatted(type, number, number);
            switch (c.below(5)) {
                case 0 -> {}
                case 1 -> oneof.append(field);
                case 2 -> plain.append("repeated").append(field);
                case 3 ->
                    plain.append(syntax.equals("proto2") ? "required" : "optional")
                            .append(field);
                default -> plain.append("optional").append(field);
            }
        }
        return plain + (oneof.isEmpty() ? "" : "oneof o {" + oneof + "}");
    }

    private static DynamicMessage message(Descriptor type, Choices c) {
        var message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            Object value = switch (field.getJavaType()) {
                case INT -> c.below(300) - 100;
                case LONG -> 1L << c.below(64);
                case BOOLEAN -> true;
                case FLOAT, DOUBLE -> 1.5;
                case STRING -> "é";
                case BYTE_STRING -> ByteString.fromHex("ff");
                case ENUM -> field.getEnumType().getValues().get(c.below(2));
                case MESSAGE -> message(field.getMessageType(), c);
            };
            if (field.isRequired() || c.below(3) > 0) {
                message.setField(field, field.isRepeated() ? List.of(value, value) : value);
            }
        }
        return message.build();
    }
}
