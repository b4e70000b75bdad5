package io.penstock.jetstream.sourcing;

import static io.penstock.jetstream.Answers.error;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.state.source.SourcePositions;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceRulesTest {
    private final TestingSimNode node = new TestingSimNode().start();

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        10143 | 'mirror':{'name':'O'},'first_seq':5
        10034 | 'mirror':{'name':'O'},'subjects':['x']
        10031 | 'mirror':{'name':'O'},'sources':[{'name':'P'}]
        10173 | 'mirror':{'name':'O'},'allow_msg_counter':true
        10198 | 'mirror':{'name':'O'},'allow_atomic':true
        10209 | 'mirror':{'name':'O'},'allow_batched':true
        10186 | 'mirror':{'name':'O'},'allow_msg_schedules':true
        10213 | 'mirror':{'name':'O','consumer':{'name':'c','deliver_subject':'d.*'}}
        10150 | 'mirror':{'name':'O','filter_subject':'a','subject_transforms':[{'src':'a'}]}
        10151 | 'mirror':{'name':'O','subject_transforms':[{'src':'a..b'}]}
        10154 | 'mirror':{'name':'O','subject_transforms':[{'src':'a.*','dest':'b.$2'}]}
        10152 | 'mirror':{'name':'O','subject_transforms':[{'src':'a.*'},{'src':'*.b'}]}
        10142 | 'mirror':{'name':'a.b'}
        10030 | 'mirror':{'name':'O'},'max_msg_size':99
        10024 | 'mirror':{'name':'O','external':{'api':'a','deliver':'d.*'}}
        10021 | 'mirror':{'name':'O','external':{'api':'$JS.API'}}
        10052 | 'mirror':{'name':'O','external':{'api':'a.>'}}
        10052 | 'mirror':{'name':'X'}
        10052 | 'sources':[{'name':'X','external':{}}]
        10052 | 'mirror_direct':true
        10187 | 'sources':[{'name':'O'}],'allow_msg_schedules':true
        10141 | 'sources':[{'name':''}]
        10140 | 'sources':[{'name':'O'},{'name':'O','opt_start_seq':2}]
        10144 | 'sources':[{'name':'O','filter_subject':'a','subject_transforms':[{'src':'a'}]}]
        10145 | 'sources':[{'name':'O','filter_subject':'a b'}]
        10147 | 'sources':[{'name':'O','subject_transforms':[{'src':'a.*'},{'src':'a.b'}]}]
        10215 | 'sources':[{'name':'O','opt_start_seq':2,'consumer':{'name':'c','deliver_subject':'d'}}]
        10046 | 'sources':[{'name':'O'}],'max_msg_size':99
        0     | 'sources':[{'name':'O','filter_subject':'a'},{'name':'O','filter_subject':'b'},{'name':'later'}]
        """)
    void answersAConfigurationWith(int code, String config) {
        node.create("O", "'max_msg_size':100");
        assertThat(error(node.create("X", config))).isEqualTo(code);
    }

    @Test
    void aCopyGetsNoSubjectAndNoDuplicateWindowAndAMirrorItsOriginsDirectGet() {
        node.create("O", "'allow_direct':true");
        JsonNode config = node.create("M", "'mirror':{'name':'O'}").get("config");
        assertThat(config.has("subjects")).isFalse();
        assertThat(config.path("duplicate_window").asLong()).isZero();
        assertThat(config.get("mirror_direct").asBoolean()).isTrue();
        assertThat(error(node.update("M", "'mirror':{'name':'O','opt_start_seq':2}")))
                .isEqualTo(10055);
        assertThat(error(node.update("O", "'mirror':{'name':'P'}"))).isEqualTo(10055);
        assertThat(error(node.update("MISSING", "'mirror':{'name':'a.b'}"))).isEqualTo(10142);
    }

    @Test
    void refusesCyclesButNotStreamsThatExchangeDifferentSubjects() {
        node.create("A", "'subjects':['a'],'sources':[{'name':'B','filter_subject':'b'}]");
        assertThat(error(node.create("B", "'subjects':['b'],'sources':[{'name':'A','filter_subject':'a'}]")))
                .isZero();
        assertThat(node.update("A", "'subjects':['a'],'sources':[{'name':'B'}]")
                        .at("/error/description")
                        .asText())
                .isEqualTo("detected cycle");
        node.create("C", "'mirror':{'name':'D'}");
        node.create("D", "'sources':[{'name':'E'}]");
        assertThat(error(node.create("E", "'sources':[{'name':'C'}]"))).isEqualTo(10052);
        assertThat(error(node.create("DIAMOND", "'sources':[{'name':'D'},{'name':'C'}]")))
                .isZero();
    }

    @Test
    void boundsTheNumberOfSources() {
        Function<Integer, String> sources = count -> IntStream.range(0, count)
                .mapToObj(i -> "{'name':'O" + i + "'}")
                .collect(Collectors.joining(",", "'sources':[", "]"));
        assertThat(error(node.create("X", sources.apply(SourcePositions.MAX_SOURCES + 1))))
                .isEqualTo(10052);
        assertThat(error(node.create("X", sources.apply(SourcePositions.MAX_SOURCES))))
                .isZero();
    }

    @Test
    void boundsTheNumberOfTransforms() {
        String transforms =
                IntStream.range(0, 256).mapToObj(i -> "{'src':'s" + i + "'}").collect(Collectors.joining(","));
        Function<Integer, String> sources = count -> IntStream.range(0, count)
                .mapToObj(i -> "{'name':'O" + i + "','subject_transforms':[" + transforms + "]}")
                .collect(Collectors.joining(",", "'sources':[", "]"));
        assertThat(error(node.create(
                        "X", "'mirror':{'name':'O','subject_transforms':[{'src':'more'}," + transforms + "]}")))
                .isEqualTo(10052);
        assertThat(error(node.create("X", sources.apply(17)))).isEqualTo(10052);
        assertThat(error(node.create("X", sources.apply(16)))).isZero();
    }
}
