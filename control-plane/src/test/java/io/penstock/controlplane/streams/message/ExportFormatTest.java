package io.penstock.controlplane.streams.message;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.streams.stream.Messages;
import java.io.IOException;
import java.util.List;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.junit.jupiter.api.Test;

class ExportFormatTest {
    private static String row(ExportFormat format, String payload) {
        return format.row(Messages.view(MessageFilterTest.message(payload), Integer.MAX_VALUE), new ObjectMapper());
    }

    private static List<String> cells(String payload) throws IOException {
        try (CSVParser parser = CSVParser.parse(row(ExportFormat.CSV, payload), CSVFormat.RFC4180)) {
            return parser.getRecords().getFirst().toList();
        }
    }

    @Test
    void csvKeepsQuotesCommasAndLineBreaks() throws IOException {
        assertThat(cells("a,\"b\"\r\nc "))
                .containsExactly(
                        "7",
                        "2026-03-01T09:00:00.000Z",
                        "orders.eu",
                        "{\"X-Tenant\":[\"Acme\"]}",
                        "utf8",
                        "a,\"b\"\r\nc ");
    }

    @Test
    void noCellIsAFormula() throws IOException {
        for (String payload : List.of("=1+1", "+1", "-1", "@SUM(A1)", "\t=1", "  =1", "'quoted")) {
            assertThat(cells(payload).getLast()).isEqualTo("'" + payload);
        }
    }

    @Test
    void ndjsonHasOneLineForAMessage() {
        assertThat(row(ExportFormat.NDJSON, "{\n\"id\":1541815603606036481}"))
                .contains("1541815603606036481")
                .containsOnlyOnce("\n")
                .endsWith("\n");
    }
}
