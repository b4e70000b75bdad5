package io.penstock.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.server.config.syntax.ConfigException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MeteringReaderTest {
    @TempDir
    private Path directory;

    private MeteringSettings read(String line) throws Exception {
        Path file = Files.writeString(directory.resolve("test.conf"), """
                jetstream: true
                accounts { M { jetstream: enabled }, N {}, S {} }
                system_account: S
                """ + line + "\n");
        return Configuration.load(Flags.parse(List.of("-c", file.toString())), name -> null)
                .options()
                .metering();
    }

    @Test
    void readsTheBlockWithItsDefaults() throws Exception {
        assertThat(read("")).isNull();
        assertThat(read("metering { account: M }")).isEqualTo(new MeteringSettings("M", Duration.ofSeconds(5), 0, 0));
        assertThat(read("metering { Account: \" M \", interval: \"1s\", max_bytes: 2GB, replicas: 1 }"))
                .isEqualTo(new MeteringSettings("M", Duration.ofSeconds(1), 2L << 30, 1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            metering: true                               | Expected metering to be a map
            metering {}                                  | metering requires `account`
            metering { account: M, size: 1 }             | unknown field "size"
            metering { account: M, interval: "99ms" }    | interval must be 100ms to 5m
            metering { account: M, interval: "5m1s" }    | interval must be 100ms to 5m
            metering { account: M, max_bytes: 1048575 }  | max_bytes must be at least 1MB
            metering { account: M, max_bytes: -1 }       | max_bytes must be at least 1MB
            metering { account: M, replicas: 6 }         | replicas must be 1 to 5
            metering { account: M, replicas: 3 }         | replicas above 1 require a cluster
            metering { account: N }                      | "N" must be in `accounts`, with JetStream enabled
            metering { account: X }                      | "X" must be in `accounts`, with JetStream enabled
            metering { account: S }                      | "S" is the system account
            metering { account: M }, jetstream: false    | metering requires JetStream
            """)
    void namesAMistakeWithItsLine(String line, String message) {
        assertThatThrownBy(() -> read(line))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("test.conf:4:")
                .hasMessageContaining(message);
    }
}
