package io.penstock.controlplane.provisioning.sharing;

import static io.penstock.controlplane.testing.Refusals.refusal;
import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The last column is the refused field, if any. */
class SharingRulesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            service | response:'chunked',latency:'l',trace:true |
            stream | response:'chunked' | response_type
            stream | latency:'l' | service_latency
            stream | trace:true | allow_trace
            service | latency:'l.*' | service_latency.subject
            """)
    void onlyAServiceExportHasResponsesLatencyAndTraces(String type, String options, String field) {
        ExportEntity row = export(type, "a");
        row.responseType = json(options).path("response").textValue();
        row.latencySubject = json(options).path("latency").textValue();
        row.allowTrace = json(options).has("trace");
        assertThat(refusal(() -> SharingRules.check(row, List.of(), true))).isEqualTo(field);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a.b | false | 0 |
            a.* | false | 0 | subject
            $SYS | true | 0 | subject
            *.a | true | 1 |
            a.* | true | 2 |
            a.* | true | 1 | account_token_position
            a.* | true | 3 | account_token_position
            a.> | true | 2 | account_token_position
            """)
    void anExportsSubjectFitsTheLimitsAndTheTokenPosition(
            String subject, boolean wildcards, int position, String field) {
        ExportEntity row = export("stream", subject);
        row.accountTokenPosition = position;
        assertThat(refusal(() -> SharingRules.check(row, List.of(), wildcards))).isEqualTo(field);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a.> | b.> |
            a.*.* | b.$2.$1 |
            a.* | b.* |
            a.> | b | local_subject
            a | b.> | local_subject
            a.* | b | local_subject
            a.* | b.$0 | local_subject
            a.* | b.$2 | local_subject
            a.* | b.*.$1 | local_subject
            a.*.* | b.$1.$1 | local_subject
            a.*.* | b.$1.* | local_subject
            a.*.* | b.$2.* |
            a.* | b.*.{{partition(2,1)}} | local_subject
            $JS.API.*.> | |
            größe.* | café.* |
            > | b.> |
            a.$1 | | subject
            """)
    void aLocalSubjectUsesTheWildcardsOfTheSubject(String subject, String local, String field) {
        assertThat(refusal(() -> SharingRules.check(imported("new", "stream", "A", subject, local), List.of())))
                .isEqualTo(field);
    }

    @ParameterizedTest
    @CsvSource({"stream, share_connection_info", "service, allow_trace"})
    void anImportRefusesTheOptionOfTheOtherType(String type, String field) {
        ImportEntity row = imported("new", type, "A", "a", null);
        row.shareConnectionInfo = true;
        row.allowTrace = true;
        assertThat(refusal(() -> SharingRules.check(row, List.of()))).isEqualTo(field);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            new | service | A | a.b | local_subject
            new | service | A | a.> | local_subject
            new | service | A | b.* |
            new | service | B | a.* |
            old | service | A | a.* |
            new | stream | A | a.* |
            """)
    void serviceImportsFromOneAccountDoNotContainEachOther(
            String id, String type, String from, String subject, String field) {
        List<ImportEntity> others = List.of(imported("old", "service", "A", "a.*", null));
        assertThat(refusal(() -> SharingRules.check(imported(id, type, from, subject, null), others)))
                .isEqualTo(field);
    }

    private static ExportEntity export(String type, String subject) {
        ExportEntity row = new ExportEntity();
        row.type = type;
        row.subject = subject;
        return row;
    }

    private static ImportEntity imported(String id, String type, String from, String subject, String local) {
        ImportEntity row = new ImportEntity();
        row.id = id;
        row.type = type;
        row.remotePublicKey = from;
        row.subject = subject;
        row.localSubject = local;
        return row;
    }
}
