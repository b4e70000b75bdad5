package io.penstock.controlplane.recovery.snapshot;

import static io.penstock.controlplane.testing.Refusals.refusal;
import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.StreamInfo;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;

/** What a restored stream keeps, including the column "quiet copy" of tests/stream-fields.csv. */
class RestoreFieldsTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(files = "../tests/stream-fields.csv", delimiter = '|', quoteCharacter = '`')
    void onlyAQuietCopyLosesFields(String field, String sample, ArgumentsAccessor row) throws IOException {
        ObjectNode taken = JSON.createObjectNode().put("name", "S").set(field, JSON.readTree(sample));

        assertThat(outcome(taken, field, "COPY", false)).as(field).isEqualTo(row.getString(4));
        assertThat(outcome(taken, field, taken.get("name").asText(), true))
                .as(field)
                .isEqualTo("kept");
    }

    private static String outcome(ObjectNode taken, String field, String name, boolean keepSettings) {
        ObjectNode config = RestoreForm.config(
                "snapshot", taken, new SnapshotResource.SnapshotRestoreRequest(name, null, keepSettings, null));
        config.withObjectProperty("metadata").remove(StreamInfo.RESTORED_FROM);
        return taken.get(field).equals(config.get(field)) ? "kept" : "-";
    }

    @Test
    void aRestoredBucketShowsClientsTheReplicasThatTheyDeclared() {
        ObjectNode config = RestoreForm.config(
                "snapshot",
                json("name:'KV_B',num_replicas:3,metadata:{'_nats.replicas.shown':'1','_nats.ver':'2'}"),
                new SnapshotResource.SnapshotRestoreRequest("KV_B", null, null, null));
        assertThat(config.path("metadata").toString())
                .contains("\"_nats.replicas.shown\":\"1\"")
                .doesNotContain("_nats.ver");
    }

    @Test
    void givenSubjectsAndSizeReplaceTheKeptOnes() {
        ObjectNode config = RestoreForm.config(
                "snapshot",
                json("name:'S',subjects:['old'],max_bytes:1"),
                new SnapshotResource.SnapshotRestoreRequest("COPY", List.of("a.>", "b"), true, 500L));
        assertThat(config.path("subjects").valueStream().map(JsonNode::asText)).containsExactly("a.>", "b");
        assertThat(config.path("max_bytes").asLong()).isEqualTo(500);
    }

    @ParameterizedTest
    @CsvSource({"100, 100,", "99, 100, max_bytes", "-1, 100,", "0, 0, max_bytes"})
    void aByteLimitMustHoldTheSnapshot(long maxBytes, long streamBytes, String field) {
        assertThat(refusal(() -> RestoreForm.requireRoom(maxBytes, streamBytes)))
                .isEqualTo(field);
    }

    @ParameterizedTest
    @CsvSource({"KV_B, , true,", "KV_B, , false, keep_settings", "KV_B, a, , subjects", "COPY, a, false,"})
    void aBucketKeepsAllSettingsUnderItsOwnName(String name, String subject, Boolean keep, String field) {
        var form = new SnapshotResource.SnapshotRestoreRequest(
                name, subject == null ? null : List.of(subject), keep, null);
        assertThat(refusal(() -> RestoreForm.config("snapshot", json("name:'KV_B'"), form)))
                .isEqualTo(field);
    }
}
