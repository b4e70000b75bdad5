package io.penstock.controlplane.clients.broker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.StreamConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The broker, the API document and tests/stream-fields.csv name the same fields. */
class ConfigFieldsTest {
    private static final JsonNode SCHEMAS = Configs.readDocument().at("/components/schemas");

    private static List<String> ofApi(String schema, String... except) {
        return SCHEMAS.get(schema)
                .get("properties")
                .propertyStream()
                .map(Map.Entry::getKey)
                .filter(name -> !List.of(except).contains(name))
                .toList();
    }

    private static List<String> ofBroker(Class<? extends Record> config, String... except) {
        return Arrays.stream(config.getRecordComponents())
                .map(field ->
                        field.getAccessor().getAnnotation(JsonProperty.class).value())
                .filter(name -> !List.of(except).contains(name))
                .toList();
    }

    @Test
    void theApiHasEveryFieldOfTheBroker() {
        assertThat(ofApi("StreamCreate", "deletion_protection", "archive_after", "local_bytes", "managed_fields"))
                .hasSameElementsAs(ofBroker(StreamConfig.class));
        assertThat(ofApi(
                        "ConsumerCreate",
                        "dead_letter_subject",
                        "key_token",
                        "key_limit",
                        "rate",
                        "hold",
                        "nak_delay",
                        "managed_fields"))
                .hasSameElementsAs(ofBroker(ConsumerConfig.class, "durable_name", "direct", "sourcing"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Stream", "Consumer"})
    void whatCanBeCreatedIsPatchedAndShown(String kind) {
        assertThat(ofApi(kind + "Patch")).hasSameElementsAs(ofApi(kind + "Create", "name"));
        assertThat(ofApi(kind)).containsAll(ofApi(kind + "Create"));
    }

    @Test
    void everyStreamFieldHasARowForFailoverRestoreAndMoveIn() throws IOException {
        assertThat(Files.readAllLines(Path.of("../tests/stream-fields.csv")))
                .filteredOn(line -> !line.startsWith("#"))
                .map(line -> line.substring(0, line.indexOf('|')).strip())
                .as("the rows of tests/stream-fields.csv")
                .containsExactlyInAnyOrderElementsOf(ofBroker(StreamConfig.class));
    }
}
