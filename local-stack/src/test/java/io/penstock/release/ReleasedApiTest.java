package io.penstock.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client of the released OpenAPI document works with the present one: docs/internals/release-fixtures.md. */
class ReleasedApiTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    private static JsonNode released(String release) throws IOException {
        try (InputStream in =
                new GZIPInputStream(Files.newInputStream(Path.of("../tests/releases", release, "openapi.json.gz")))) {
            return JSON.readTree(in);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"096f7c5", "8a3009f", "f0606c88", "f74a985a", "3b18ff09", "306e877b", "46cede61"})
    void nothingIsRemovedRetypedOrNewlyRequired(String release) throws IOException {
        JsonNode present = JSON.readTree(
                Path.of("../control-plane/src/main/openapi/openapi.json").toFile());
        assertThat(ApiBreaks.between(released(release), present)).isEmpty();
    }

    /** Each row sets one field of the released document, or removes it where it gives no value. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /paths/~1v1~1projects~1{project}                          | patch       |                        | patch /v1/projects/{project}: removed
            /components/schemas/Project/properties                    | description |                        | Project.description: removed
            /components/schemas/ProjectPatch/properties               | description |                        | ProjectPatch.description: removed
            /components/schemas/Project/properties/description        | type        | ["string","null"]      | Project.description: type
            /components/schemas/StreamPatch/properties/max_msgs       | type        | "integer"              | StreamPatch.max_msgs: type
            /components/schemas/ProjectCreate/properties/environment  | enum        | ["production"]         | values [development] removed
            /components/schemas/ProjectCreate                         | required    | ["name","description"] | ProjectCreate.description: newly required
            /components/schemas/Project                               | required    | ["id"]                 | Project.name: no longer always there
            /paths/~1v1~1principal/get/responses                      | default     |                        | default: removed
            /paths/~1v1~1principal/get | parameters | [{"in":"query","name":"x","required":true}] | query x: newly required
            """)
    void findsABreak(String pointer, String field, String value, String expected) throws IOException {
        JsonNode changed = released("096f7c5");
        ObjectNode parent = (ObjectNode) changed.at(pointer);
        if (value == null) {
            parent.remove(field);
        } else {
            parent.set(field, JSON.readTree(value));
        }
        assertThat(ApiBreaks.between(released("096f7c5"), changed)).anyMatch(found -> found.contains(expected));
    }
}
