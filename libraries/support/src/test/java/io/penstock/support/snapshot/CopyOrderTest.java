package io.penstock.support.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CopyOrderTest {
    private static List<String> order(String... configs) throws IOException {
        List<JsonNode> infos = new ArrayList<>();
        for (String config : configs) {
            infos.add(new ObjectMapper().readTree(("{'config': {" + config + "}}").replace('\'', '"')));
        }
        return CopyOrder.of(infos).stream()
                .map(info -> info.at("/config/name").asText())
                .toList();
    }

    @Test
    void mirrorsComeBeforeTheirOriginsAndSourcesAndDeadLettersAfter() throws IOException {
        assertThat(order(
                        "'name': 'DEAD', 'metadata': {'penstock.dead_letters': 'true'}",
                        "'name': 'ALL', 'sources': [{'name': 'SOME'}]",
                        "'name': 'SOME', 'sources': [{'name': 'ORIGIN'}]",
                        "'name': 'ORIGIN'",
                        "'name': 'NEAR', 'mirror': {'name': 'ORIGIN'}",
                        "'name': 'FAR', 'mirror': {'name': 'NEAR'}"))
                .containsExactly("FAR", "NEAR", "ORIGIN", "SOME", "ALL", "DEAD");
    }

    @Test
    void aCycleOfSourcesLosesNoStream() throws IOException {
        assertThat(order("'name': 'A', 'sources': [{'name': 'B'}]", "'name': 'B', 'sources': [{'name': 'A'}]"))
                .containsExactlyInAnyOrder("A", "B");
    }
}
