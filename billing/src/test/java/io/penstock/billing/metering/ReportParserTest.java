package io.penstock.billing.metering;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.billing.metering.ReportParser.UnreadableException;
import java.time.Instant;
import java.util.Collections;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReportParserTest {
    private static final String ACCOUNT = """
            {"account":"A1","since":1000,"from":2000,"out_bytes":11,"in_bytes":12,"out_msgs":13,"in_msgs":14,\
            "storage_byte_seconds":15,"archive_byte_seconds":16,"connections":17}""";
    private static final String REPORT = """
            {"v":1,"node":"n1","boot":"b1","seq":7,"time":3000,"newer":true,"accounts":[%s]}""".formatted(ACCOUNT);

    private static Report parse(String text) throws UnreadableException {
        return ReportParser.parse(text.getBytes(UTF_8));
    }

    @Test
    void eachCounterGoesToItsMeter() throws UnreadableException {
        Report report = parse(REPORT);
        Report.Sample sample = report.samples().getFirst();

        assertThat(report)
                .extracting(Report::node, Report::id, Report::time)
                .containsExactly("n1", "b1-7", Instant.ofEpochSecond(3));
        assertThat(sample)
                .extracting(Report.Sample::publicKey, Report.Sample::since, Report.Sample::from)
                .containsExactly("A1", Instant.ofEpochSecond(1), Instant.ofEpochSecond(2));
        assertThat(Stream.of(
                        "egress_bytes",
                        "ingress_bytes",
                        "messages_out",
                        "messages_in",
                        "storage_byte_seconds",
                        "archive_byte_seconds",
                        "connections_max"))
                .map(meter -> sample.values().of(meter).intValueExact())
                .containsExactly(11, 12, 13, 14, 15, 16, 17);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "v":1            | "v":2                      | version 2
            "v":1            | "v":1,"v":1                | the message is not JSON
            ]}               | ]}{}                       | the message is not JSON
            "accounts"       | "others"                   | accounts
            "seq":7          | "seq":-1                   | seq
            "seq":7          | "seq":7.5                  | seq
            "seq":7          | "seq":18446744073709551623 | seq
            "time":3000      | "time":253370764800001     | time
            "boot":"b1"      | "boot":1                   | boot
            "account":"A1"   | "account":""               | account
            "connections":17 | "connections":2147483648   | connections
            "out_bytes":11   | "out_bytes":"11"           | out_bytes
            "out_bytes":11   | "out_bytes":1329227995784915872903807060280344576 | out_bytes
            """)
    void namesWhatCannotBeRead(String from, String to, String message) {
        assertThatThrownBy(() -> parse(REPORT.replace(from, to)))
                .isInstanceOf(UnreadableException.class)
                .hasMessageStartingWith(message);
    }

    @Test
    void takes500AccountsAndOneMebibyte() throws UnreadableException {
        String full = REPORT.replace(ACCOUNT, String.join(",", Collections.nCopies(500, ACCOUNT)));
        String padded = full + " ".repeat((1 << 20) - full.length());

        assertThat(parse(padded).samples()).hasSize(500);
        assertThatThrownBy(() -> parse(padded + " ")).hasMessageContaining("more than 1048576 bytes");
        assertThatThrownBy(() -> parse(full.replace("[", "[" + ACCOUNT + ","))).hasMessageContaining("at most 500");
    }
}
