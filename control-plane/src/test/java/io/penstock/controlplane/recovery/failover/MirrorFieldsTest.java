package io.penstock.controlplane.recovery.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.StreamInfo;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Checks the column "mirror" of tests/stream-fields.csv. */
class MirrorFieldsTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @Test
    void aMirrorArchivesLikeItsOriginAndLeavesItsOtherMarksBehind() {
        ObjectNode origin = JSON.createObjectNode();
        ObjectNode metadata = origin.putObject("config").put("name", "S").putObject("metadata");
        ObjectNode kept = metadata.put("penstock.archive_after", "7d")
                .put("penstock.local_bytes", "1GB")
                .deepCopy();
        metadata.put("penstock.promotion", "1").put("_nats.ver", "2.15.3");

        assertThat(MirrorForm.of(new StreamInfo(origin), "west", null, false).get("metadata"))
                .isEqualTo(kept);
    }

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(files = "../tests/stream-fields.csv", delimiter = '|', quoteCharacter = '`')
    void aMirrorCopiesWhatTheTableSays(String field, String sample, String expected) throws IOException {
        JsonNode value = JSON.readTree(sample);
        ObjectNode origin = JSON.createObjectNode();
        origin.putObject("config").put("name", "S").set(field, value);

        if (expected.equals("refused")) {
            assertThatThrownBy(() -> MirrorForm.of(new StreamInfo(origin), "west", null, false))
                    .hasMessageContaining("mirror");
        } else {
            ObjectNode mirror = MirrorForm.of(new StreamInfo(origin), "west", null, false);
            assertThat(value.equals(mirror.get(field)) ? "kept" : "-").as(field).isEqualTo(expected);
        }
    }
}
