package io.penstock.admin.backup.streams;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.admin.support.Json;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** A backup holds every field of tests/stream-fields.csv. */
class BackupFieldsTest {
    @ParameterizedTest(name = "{0}")
    @CsvFileSource(files = "../../tests/stream-fields.csv", delimiter = '|', quoteCharacter = '`')
    void aStreamsPartKeepsTheField(String field, String sample) throws IOException {
        ObjectNode info = Json.object();
        info.putObject("config").set(field, Json.MAPPER.readTree(sample));
        ByteArrayOutputStream part = new ByteArrayOutputStream();

        new StreamPart(StreamPart.configOf(info), Json.object()).writeTo(part);

        assertThat(StreamPart.readFrom(new ByteArrayInputStream(part.toByteArray()))
                        .config())
                .isEqualTo(info.get("config"));
    }
}
