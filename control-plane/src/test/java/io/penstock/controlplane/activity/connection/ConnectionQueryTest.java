package io.penstock.controlplane.activity.connection;

import static io.penstock.controlplane.testing.Refusals.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.testing.SampleOf;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionQueryTest {
    private static final Window WINDOW = new Window("list", 20, "cursor");

    @Test
    void asksForTheNewestAndOneRowBeyondThePage() {
        assertThat(query("filter[text]", " ").connections(WINDOW))
                .isEqualTo(
                        SampleOf.json(
                                "limit:21,after:'cursor',descending:true,sort:'connected_at',kind:null,login:null,node:null,text:null"));
        assertThat(query("sort", "name").events(WINDOW).path("descending").asBoolean())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sort             | rtt        | sort       | rtt
            sort             | rtt        | descending | false
            sort             | -in_bytes  | sort       | in_bytes
            sort             | -in_bytes  | descending | true
            filter[subject]  | orders.*   | subject    | orders.*
            filter[consumer] | S/C        | consumer   | S.C
            filter[kind]     | mqtt       | kind       | mqtt
            filter[login]    | callout    | login      | callout
            filter[user]     | usr_1      | login      | credential
            filter[issuance] | iss_1      | login      | credential
            filter[node]     | ' n1 '     | node       | n1
            filter[text]     | shop       | text       | shop
            """)
    void passesAParameterOnToTheNodes(String parameter, String value, String field, String sent) {
        assertThat(query(parameter, value).connections(WINDOW).path(field).asText())
                .isEqualTo(sent);
    }

    @ParameterizedTest
    @CsvSource({
        "sort, colour",
        "filter[subject], a..b",
        "filter[consumer], S",
        "filter[consumer], S/C/D",
        "filter[consumer], S.T/C",
        "filter[consumer], S/*",
        "filter[kind], route",
        "filter[login], password"
    })
    void namesAWrongParameter(String parameter, String value) {
        assertThat(refusal(() -> query(parameter, value).connections(WINDOW))).isEqualTo(parameter);
    }

    @Test
    void aTextHasAtMost256Characters() {
        assertThat(query("filter[text]", "x".repeat(256)).text("filter[text]")).isPresent();
        assertThat(refusal(() -> query("filter[text]", "x".repeat(257)).events(WINDOW)))
                .isEqualTo("filter[text]");
    }

    @ParameterizedTest
    @CsvSource({
        "refusal, login permission limit message slow_consumer",
        "disconnect, disconnect leaf_disconnect",
        "limit, limit",
        "'', ''"
    })
    void aTypeOfEventStandsForTheNodesKinds(String type, String kinds) {
        assertThat(query("filter[type]", type)
                        .events(WINDOW)
                        .path("kinds")
                        .valueStream()
                        .map(JsonNode::asText)
                        .collect(Collectors.joining(" ")))
                .isEqualTo(kinds);
    }

    @Test
    void anUnknownTypeOfEventIsRefused() {
        assertThat(refusal(() -> query("filter[type]", "leaf_disconnect").events(WINDOW)))
                .isEqualTo("filter[type]");
    }

    private static ConnectionQuery query(String name, String value) {
        return new ConnectionQuery(Map.of(name, List.of(value)));
    }
}
