package io.penstock.server.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingNodeProcess.Client;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The system account frees what an account has stored on a server outside a cluster. */
@Tag("wire")
class AccountPurgeWireTest {
    private static final String LARGE = "{\"name\":\"S\",\"subjects\":[\"s\"],\"max_bytes\":90000000}";

    @TempDir
    private Path directory;

    private static Client connect(TestingNodeProcess node, String user) throws IOException {
        return node.connect(",\"user\":\"" + user + "\",\"pass\":\"" + user + "\"");
    }

    private List<Path> streamFiles() throws IOException {
        try (Stream<Path> all = Files.walk(directory.resolve("store/jetstream/streams"))) {
            return all.filter(file -> file.toString().contains("/streams/S.")
                            || file.toString().contains("/.deleted/"))
                    .toList();
        }
    }

    @Test
    void aPurgeFreesReservationAndFilesAndNoTenantCanAskForIt() throws Exception {
        Path file = directory.resolve("node.conf");
        Files.writeString(file, """
                listen: "127.0.0.1:-1"
                http: "127.0.0.1:-1"
                jetstream { store_dir: "%s", max_file: 100MB }
                accounts {
                  $SYS { users: [ { user: sys, password: sys } ] }
                  A { jetstream: enabled, users: [ { user: a, password: a } ] }
                  B { jetstream: enabled, users: [ { user: b, password: b } ] }
                }
                """.formatted(directory.resolve("store")));
        try (TestingNodeProcess node = TestingNodeProcess.start(directory, "-c", file.toString());
                Client a = connect(node, "a");
                Client b = connect(node, "b");
                Client system = connect(node, "sys")) {
            assertThat(a.request("$JS.API.STREAM.CREATE.S", LARGE)).doesNotContain("error");
            a.request("s", "one");
            b.send("PUB $JS.API.ACCOUNT.PURGE.A _INBOX.b 0\r\n\r\n");
            assertThat(b.request("$JS.API.STREAM.CREATE.S", LARGE)).contains("10047");
            assertThat(a.request("s", "two")).contains("\"seq\":2");
            assertThat(streamFiles()).isNotEmpty();

            assertThat(system.request("$JS.API.ACCOUNT.PURGE.A", ""))
                    .isEqualTo("{\"type\":\"io.nats.jetstream.api.v1.account_purge_response\",\"initiated\":true}");

            assertThat(streamFiles()).isEmpty();
            assertThat(node.json("jsz").get("reserved_storage").asLong()).isZero();
            assertThat(a.request("$JS.API.STREAM.INFO.S", "")).contains("10059");
            assertThat(b.request("$JS.API.STREAM.CREATE.S", LARGE)).doesNotContain("error");
            assertThat(system.request("$JS.API.ACCOUNT.PURGE.NOBODY", "")).contains("\"initiated\":true");
            assertThat(b.request("s", "kept")).contains("\"seq\":1");
        }
    }
}
