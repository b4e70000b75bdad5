package io.penstock.schema;

import static io.penstock.schema.Samples.bound;
import static io.penstock.schema.Samples.check;
import static io.penstock.schema.Samples.parse;
import static io.penstock.schema.Samples.problems;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.schema.check.CompiledBundle;
import io.penstock.schema.registry.SchemaParser;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every keyword counts, whatever draft its document names and however it is reached. */
class JsonDraftsTest {
    private static final String VIOLATION = "schema violation";
    private static final Reference API = new Reference("api", 1);
    private static final List<String> DRAFTS = List.of(
            "",
            "'$schema':'http://json-schema.org/draft-04/schema#',",
            "'$schema':'http://json-schema.org/draft-06/schema#',",
            "'$schema':'http://json-schema.org/draft-07/schema#',",
            "'$schema':'https://json-schema.org/draft/2019-09/schema',",
            "'$schema':'https://json-schema.org/draft/2020-12/schema',");

    private static Definition stored(String schema, Reference... references) {
        return new Definition(SchemaType.JSON, Samples.quoted(schema), List.of(references));
    }

    private static CompiledBundle referring(String schema, String api) {
        return bound(stored(schema, API), Map.of(1, stored(api)), Binding.Framing.PLAIN, null);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'prefixItems':[{'type':'number'}] | [1,'a'] | ['north']
            'prefixItems':[{'type':'number'}],'items':{'type':'string'} | [1,'a'] | [1,2]
            'prefixItems':[{}],'items':false | [1] | [1,2]
            'prefixItems':[{}],'additionalItems':false | [1] | [1,2]
            'prefixItems':[{}],'unevaluatedItems':false | [1] | [1,2]
            'allOf':[{'prefixItems':[{}],'additionalItems':{}}],'unevaluatedItems':false,'maxItems':2 | [1,2] | [1,2,3]
            'items':[{'type':'number'}],'additionalItems':false | [1] | [1,2]
            'items':[{'type':'number'}],'unevaluatedItems':false | [1] | [1,2]
            'items':[{'type':'number'}],'prefixItems':[{'minimum':1}] | [1] | [0]
            'allOf':[{'properties':{'a':{}}}],'unevaluatedProperties':false | {'a':1} | {'b':1}
            'unevaluatedProperties':false,'dependentSchemas':{'a':{'properties':{'a':{}}}} | {'a':1} | {'b':1}
            'dependentRequired':{'a':['b']} | {'a':1,'b':1} | {'a':1}
            'dependentSchemas':{'a':{'required':['b']}} | {'b':1} | {'a':1}
            'dependencies':{'a':['b']},'prefixItems':[{}] | {'b':1} | {'a':1}
            'contains':{'const':1},'minContains':2 | [1,1] | [1,2]
            'contains':{'const':1},'minContains':0,'maxContains':0 | [2] | [1]
            'propertyNames':{'maxLength':1} | {'a':1} | {'ab':1}
            'if':{'const':1},'then':false | 2 | 1
            'minimum':1,'exclusiveMinimum':true,'dependentRequired':{} | 2 | 1
            'exclusiveMinimum':1 | 2 | 1
            '$ref':'#/any','maxItems':0 | [] | [1]
            '$ref':'#/any','type':'string' | 'a' | 1
            """)
    void aStoredSchemaChecksWhatOnlyAnAddressLeadsTo(String rule, String valid, String invalid) {
        for (String draft : DRAFTS) {
            String parts = draft + "'any':{},'messages':{'m':{" + rule + "}}}";
            String id = draft.contains("04") ? "id" : "$id";
            String own = "{'" + id + "':'https://x.test/s','allOf':[{'$ref':'s#/messages/m'}]," + parts;
            for (CompiledBundle bundle :
                    List.of(referring("{'$ref':'api#/messages/m'}", "{" + parts), bound(stored(own)))) {
                assertThat(check(bundle, valid)).as(draft).isEqualTo("valid");
                assertThat(check(bundle, invalid)).as(draft).startsWith(VIOLATION);
            }
        }
    }

    @Test
    void aNewSchemaIsStoredAsWrittenAndChecksAllItsKeywords() {
        for (String draft : DRAFTS) {
            Definition schema = parse(
                    SchemaType.JSON,
                    "{" + draft + "'definitions':{'n':{}},'prefixItems':[{'$ref':'#/definitions/n','const':2}]}");
            assertThat(schema.content().contains("$schema")).isEqualTo(!draft.isEmpty());
            assertThat(check(bound(schema), "[2]")).isEqualTo("valid");
            assertThat(check(bound(schema), "[1]")).startsWith(VIOLATION);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"'prefixItems':5", "'prefixItems':[]", "'unevaluatedItems':'no'", "'minContains':'x'"})
    void aValueOfTheWrongKindLeavesTheOtherKeywordsOfAStoredSchema(String broken) {
        String schema = "{'dependentRequired':{'a':['b']},'items':{'type':'number'}," + broken + "}";
        CompiledBundle bundle = bound(stored(schema));

        assertThat(check(bundle, "[1]")).isEqualTo("valid");
        assertThat(check(bundle, "['a']")).startsWith(VIOLATION);
        assertThat(check(bundle, "{'a':1}")).startsWith(VIOLATION);
        assertThatThrownBy(() -> parse(SchemaType.JSON, schema)).hasMessageContaining(broken.split("'", -1)[1]);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'$ref':'#/none'} | cannot be resolved
            {'not':{'$ref':'other'}} | nothing is fetched
            {'pattern':'(a)\\\\1'} | backreferences
            {'patternProperties':{'(a)\\\\1':{}}} | backreferences
            {'$dynamicRef':'#a'} | not supported
            """)
    void whatCannotBeCompiledRefusesOnlyTheMessagesThatReachIt(String broken, String cause) {
        String schema = "{'prefixItems':[{'type':'number'}," + broken + "],'dependentRequired':{'a':['b']}}";
        Definition imported = SchemaParser.parseImported(SchemaType.JSON, Samples.quoted(schema), List.of(), Map.of())
                .definition();
        CompiledBundle bundle = bound(imported);

        assertThat(check(bundle, "[1]")).isEqualTo("valid");
        assertThat(check(bundle, "['a']")).startsWith(VIOLATION);
        assertThat(check(bundle, "{'a':1}")).startsWith(VIOLATION);
        assertThat(check(bundle, "[1,2]")).startsWith(VIOLATION).contains("$[1]", cause);
        assertThat(problems(stored("{'prefixItems':[{'type':'number'},{'properties':{'a':{}}}]}"), imported, Map.of()))
                .isEqualTo("none");
        assertThat(problems(imported, stored("{'type':'array','items':{'const':1}}"), Map.of()))
                .contains("$[1]");
        assertThatThrownBy(() -> parse(SchemaType.JSON, schema)).hasMessageContaining(cause);
        assertThatThrownBy(() -> parse(SchemaType.JSON, "{'$ref':'api'}", Map.of(1, imported), API))
                .hasMessageContaining(cause);
    }

