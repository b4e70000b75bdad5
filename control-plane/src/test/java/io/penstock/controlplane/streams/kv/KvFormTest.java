package io.penstock.controlplane.streams.kv;

import static io.penstock.controlplane.testing.Refusals.refusal;
import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a bucket's settings become its stream's. Durations are in nanoseconds. */
class KvFormTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            history:64 | max_msgs_per_subject:64
            max_value_size:512 | max_msg_size:512
            max_bytes:4096 | max_bytes:4096
            limit_marker_ttl:5000000000 | subject_delete_marker_ttl:5000000000,allow_msg_ttl:true
            ttl:100000000 | max_age:100000000,duplicate_window:100000000
            ttl:3600000000000 | max_age:3600000000000,duplicate_window:120000000000
            compression:true | compression:'s2'
            republish:{dest:'out.>'} | republish:{dest:'out.>'}
            """)
    void aSettingReachesTheStreamAndIsReadBack(String setting, String stream) {
        assertHas(created(setting), stream);
        assertHas(KvForm.KV.patch(created(""), json(setting)), stream);
        assertHas(KvForm.KV.settings(created(setting)), setting);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            history:null | max_msgs_per_subject:1
            max_value_size:null | max_msg_size:-1
            max_bytes:null | max_bytes:-1
            limit_marker_ttl:null | subject_delete_marker_ttl:0
            compression:null | compression:'none'
            sources:null | sources:[]
            """)
    void aClearedSettingGetsItsDefaultAndChangesNothingElse(String setting, String patch) {
        assertThat(KvForm.KV.patch(created(""), json(setting)).toString())
                .isEqualTo(json(patch).toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            history:65 | history
            ttl:0 |
            ttl:-1 | ttl
            ttl:99999999 | ttl
            sources:['A'] | sources
            sources:[{name:'A',filter_subject:'$KV.AB.>'}] | filter_subject
            """)
    void refusesASettingAtItsField(String setting, String field) {
        assertThat(refusal(() -> created(setting))).isEqualTo(field);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            name:'A' | $KV.A.> | $KV.B.>
            name:'A',filter_subject:'$KV.A.*.x.*' | $KV.A.*.x.* | $KV.B.{{wildcard(1)}}.x.{{wildcard(2)}}
            name:'A',subject_transforms:[{src:'$KV.A.>',dest:'$KV.B.a.>'}] | $KV.A.> | $KV.B.a.>
            """)
    void aSourceRenamesItsKeysAndIsShownAsItWasGiven(String source, String from, String to) {
        String given = "sources:[{" + source + "}]";
        assertHas(
                created(given),
                "sources:[{name:'KV_A',subject_transforms:[{src:'%s',dest:'%s'}]}]".formatted(from, to));
        assertHas(KvForm.KV.settings(created(given)), given);
    }

    @Test
    void aMirrorKeepsItsOriginAndItsOriginsKeys() {
        ObjectNode mirror = created("mirror:{name:'A'}");
        assertThat(KvForm.keyPrefix(mirror)).isEqualTo("$KV.A.");
        assertThat(refusal(() -> KvForm.KV.patch(mirror, json("mirror:{name:'A'}"))))
                .isNull();
        assertThat(refusal(() -> KvForm.KV.patch(mirror, json("mirror:{name:'C'}"))))
                .isEqualTo("mirror");
        assertThat(refusal(() -> KvForm.KV.patch(mirror, json("mirror:null")))).isEqualTo("STATE_CONFLICT");
    }

    @Test
    void aMirrorUnderItsOriginsNameIsPromotedInPlaceUnlessItIsForFailover() {
        ObjectNode mirror = created("mirror:{name:'B',external:{api:'other'}}");
        assertHas(KvForm.KV.patch(mirror, json("mirror:null")), "mirror:null,subjects:['$KV.B.>']");
        mirror.putObject("metadata").put("penstock.failover", "true");
        assertThat(refusal(() -> KvForm.KV.patch(mirror, json("mirror:null")))).isEqualTo("STATE_CONFLICT");
    }

    private static ObjectNode created(String settings) {
        return KvForm.KV.stream("B", json(settings));
    }

    /** Compares text, since an int node never equals a long node. */
    private static void assertHas(JsonNode actual, String fields) {
        json(fields)
                .properties()
                .forEach(field -> assertThat(actual.path(field.getKey()).toString())
                        .as(field.getKey())
                        .isEqualTo(field.getValue().toString()));
    }
}
