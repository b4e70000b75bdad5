package io.penstock.server.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import io.penstock.testkit.ServerProcess.Outcome;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rate limits of the configuration in a real process. At one byte a second a large message waits for half an hour. */
@Tag("wire")
class RateLimitsWireTest {
    private static final String LARGE = "PUB data 2000\r\n" + "x".repeat(2000) + "\r\n";

    @TempDir
    Path directory;

    private static String configuration(String ofAccount, String ofUser) {
        return """
                http: "127.0.0.1:-1"
                authorization { timeout: 10 }
                accounts { A {
                    rate_limits { %s }
                    users: [ { user: pub, password: p, rate_limits { %s } }, { user: sub, password: p } ]
                } }
                """.formatted(ofAccount, ofUser);
    }

    private static TestingNodeProcess.Client connect(TestingNodeProcess node, String user) throws Exception {
        return node.connect(",\"user\":\"" + user + "\",\"pass\":\"p\"");
    }

    @Test
    void showsAWaitAndEndsItAtAReload() throws Exception {
        try (TestingNodeProcess node = TestingProgram.OURS.start(directory, configuration("messages: 5K", "bytes: 1"));
                TestingNodeProcess.Client subscriber = connect(node, "sub");
                TestingNodeProcess.Client publisher = connect(node, "pub")) {
            subscriber.send("SUB > 1\r\n");
            subscriber.ping();
            publisher.send(LARGE);

            assertThat(subscriber.await("MSG ")).startsWith("MSG $PENSTOCK.ADVISORY.RATE_LIMITED ");
            assertThat(node.get("metrics").body())
                    .contains(
                            "penstock_account_rate_limit{account=\"A\",rate=\"messages\"} 5000\n",
                            "penstock_account_rate_limited_total{account=\"A\",rate=\"messages\"} 0\n",
                            "penstock_account_rate_limited_total{account=\"A\",rate=\"bytes\"} 1\n",
                            "penstock_account_rate_limit_wait_seconds_total{account=\"A\",rate=\"bytes\"} 199");
            assertThat(node.json("accountz?acc=A")
                            .at("/account_detail/rate_limits/bytes/delays")
                            .asInt())
                    .isOne();

            assertThat(TestingProgram.reload(node, directory, configuration("bytes: 1", "")))
                    .contains("Reloaded server configuration");
            assertThat(TestingProgram.reload(node, directory, configuration("bytes: 10MB", "")))
                    .contains("Reloaded server configuration");
            assertThat(subscriber.await("MSG data")).isEqualTo("MSG data 1 2000");
            publisher.ping();
        }
    }

    @Test
    void aWaitingPublisherIsNotTakenForStale() throws Exception {
        String pings = "ping_interval: \"100ms\"\nping_max: 5\n";
        try (TestingNodeProcess node =
                        TestingProgram.OURS.start(directory, pings + configuration("messages: 100", ""));
                TestingNodeProcess.Client publisher = connect(node, "pub")) {
            // Two seconds of backlog, during which its answers could not be read.
            publisher.send("PUB data 0\r\n\r\n".repeat(300) + "PING\r\n");

            assertThat(publisher.await("PONG")).isNotNull();
        }
    }

    @Test
    void theSystemAccountTakesNoRateLimits() throws Exception {
        Outcome outcome = TestingProgram.OURS.check(directory, configuration("bytes: 1MB", "") + "system_account: A\n");

        assertThat(outcome.code()).isOne();
        assertThat(outcome.errors()).contains("system account, which cannot have rate limits");
    }
}
