package io.penstock.controlplane.recovery.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.StreamInfo;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Checks the column "quiet copy" of tests/stream-fields.csv. */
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
}
