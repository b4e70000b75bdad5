package io.penstock.broker.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LatencySamplingTest {
    @ParameterizedTest
    @CsvSource({
        "Uber-Trace-Id: a:b:0:1, true",
        "Uber-Trace-Id: a:b:0:b, true",
        "Uber-Trace-Id: a:b:0:2, false",
        "Uber-Trace-Id: a:b:1, false",
        "Uber-Trace-Id: a:b:0:z, false",
        "X-B3-Sampled: 1, true",
        "X-B3-Sampled: 1|X-B3-TraceId: t, true",
        "X-B3-TraceId: t, true",
        "X-B3-Sampled: 0|X-B3-TraceId: t, false",
        "B3: t-s, true",
        "B3: t-s-1, true",
        "B3: t-s-d-p, true",
        "B3: t-s-0, false",
        "B3: 0, false",
        "Traceparent: 00-t-s-01, true",
        "Traceparent: 00-t-s-00, false",
        "Traceparent: 00-t-01, false",
        "Other: 1, false"
    })
    void keepsTheHeadersOfASampledTrace(String lines, boolean sampled) {
        byte[] block = ("NATS/1.0|" + lines + "||").replace("|", "\r\n").getBytes(StandardCharsets.US_ASCII);
        Optional<String> kept = LatencySampling.requestedBy(block)
                .map(headers -> headers.entrySet().stream()
                        .map(header -> header.getKey() + ": " + header.getValue())
                        .sorted()
                        .collect(Collectors.joining("|")));
        assertThat(kept).isEqualTo(sampled ? Optional.of(lines) : Optional.empty());
    }
}
