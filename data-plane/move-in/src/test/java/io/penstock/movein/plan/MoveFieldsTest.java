package io.penstock.movein.plan;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Checks the move-in columns of tests/stream-fields.csv. */
class MoveFieldsTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(files = "../../tests/stream-fields.csv", delimiter = '|', quoteCharacter = '`')
    void eachStageHasWhatTheTableSays(String field, String sample, ArgumentsAccessor row) throws IOException {
        JsonNode value = JSON.readTree(sample);
        ObjectNode origin = JSON.createObjectNode().put("created", "2026-01-01T00:00:00Z");
        origin.putObject("config").put("name", "S").set(field, value);

        List<ObjectNode> stages = List.of(
                StreamConfigs.mirror(origin, 3, "api"),
                StreamConfigs.restored(origin, 3),
                StreamConfigs.atTarget(origin, 3));
        stages.forEach(
                config -> config.withObjectProperty("metadata").remove(List.of(Marks.ORIGIN, "penstock.suspended")));

        assertThat(stages)
                .map(config -> value.equals(config.get(field)) ? "kept" : "-")
                .as(field)
                .containsExactly(row.getString(5), row.getString(6), row.getString(7));
    }
}