    @Test
    void laterKeywordsDoNotTakeTheStepsOfAStoredSchema() {
        String own = "'properties':{'own':{'allOf':" + patterns("a", 60) + "}}";
        String fits = "{" + own + ",'prefixItems':" + patterns("b", 60) + "}";
        assertThatThrownBy(() -> parse(SchemaType.JSON, fits)).hasMessageContaining("too complex");
        assertThat(check(bound(stored(fits)), "[1]")).isEqualTo("valid");
        assertThat(check(bound(stored(fits)), "['a']")).contains("does not match");

        CompiledBundle huge = bound(stored("{'properties':{'a':{'prefixItems':" + patterns("b", 200) + "}}}"));
        assertThat(check(huge, "{'b':[1]}")).isEqualTo("valid");
        assertThat(check(huge, "{'a':[1]}")).contains("unusable prefixItems", "steps");
    }

    private static String patterns(String letter, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "{'pattern':'" + letter + "{999}" + i + "'}")
                .collect(Collectors.joining(",", "[", "]"));
    }

    @Test
    void defsOfAnEarlierDraftAreCompiledOnlyToFindAName() {
        assertThat(check(bound(stored("{'$defs':{'unused':{'$ref':'#/none'}}}")), "1"))
                .isEqualTo("valid");
        Definition anchored = parse(SchemaType.JSON, "{'$defs':{'n':{'$anchor':'n','const':1}},'items':{'$ref':'#n'}}");
        assertThat(check(bound(anchored), "[1,2]")).contains("at $[1]");
    }

    @Test
    void anIdBesideAReferenceMovesItOnlyInLaterDrafts() {
        String schema = "'$id':'https://x.test/a/s','items':{'$id':'https://x.test/b/s','$ref':'n'},'definitions':{"
                + "'a':{'$id':'https://x.test/a/n','const':'a'},'b':{'$id':'https://x.test/b/n','const':'b'}}}";
        assertThat(check(bound(stored("{" + schema)), "['a']")).isEqualTo("valid");
        assertThat(check(bound(stored("{" + DRAFTS.getLast() + schema)), "['b']"))
                .isEqualTo("valid");
        for (String inside : List.of("", ",'definitions':{'n':{'const':1}}")) {
            String outside = inside.isEmpty() ? "'definitions':{'n':{'const':1}}," : "";
            String pointing = "{" + outside + "'items':{'$id':'i','$ref':'#/definitions/n'" + inside + "}}";
            assertThat(check(bound(stored(pointing)), "[1,2]")).contains("at $[1]");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'prefixItems':[{}]} | {'prefixItems':[{}],'additionalItems':false}
            {'items':[{}]} | {'items':[{}],'prefixItems':[false]}
            {'contains':{}} | {'contains':{},'minContains':2}
            {'definitions':{'n':{}},'$ref':'#/definitions/n'} | {'definitions':{'n':{}},'$ref':'#/definitions/n','minimum':1}
            """)
    void aComparisonSeesTheKeywordsOfOtherDrafts(String wide, String narrow) {
        assertThat(problems(stored(narrow), stored(wide), Map.of())).isNotEqualTo("none");
        assertThat(problems(stored(narrow), stored(narrow), Map.of())).isEqualTo("none");
    }
}
