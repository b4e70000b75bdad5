package io.penstock.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.broker.auth.AccountConfig;
import io.penstock.claims.RateLimits;
import io.penstock.server.config.syntax.ConfigException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RateLimitsReaderTest {
    @TempDir
    Path directory;

    private AccountConfig read(String account) throws Exception {
        Path file = Files.writeString(directory.resolve("test.conf"), "accounts { A {\n" + account + "\n} }\n");
        return Configuration.load(Flags.parse(List.of("-c", file.toString())), name -> null)
                .options()
                .auth()
                .accounts()
                .getFirst();
    }

    @Test
    void readsTheRatesOfAnAccountAndItsUsers() throws Exception {
        AccountConfig account = read("""
                rate_limits { Messages: 5K, bytes: 10MB, api_calls: 100, connects: -1 }
                limits { max_connections: 3 }
                users: [ { user: a, password: a, rate_limits { connects: 2 } }, { user: b, password: b } ]""");

        assertThat(account.limits())
                .isEqualTo(new AccountConfig.Limits(3, -1, -1, -1, new RateLimits(5000, 10 << 20, 100, -1)));
        assertThat(account.users().get(0).rates()).isEqualTo(new RateLimits(-1, -1, -1, 2));
        assertThat(account.users().get(1).rates()).isEqualTo(RateLimits.NONE);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            rate_limits: 100                 | Expected rate_limits to be a map
            rate_limits { msgs: 1 }          | unknown field "msgs"
            rate_limits { messages: 0 }      | rate_limits.messages must be a whole number a second above 0
            rate_limits { connects: -2 }     | rate_limits.connects must be
            rate_limits { api_calls: 0.5 }   | rate_limits.api_calls must be
            rate_limits { bytes: "10MB" }    | without quotes or spaces, such as 512KB or 10MB
            rate_limits { bytes: 10MB/s }    | rate_limits.bytes must be
            rate_limits { bytes: 10 MB }     | test.conf:2:
            rate_limits { bytes: 1.5MB }     | test.conf:2:
            rate_limits { messages: 1,000 }  | test.conf:2:
            """)
    void namesAMistakeWithItsLine(String line, String message) {
        assertThatThrownBy(() -> read(line))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("test.conf:2:")
                .hasMessageContaining(message);
    }
}
