package io.penstock.schema;

import static io.penstock.schema.Samples.bound;
import static io.penstock.schema.Samples.check;
import static io.penstock.schema.Samples.parse;
import static io.penstock.schema.Samples.problems;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.schema.check.CompiledBundle;
import io.penstock.schema.registry.Compatibility;
import io.penstock.schema.registry.SchemaParser;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonCompatibilityTest {
    private static Definition json(String text) {
        return parse(SchemaType.JSON, text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'type':'number'} | {'type':'integer'} | type number
            {'title':'a'} | {'title':'b','required':['id']} | $.id: property 'id' is required
            {'enum':['a','b']} | {'const':'a'} | allows "b"
            {'type':'integer','minimum':1} | {'type':'integer','exclusiveMinimum':1} | exclusiveMinimum
            {'maxLength':5,'pattern':'a'} | {'maxLength':4,'pattern':'a'} | maxLength of 4
            {} | {'pattern':'a'} | cannot be proved compatible
            {} | {'additionalProperties':false} | additional properties
            {'properties':{'a':{}},'additionalProperties':false} | {'additionalProperties':false} | property 'a'
            {'oneOf':[{'type':'null'},{'type':'array'}]} | {'oneOf':[{'type':'null'},{'type':'array','items':{'type':'string'}}]} | $[*]
            {'items':{'$ref':'#'},'maxItems':3} | {'items':{'$ref':'#'},'maxItems':2} | maxItems
            """)
    void wideningPassesAndNarrowingIsExplained(String wide, String narrow, String reason) {
        assertThat(problems(json(wide), json(narrow))).isEqualTo("none");
        assertThat(problems(json(narrow), json(wide))).contains(reason);
    }

    @Test
    void anOptionalPropertyInAnOpenObjectFollowsThePolicy() {
        Definition old = json("{'type':'object'}");
        Definition added = json("{'type':'object','properties':{'a':{'type':'string'}}}");
        assertThat(problems(added, old)).contains("$.a", "additionalProperties", "LENIENT");
        Compatibility lenient = new Compatibility(Map.of(), Compatibility.Policy.LENIENT);
        assertThat(lenient.canRead(added, old)).isEmpty();
        assertThat(lenient.canRead(json("{'properties':{'a':{'type':'null'}}}"), added))
                .isNotEmpty();
    }

    @Test
    void aTaggedUnionCanGainABranch() {
        IntFunction<Definition> events = count -> json(IntStream.range(0, count)
                .mapToObj("{'type':'object','required':['kind'],'properties':{'kind':{'const':'k%d'}}}"::formatted)
                .collect(Collectors.joining(",", "{'oneOf':[", "]}")));
        assertThat(problems(events.apply(51), events.apply(50))).isEqualTo("none");
        assertThat(problems(events.apply(50), events.apply(51))).contains("$.kind", "k50");
    }

    @Test
    void refusesAComparisonThatMultiplies() {
        Definition writer = json("{'allOf':[" + "{'anyOf':[{'minimum':1},{'maximum':0}]},".repeat(40) + "{}]}");
        assertThatThrownBy(() -> problems(json("{'minimum':1}"), writer))
                .hasMessageContaining("too complex to compare");
    }

    @Test
    void aCompatibleReaderAcceptsTheWritersValues() {
        int compatible = 0;
        int values = 0;
        for (int seed = 0; seed < Choices.SEEDS; seed++) {
            Definition writer = document(Choices.of(seed));
            Definition reader = document(Choices.edited(seed));
            if (reader.equals(writer) || !isProved(reader, writer)) {
                continue;
            }
            compatible++;
            CompiledBundle writes = bound(writer);
            CompiledBundle reads = bound(reader);
            Choices choices = Choices.of(seed);
            for (int i = 0; i < 200; i++) {
                String value = value(choices, 2);
                if (check(writes, value).equals("valid")) {
                    values++;
                    assertThat(check(reads, value))
                            .as("seed %d: %s of %s for %s", seed, value, writer, reader)
                            .isEqualTo("valid");
                }
            }
        }
        assertThat(compatible).isGreaterThan(Choices.SEEDS / 20);
        assertThat(values).isGreaterThan(compatible * 20);
    }

    private static boolean isProved(Definition reader, Definition writer) {
        try {
            return problems(reader, writer).equals("none");
        } catch (SchemaException e) {
            assertThat(e).hasMessageContaining("too complex to compare");
            return false;
        }
    }

    private static Definition document(Choices choices) {
        boolean modern = choices.below(2) == 0;
        String text = "{'$schema':'https://json-schema.org/%s/schema','allOf':[%s]}"
                .formatted(modern ? "draft/2020-12" : "draft-07", schema(choices, 2, modern));
        // Only an import may have keywords that its draft ignores.
        return SchemaParser.parseImported(SchemaType.JSON, Samples.quoted(text), List.of(), Map.of())
                .definition();
    }

    private static String schema(Choices choices, int depth, boolean modern) {
        Map<String, String> keywords = new TreeMap<>();
        for (int i = choices.below(4); i > 0; i--) {
            keyword(choices.fork(), depth, modern, keywords);
        }
        return keywords.entrySet().stream()
                .map(entry -> "'" + entry.getKey() + "':" + entry.getValue())
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static void keyword(Choices c, int depth, boolean modern, Map<String, String> out) {
        Supplier<String> same = () -> schema(c.fork(), depth - 1, modern);
        Supplier<String> child = () -> c.among(same.get(), same.get(), "false", "true", "{'$ref':'#'}");
        switch (c.below(depth == 0 ? 8 : 19)) {
            case 0, 1 -> out.put("type", c.among("'integer'", "'number'", "'object'", "'array'", "['string','null']"));
            case 2 ->
                out.put(
                        c.among("minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf"),
                        c.among("1", "1.5", "2"));
            case 3 ->
                out.put(
                        c.among("min", "max") + c.among("Length", "Items", "Properties", "Contains"),
                        c.among("0", "1", "2"));
            case 4 -> out.put("enum", "['y'," + value(c, 1) + "]");
            case 5 -> out.put("required", c.among("['a']", "['b']", "['a','b']"));
            case 6 -> out.put("pattern", c.among("'a'", "'b'"));
            case 7 -> out.put(c.among("uniqueItems", "additionalProperties", "const"), c.among("true", "false"));
            case 8, 9, 10 -> {
                out.put(
                        c.among("properties", "properties", "patternProperties"),
                        "{'a':%s,'%s':%s}".formatted(child.get(), c.among("b", "c"), child.get()));
                out.put(c.among("additionalProperties", "default"), child.get());
            }
            case 11, 12 ->
                out.put(
                        c.among("items", "contains", "propertyNames", "unevaluatedProperties", "unevaluatedItems"),
                        child.get());
            case 13 -> {
                out.put(modern ? "prefixItems" : "items", "[" + child.get() + "]");
                out.put(modern ? "items" : "additionalItems", child.get());
            }
            case 14 -> {
                out.put(c.among("not", "if"), same.get());
                out.put(c.among("then", "else"), same.get());
            }
            default -> out.put(c.among("anyOf", "oneOf", "allOf"), "[" + same.get() + "," + same.get() + "]");
        }
    }

    private static String value(Choices c, int depth) {
        return switch (depth == 0 ? 0 : c.below(3)) {
            case 0 ->
                c.among(
                        "null", "true", "false", "0", "1", "1.0", "1.2", "1.5", "2", "2.5", "3", "''", "'a'", "'z'",
                        "'ab'", "'bbb'");
            case 1 ->
                IntStream.range(0, c.below(4))
                        .mapToObj(_ -> value(c, depth - 1))
                        .collect(Collectors.joining(",", "[", "]"));
            default ->
                Stream.of("a", "b", "c", "ab", "d")
                        .filter(_ -> c.below(3) == 0)
                        .map(name -> "'" + name + "':" + value(c, depth - 1))
                        .collect(Collectors.joining(",", "{", "}"));
        };
    }
}
