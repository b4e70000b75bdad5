package io.penstock.movein.plan;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.movein.TestingJson;
import java.time.Instant;
import java.util.Base64;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExpiryTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Other: 1        | 0  | false
            Other: 1        | 60 | true
            Other: 1        | 61 | false
            Nats-TTL: 1m    | 0  | true
            Nats-TTL: 60    | 0  | true
            Nats-TTL: 61s   | 0  | false
            Nats-TTL: soon  | 0  | false
            Nats-TTL: never | 1  | false
            """)
    void judgesAMessageThatIsOneMinuteOld(String header, long maxAgeSeconds, boolean over) {
        String headers = Base64.getEncoder().encodeToString(("NATS/1.0\r\n" + header + "\r\n\r\n").getBytes(UTF_8));
        assertThat(Expiry.isOver(
                        TestingJson.of("{'time':'1970-01-01T00:00:00Z','hdrs':'" + headers + "'}"),
                        TestingJson.of("{'allow_msg_ttl':true,'max_age':" + maxAgeSeconds * 1_000_000_000 + "}"),
                        Instant.ofEpochSecond(60)))
                .isEqualTo(over);
    }
}
