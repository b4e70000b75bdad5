package io.penstock.controlplane.streams.schedule;

import static io.penstock.controlplane.testing.Refusals.refusal;
import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.testing.SampleOf;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduleFormTest {
    private static final StreamAccess.Found STREAM = stream("allow_msg_ttl:true");

    @Test
    void aRepeatingScheduleOutlastsMaxAgeOrIsRefused() {
        var daily = form("ttl:''", null);
        assertThat(ScheduleForm.draft(stream("allow_msg_ttl:true,max_age:1000000000"), daily)
                        .headers())
                .containsEntry("Nats-TTL", "never");
        assertThatThrownBy(() -> ScheduleForm.draft(stream("max_age:1000000000"), daily))
                .hasMessageContaining("set allow_msg_ttl");
    }

    @Test
    void everyFieldBecomesItsHeaderAndIsReadBack() {
        var draft = ScheduleForm.draft(
                STREAM,
                form(
                        "zone:'Europe/Berlin',source:'r.last',ttl:'5s',rollup:true,payload:'AP8=',encoding:'base64'",
                        Map.of("Own", "x")));
        assertThat(draft.headers())
                .isEqualTo(Map.of(
                        "Nats-Schedule",
                        "@daily",
                        "Nats-Schedule-Target",
                        "r.due",
                        "Nats-Schedule-Time-Zone",
                        "Europe/Berlin",
                        "Nats-Schedule-Source",
                        "r.last",
                        "Nats-Schedule-TTL",
                        "5s",
                        "Nats-Schedule-Rollup",
                        "sub",
                        "Own",
                        "x"));
        assertThat(draft.payload()).containsExactly(0, -1);
        assertThat(ScheduleForm.view(draft.stored("1", null), null))
                .extracting("pattern", "target", "timeZone", "source", "ttl", "rollup")
                .containsExactly("@daily", "r.due", "Europe/Berlin", "r.last", "5s", true);
        assertThat(ScheduleForm.draft(STREAM, form("ttl:''", null)).headers())
                .containsOnlyKeys("Nats-Schedule", "Nats-Schedule-Target");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            target:'r.plan' | target
            target:'elsewhere' | target
            target:'r.*' | target
            source:'r.*' | source
            pattern:' ' | pattern
            zone:'Europe/Zürich' | time_zone
            ttl:'1s' |
            ttl:'999ms' | ttl
            ttl:'soon' | ttl
            payload:'!',encoding:'base64' | payload
            """)
    void refusesAValueAtItsField(String fields, String field) {
        assertThat(refusal(() -> ScheduleForm.draft(STREAM, form(fields, null))))
                .isEqualTo(field);
    }

    @ParameterizedTest
    @CsvSource({
        "Own, x, 4096,",
        "Own, x, 4097, headers",
        "Own, é, 2049, headers",
        "NATS-Rollup, x, 1, headers",
        "a:b, x, 1, headers"
    })
    void ownHeadersAreBoundedInBytesAndAreNotTheBrokers(String name, String letter, int length, String field) {
        assertThat(refusal(() -> ScheduleForm.draft(STREAM, form("", Map.of(name, letter.repeat(length))))))
                .isEqualTo(field);
    }

    @Test
    void theStreamMustAcknowledgeAndAllowALifetime() {
        assertThat(refusal(() -> ScheduleForm.draft(stream("allow_msg_ttl:false"), form("ttl:'5s'", null))))
                .isEqualTo("STATE_CONFLICT");
        assertThat(refusal(() -> ScheduleForm.draft(stream("no_ack:true"), form("", null))))
                .isEqualTo("STATE_CONFLICT");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            pattern:'@every 1s' | true
            pattern:'@every 999ms' | false
            pattern:'@at 2020-01-01T09:00:00Z' | true
            pattern:'0 30 9 * * mon-fri',zone:'Europe/Berlin' | true
            pattern:'30 9 * * mon-fri' | false
            pattern:'0 0 0 30 2 *' | false
            pattern:'@every 1h',zone:'Europe/Berlin' | false
            zone:'Europe/Nowhere' | false
            source:'r.last' | true
            source:'elsewhere' | false
            source:'r.plan' | false
            source:'r.due' | false
            """)
    void aDryRunChecksThePatternTheZoneAndTheSource(String fields, boolean accepted) {
        var draft = ScheduleForm.draft(STREAM, form(fields, null));
        assertThat(refusal(() -> ScheduleForm.requireAccepted(STREAM, draft, SampleOf.START)) == null)
                .as(fields)
                .isEqualTo(accepted);
    }

    private static StreamAccess.Found stream(String setting) {
        return new StreamAccess.Found(
                "acct", new StreamInfo(json("config:{name:'R',subjects:['r.>']," + setting + "}")), false);
    }

    private static ScheduleResource.ScheduleCreate form(String fields, Map<String, String> headers) {
        JsonNode given = json(fields);
        return new ScheduleResource.ScheduleCreate(
                "r.plan",
                given.path("pattern").asText("@daily"),
                given.path("target").asText("r.due"),
                given.path("zone").textValue(),
                given.path("source").textValue(),
                given.path("ttl").textValue(),
                given.path("rollup").asBoolean(),
                headers,
                given.path("payload").textValue(),
                given.path("encoding").textValue(),
                null);
    }
}
