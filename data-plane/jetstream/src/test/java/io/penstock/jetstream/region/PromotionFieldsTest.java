package io.penstock.jetstream.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Checks the samples and the column "promotion" of tests/stream-fields.csv. */
class PromotionFieldsTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    private static StreamConfig with(String field, String sample) throws IOException, InvalidJsonException {
        ObjectNode config = JSON.createObjectNode().put("name", "S");
        config.putArray("subjects").add("s.>");
        config.set(field, JSON.readTree(sample));
        return JetStreamJson.read(JSON.writeValueAsBytes(config), StreamConfig.class, true);
    }

    private static String valueOf(StreamConfig config, String field) {
        return JetStreamJson.tree(config).path(field).toString();
    }

    /** Promotion and restore both pass a configuration through its builder. */
    @ParameterizedTest(name = "{0}")
    @CsvFileSource(files = "../../tests/stream-fields.csv", delimiter = '|', quoteCharacter = '`')
    void theBuilderKeepsTheField(String field, String sample) throws IOException, InvalidJsonException {
        assertThat(valueOf(with(field, sample).toBuilder().build(), field))
                .as(field)
                .isEqualTo(sample)
                .isNotEqualTo(valueOf(StreamConfig.builder().build(), field));
    }

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(files = "../../tests/stream-fields.csv", delimiter = '|', quoteCharacter = '`')
    void promotionTakesOverWhatTheTableSays(String field, String sample, ArgumentsAccessor row)
            throws IOException, InvalidJsonException {
        StreamConfig origin = with(field, sample);
        StreamConfig mirror = with("mirror", "{\"name\":\"ORIGIN\"}");
        String expected = row.getString(3);

        if (expected.equals("refused")) {
            assertThatThrownBy(() -> PromoteRequest.promoted(mirror, List.of(), _ -> origin))
                    .hasMessageContaining("can not be promoted");
        } else {
            StreamConfig promoted = PromoteRequest.promoted(mirror, List.of(), _ -> origin);
            assertThat(valueOf(promoted, field).equals(sample) ? "kept" : "-")
                    .as(field)
                    .isEqualTo(expected);
        }
    }
}
