package io.penstock.protocol.jetstream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests are read by the rules of Go's encoding/json. */
class RequestReaderTest {
    private static final Map<String, Class<?>> TYPES = Map.of(
            "stream",
            StreamConfig.class,
            "consumer",
            ConsumerConfig.class,
            "get",
            MessageGetRequest.class,
            "pull",
            PullRequest.class);

    private static byte[] bytes(String json) {
        return json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    private static <T> T read(String json, Class<T> type) throws InvalidJsonException {
        return JetStreamJson.read(bytes(json), type, true);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            stream   | {'name':1}                        | number into Go struct field StreamConfigRequest.StreamConfig.name of type string
            stream   | {'name':{}}                       | cannot unmarshal object
            stream   | {'name':[]}                       | cannot unmarshal array
            stream   | {'max_msgs':true}                 | cannot unmarshal bool
            stream   | {'subjects':'a'}                  | of type []string
            stream   | {'metadata':[]}                   | of type map[string]string
            stream   | {'max_msg_size':2147483648}       | of type int32
            stream   | {'max_msgs':9223372036854775808}  | of type int64
            stream   | {'storage':1}                     | can not unmarshal
            stream   | {'placement':{'pedantic':true}}   | unknown field "pedantic"
            consumer | {'pedantic':true}                 | unknown field "pedantic"
            get      | {'seq':-1}                        | number -1 into Go struct field JSApiMsgGetRequest.seq of type uint64
            get      | {'seq':18446744073709551616}      | of type uint64
            get      | {'start_time':1}                  | input is not a JSON string
            get      | {'start_time':'soon'}             | parsing time "soon"
            pull     | {'batch':1.0}                     | number 1.0 into Go struct field JSApiConsumerGetNextRequest.batch
            """)
    void refusesAValueOfAnotherType(String type, String json, String reason) {
        assertThatThrownBy(() -> read(json, TYPES.get(type)))
                .isInstanceOf(InvalidJsonException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void numbersAtTheEdgeOfTheirTypeAreTaken() throws InvalidJsonException {
        assertThat(read("{'seq':18446744073709551615}", MessageGetRequest.class).seq())
                .isEqualTo(Long.MAX_VALUE);
        assertThat(read("{'batch':4294967297}", PullRequest.class).batch()).isEqualTo(Integer.MAX_VALUE);
        assertThat(read("{'max_msg_size':2147483647,'Pedantic':true}", StreamConfig.class)
                        .maxMsgSize())
                .isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void aRepeatedFieldReplacesAValueAndExtendsAnObject() throws InvalidJsonException {
        ConsumerConfig config = read("""
                {'name':'a','NAME':'b','name':null,'max_deliver':3,'max_deliver':null,'metadata':{'k':'1'},
                 'priority_groups':['g'],'priority_groups':null,'backoff':[5,null],'filter_subjects':[null]}
                null {'metadata':{'l':null},'description':'\\ud800 \\ud83d\\ude00'}""", ConsumerConfig.class);
        assertThat(config.name()).isEqualTo("b");
        assertThat(config.maxDeliver()).isEqualTo(3);
        assertThat(config.metadata()).isEqualTo(Map.of("k", "1", "l", ""));
        assertThat(config.priorityGroups()).isEmpty();
        assertThat(config.backoff()).containsExactly(5L, 0L);
        assertThat(config.filterSubjects()).containsExactly("");
        assertThat(config.description().codePoints()).containsExactly(0xFFFD, 0x20, 0x1F600);
    }

    @Test
    void aPullIsExactlyOneValueWithAnyFields() throws InvalidJsonException {
        assertThat(JetStreamJson.readOne(bytes("{'other':{'batch':1},'batch':2}"), PullRequest.class)
                        .batch())
                .isEqualTo(2);
        assertThatThrownBy(() -> JetStreamJson.readOne(bytes("{} {}"), PullRequest.class))
                .hasMessage("invalid character '{' after top-level value");
        assertThatThrownBy(() -> JetStreamJson.readOne(bytes(" "), PullRequest.class))
                .hasMessage("unexpected end of JSON input");
    }

    @Test
    void aConsumersBuilderSetsTheFieldsOfTheSameName() throws InvalidJsonException {
        ConsumerConfig built = read("{}", ConsumerConfig.class).toBuilder()
                .description("d")
                .filterSubject("f")
                .replayPolicy(ReplayPolicy.ORIGINAL)
                .rateLimitBps(8)
                .sampleFreq("9")
                .headersOnly(true)
                .deliverGroup("q")
                .memStorage(true)
                .priorityGroups(List.of("g"))
                .build();
        assertThat(built).isEqualTo(read("""
                {'description':'d','filter_subject':'f','replay_policy':'original','rate_limit_bps':8,'sample_freq':'9',
                 'headers_only':true,'deliver_group':'q','mem_storage':true,'priority_groups':['g']}""", ConsumerConfig.class));
    }
}
