package io.penstock.billing.metering;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.penstock.billing.store.Ids;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

/** Writes the reports of one boot of a node. Times are real times. */
public final class TestingUsageReporter {
    private final String boot = Ids.next("boot");
    private final Instant started;
    private long seq;

    public TestingUsageReporter(Instant started) {
        this.started = started;
    }

    /** {@code egress} is cumulative. The storage counter is 1,000 times as high. */
    public byte[] report(String publicKey, Instant from, Instant time, long egress) {
        return report(List.of(publicKey), from, time, egress, 0);
    }

    public byte[] report(List<String> publicKeys, Instant from, Instant time, long egress, int connections) {
        String accounts = publicKeys.stream()
                .map(key -> """
                        {"account":"%s","since":%d,"from":%d,"in_bytes":0,"in_msgs":0,"out_bytes":%d,"out_msgs":0,
                         "storage_byte_seconds":%s,"connection_seconds":0,"connections":%d,"stored_bytes":0}
                        """.formatted(
                                key,
                                started.toEpochMilli(),
                                from.toEpochMilli(),
                                egress,
                                egress == 0 ? "0" : egress + "000",
                                connections))
                .collect(Collectors.joining(","));
        return """
                {"v":1,"node":"node-a","boot":"%s","started":%d,"seq":%d,"time":%d,"accounts":[%s]}
                """.formatted(boot, started.toEpochMilli(), ++seq, time.toEpochMilli(), accounts)
                .getBytes(UTF_8);
    }

    public String boot() {
        return boot;
    }
}
