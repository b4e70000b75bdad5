package io.penstock.schema;

import static io.penstock.schema.Samples.bound;
import static io.penstock.schema.Samples.check;
import static io.penstock.schema.Samples.parse;
import static io.penstock.schema.Samples.problems;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.schema.check.CompiledBundle;
import io.penstock.schema.format.Budget;
import io.penstock.schema.format.JsonTrees;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonSchemaTest {
    private static final String COSTLY = "schema check too costly";
    private static final String DRAFT_2020 = "'$schema':'https://json-schema.org/draft/2020-12/schema'";

    private static Definition json(String text) {
        return parse(SchemaType.JSON, text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'items':{'properties':{'n':{'type':'integer'}}}} | [{},{'n':'secret'}] | s v1 at $[1].n: string found, integer expected
            {'required':['id']} | {} | required property 'id' not found
            {'const':'a'} | 'secret' | must be "a"
            {'pattern':'^a'} | 'secret' | pattern ^a
            {'additionalProperties':false} | {'#a':1} | '#a'
            {'anyOf':[{'type':'null'},{'items':{'minimum':2}}]} | [1] | at $[0]
            {'uniqueItems':true} | [{'a':1,'b':2},{'b':2,'a':1.0}] | unique
            {'multipleOf':2} | 9007199254740993 | multiple of 2
            {'maximum':0.1} | 0.10000000000000000001 | maximum
            {'$schema':'http://json-schema.org/draft-04/schema#','minimum':1,'exclusiveMinimum':true} | 1 | exclusive minimum
            {'maximum':1e399} | 1e400 | maximum
            {'type':'integer','maximum':5} | 1e64 | maximum
            {'type':'integer','exclusiveMinimum':-5} | -1e64 | minimum
            {} | secret | not JSON (line 1
            {} | {} {} | more text follows
            {} | {'a':1,'a':2} | $.a: the key appears twice
            {} | `` | no JSON value
            """)
    void namesPathAndRuleButNoValue(String schema, String payload, String expected) {
        assertThat(check(bound(json(schema)), payload))
                .startsWith("schema violation")
                .contains(expected)
                .doesNotContain("secret");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'format':'email','contentEncoding':'base64','x-own':1} | '?'
            {'multipleOf':0.01} | 19.99
            {'id':'order','type':'integer'} | 1
            {'enum':[{'a':1}]} | {'a':1.0}
            {'maxLength':9007199254740991} | 'a'
            {'type':'integer','minimum':5} | 1e64
            {'pattern':'^[\\\\u00e0-\\\\u00ff]\\\\s(?<n>\\\\d)$'} | 'é\\u00a01'
            """)
    void accepts(String schema, String payload) {
        assertThat(check(bound(json(schema)), payload)).isEqualTo("valid");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'type':'strng' | $.type
            'type' 'string' | not JSON
            'title':'again' | appears twice
            'required':['a','a'] | the items must be unique
            'pattern':'(?i)a' | inline flags
            'pattern':'(a)\\\\1' | backreferences
            'pattern':'(?=a' | missing closing )
            'pattern':'(a' | missing closing )
            'pattern':'((a{999}){999}){999}' | repeats expanded
            '$ref':'#/definitions/missing' | cannot be resolved
            '$ref':'other.json' | nothing is fetched
            '$ref':'classpath:draft-07/schema' | nothing is fetched
            '$schema':'urn:own' | unknown $schema
            '$schema':'https://json-schema.org/draft/2020-12/schema','$dynamicRef':'#a' | not supported
            """)
    void reportsAMistakeWithItsLine(String mistake, String expected) {
        assertThatThrownBy(() -> json("\uFEFF{\r\n'title':'t',\r\n" + mistake + "\r\n}"))
                .isInstanceOf(SchemaException.class)
                .hasMessageStartingWith("line 3: ")
                .hasMessageContaining(expected);
    }

    @Test
    void refusesAPayloadWithAByteOrderMarkAndARootThatIsNoSchema() {
        assertThat(check(bound(json("true")), "\uFEFF{}")).contains("byte order mark");
        assertThatThrownBy(() -> json("[]")).isInstanceOf(SchemaException.class).hasMessageContaining("object");
    }

    @Test
    void refusesAFileThatWasNotSavedAsUtf8() {
        assertThatThrownBy(() -> Samples.parse(SchemaType.JSON, "{\r\n'enum':['gr\uFFFDn']}"))
                .hasMessageContainingAll("line 2", "UTF-8");
        Definition meant = Samples.parse(SchemaType.JSON, "{'const':'a\\uFFFD','pattern':'[ -\uFFFD]'}");
        assertThat(Samples.check(Samples.bound(meant), "'a\uFFFD'")).isEqualTo("valid");
    }

    @Test
    void aPropertyGetsTheSameVerdictAsTheValueAlone() {
        List<String> rules = List.of(
                "'title':'t'",
                "'minimum':2,'maximum':3",
                "'minimum':2.5",
                "'maximum':-1e30",
                "'minLength':2,'maxLength':4",
                "'const':2");
        for (String type : List.of("'string'", "'integer'", "'number'", "'boolean'", "['null']")) {
            for (String rule : rules) {
                String schema = "{'type':" + type + "," + rule + "}";
                CompiledBundle alone = bound(json(schema));
                CompiledBundle nested = bound(json("{'properties':{'a':" + schema + "}}"));
                for (String value :
                        "null true 1 2 2.5 3 4 1e64 '2' '😀' '😀😀😀' 'abcd' 'abcde' [] {}".split(" ", -1)) {
                    assertThat(check(nested, "{'a':" + value + "}").replace("$.a", "$"))
                            .as("%s under %s", value, schema)
                            .isEqualTo(check(alone, value));
                }
            }
        }
    }

    @Test
    void aTaggedUnionGetsTheVerdictOfTryingEachBranch() {
        List<String> unions = List.of(
                "[{'const':'a'},{'enum':['b'],'maxLength':0}]",
                "[{'const':'a'},{'const':'a'}]",
                "[{'const':'a'},{'type':'string'}]",
                "[{'properties':{'t':{'const':'a'},'n':{'type':'null'}}},{'properties':{'t':{'const':'b'}}}]",
                "[{'$ref':'#/definitions/a'},{'properties':{'t':{'const':'b'}},'required':['n']}]",
                "[{'$ref':'#/definitions/any','const':'a'},{'const':'b'}]");
        for (String keyword : List.of("anyOf", "oneOf")) {
            for (String branches : unions) {
                String schema = "{'definitions':{'any':{},'a':{'properties':{'t':{'const':'a'}}}},'%s':%s}";
                CompiledBundle tagged = bound(json(schema.formatted(keyword, branches)));
                CompiledBundle tried = bound(json(schema.formatted(keyword, "[false," + branches.substring(1))));
                for (String value :
                        "'a' 'b' 'c' 1 {} {'t':'a'} {'t':'a','n':1} {'t':'b'} {'t':'c'} {'t':1}".split(" ", -1)) {
                    assertThat(check(tagged, value).equals("valid"))
                            .as("%s under %s %s", value, keyword, branches)
                            .isEqualTo(check(tried, value).equals("valid"));
                }
            }
        }
    }

    @Test
    void anIdInDefsIsFoundUnderAnEarlierDraft() {
        String module = "'$defs':{'A':{'$id':'A','items':{'$ref':'A'},'type':'array'}},'$ref':'A'}";
        assertThat(check(bound(json("{" + module)), "[[1]]")).contains("at $[0][0]");
    }

    @Test
    void comparesASchemaThatRefersToItsRootFromADefinition() {
        String text = "{" + DRAFT_2020 + ",'$defs':{'P':{'properties':{'service':{'$ref':'#'}}}},"
                + "'type':%s,'properties':{'permission':{'$ref':'#/$defs/P'}}}";
        Definition narrow = json(text.formatted("'object'"));
        Definition wide = json(text.formatted("['object','null']"));
        assertThat(problems(wide, narrow, Map.of())).isEqualTo("none");
        assertThat(problems(narrow, wide, Map.of())).contains("null");
    }

    @Test
    void aSavedFileEqualsTheCleanOne() {
        assertThat(json("\uFEFF{\r\n 'type': 'string', // why\r\n 'title': 't'\r\n}\r\n"))
                .isEqualTo(json("{'title':'t','type':'string'}"));
    }

    @Test
    void followsReferencesWhenCheckingAndComparing() {
        var known = Map.of(
                1,
                json("{'definitions':{'n':{'type':'number'}}}"),
                2,
                json("{'definitions':{'n':{'type':'integer'}}}"));
        String text = "{'$id':'https://shop.invalid/order','items':{'$ref':'common.json#/definitions/n'}}";
        Definition wide = parse(SchemaType.JSON, text, known, new Reference("common.json", 1));
        Definition narrow = parse(SchemaType.JSON, text, known, new Reference("https://shop.invalid/common.json", 2));
        assertThat(check(bound(narrow, known, Binding.Framing.PLAIN, null), "[1,1.5]"))
                .contains("at $[1]");
        assertThat(problems(wide, narrow, known)).isEqualTo("none");
        assertThat(problems(narrow, wide, known)).startsWith("$[*]: the writer allows type number");
    }

    @Test
    void refusesWorkPastTheBudget() {
        String branch = "{'type':'array','items':{'$ref':'#'}}";
        assertThat(check(
                        bound(json("{'anyOf':[" + branch + "," + branch + "]}")),
                        "[".repeat(23) + "1" + "]".repeat(23)))
                .startsWith(COSTLY);
        assertThat(check(bound(json("{'allOf':[{'$ref':'#'}]}")), "1")).contains("nested keywords");
        String text = "'" + "a".repeat(10_000) + "'";
        assertThat(check(bound(json("{'pattern':'a{900}b'}")), text)).startsWith(COSTLY);
        assertThat(check(bound(json("{'pattern':'^b|a{900}b'}")), text)).startsWith(COSTLY);
        assertThat(check(bound(json("{'patternProperties':{'a{900}b':{}}}")), "{" + text + ":1}"))
                .startsWith(COSTLY);
    }

    @Test
    void chargesLongNamesForEachPlaceBelowThem() {
        String name = "'" + "x".repeat(40_000) + "'";
        String members =
                IntStream.range(0, 500).mapToObj(i -> "'m" + i + "':{}").collect(Collectors.joining(",", "{", "}"));
        for (String schema :
                List.of("{'properties':{%s:{'definitions':%s}}}", "{" + DRAFT_2020 + ",'$id':%s,'$defs':%s}")) {
            assertThatThrownBy(() -> json(schema.formatted(name, members)))
                    .hasMessageContaining("too complex to compile");
        }
        CompiledBundle annotated = bound(json("{" + DRAFT_2020 + ",'unevaluatedProperties':{'$ref':'#'}}"));
        assertThat(check(annotated, "{'short':" + members + "}")).isEqualTo("valid");
        assertThat(check(annotated, "{" + name + ":" + members + "}")).startsWith(COSTLY);
    }

    @Test
    void everyDraftChecksNestedSchemas() {
        for (String draft : List.of("draft-04", "draft-06", "draft-07", "draft/2019-09", "draft/2020-12")) {
            String schema =
                    "{'$schema':'https://json-schema.org/" + draft + "/schema','properties':{'a':{'required':[%s]}}}";
            assertThat(check(bound(json(schema.formatted("'b'"))), "{'a':{}}")).contains("at $.a");
            assertThatThrownBy(() -> json(schema.formatted("'b','b'")))
                    .hasMessageContaining("the items must be unique");
        }
    }

    @Test
    void ordinaryLargeMessagesFitTheBudget() {
        assertThat(check(bound(json("{'pattern':'^.{1,1000}$'}")), "'" + "a".repeat(1_000) + "'"))
                .isEqualTo("valid");
        assertThat(check(
                        bound(json("{'items':{'anyOf':[{'type':'string'},{'type':'null'}]}}")),
                        "[" + "null,".repeat(5_000) + "null]"))
                .isEqualTo("valid");
        CompiledBundle closed = bound(
                json("{" + DRAFT_2020 + ",'items':{'allOf':[{'properties':{'a':{}}}],'unevaluatedProperties':false}}"));
        assertThat(check(closed, "[" + "{'a':1},".repeat(1_000) + "{'b':1}]")).contains("at $[1000]");
    }

    @Test
    void boundsTheDocumentAtItsEdges() {
        CompiledBundle any = bound(json("true"));
        Map<Integer, IntFunction<String>> edges = Map.of(
                Budget.MAX_LEVELS, n -> "[".repeat(n) + "]".repeat(n),
                JsonTrees.MAX_DIGITS, "9"::repeat,
                JsonTrees.MAX_EXPONENT, n -> "1e" + n);
        edges.forEach((bound, payload) -> {
            assertThat(check(any, payload.apply(bound))).isEqualTo("valid");
            assertThat(check(any, payload.apply(bound + 1))).startsWith(COSTLY);
        });
        assertThat(check(any, "1e99999999999")).startsWith(COSTLY);
    }

    @Test
    void refusesASchemaThatIsTooCostlyToCompile() {
        String patterns = IntStream.range(0, 200)
                .mapToObj(i -> "{'pattern':'a{999}" + i + "'}")
                .collect(Collectors.joining(","));
        assertThatThrownBy(() -> json("{'allOf':[" + patterns + "]}")).hasMessageContaining("too complex to compile");
    }
}
