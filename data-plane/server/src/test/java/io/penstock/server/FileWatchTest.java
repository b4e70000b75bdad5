package io.penstock.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.auth.AuthConfig;
import io.penstock.broker.tls.PemFiles;
import io.penstock.server.config.Configuration;
import io.penstock.server.config.Flags;
import io.penstock.server.config.ServerOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileWatchTest {
    @TempDir
    private Path directory;

    private final List<AuthConfig> trusted = new ArrayList<>();
    private FileWatch watch;
    private ServerOptions options;
    private int renewals;

    private Path write(String text) throws Exception {
        return Files.writeString(directory.resolve("server.conf"), text);
    }

    private void start(String text) throws Exception {
        Flags flags = Flags.parse(List.of("-c", write(text).toString()));
        options = Configuration.load(flags, _ -> null).options();
        watch = new FileWatch(flags);
        watch.inForce(FileWatch.Loaded.read(options));
    }

    private void check(int renewalsSoFar, boolean failing) {
        options = watch.check(options, () -> renewals++, trusted::add);
        assertThat(renewals).isEqualTo(renewalsSoFar);
        assertThat(watch.figures().failing()).isEqualTo(failing);
    }

    @Test
    void renewsOnceForEachChangedFileAndNotWhileOneIsDamaged() throws Exception {
        TestingPem pem = new TestingPem(directory);
        Path authority = Files.copy(pem.certificate(), directory.resolve("ca.pem"));
        start("""
                server_name: n, jetstream: true
                tls { cert_file: "%2$s/node.pem", key_file: "%2$s/node.key", ca_file: "%2$s/ca.pem" }
                websocket { port: 1, %1$s }, mqtt { port: 2, %1$s }, cluster { port: 3, %1$s }
                gateway { name: g, port: 4, %1$s }
                leafnodes { port: 5, %1$s, remotes: [{ url: "tls://h", %1$s }] }
                """.formatted(pem.block(), directory));
        Instant end = PemFiles.authorities(authority).getFirst().getNotAfter().toInstant();
        assertThat(watch.figures().expiries())
                .containsOnlyKeys("client", "websocket", "mqtt", "cluster", "gateway", "leafnodes", "remotes")
                .containsEntry("client", end);
        check(0, false);

        int changes = 0;
        for (String name : List.of("node.pem", "node.key", "ca.pem")) {
            Path file = Files.writeString(directory.resolve(name), "\n", StandardOpenOption.APPEND);
            check(++changes, false);
            check(changes, false);

            String sound = Files.readString(file);
            Files.writeString(file, "half a file");
            check(changes, true);
            Files.writeString(file, sound);
            check(++changes, false);
        }
    }

    @Test
    void takesTheOperatorsNewJwtAndNothingElseOfTheFile() throws Exception {
        String file = "watch_operator: true, resolver: MEMORY, operator: \"eyJa.b.%s\", max_payload: %d";
        start(file.formatted("old", 100));
        check(0, false);
        assertThat(trusted).isEmpty();

        write("max_payload: 100");
        check(0, true);
        write(file.formatted("new", 200) + ", default_sentinel: s, resolver_preload { A: eyJx }");
        check(0, false);
        check(0, false);

        assertThat(trusted).containsExactly(options.auth());
        assertThat(options.auth().operator().operatorJwts()).containsExactly("eyJa.b.new");
        assertThat(options.auth().operator().preload()).containsOnlyKeys("A");
        assertThat(options.auth().operator().defaultSentinel()).isNullOrEmpty();
        assertThat(options.broker().maxPayload()).isEqualTo(100);
    }

    @Test
    void leavesTheOperatorAloneUnlessToldToWatchIt() throws Exception {
        start("resolver: MEMORY, operator: \"eyJa.b.old\", file_check_interval: 0");
        write("resolver: MEMORY, operator: \"eyJa.b.new\"");

        check(0, false);

        assertThat(trusted).isEmpty();
        assertThat(watch.nanosUntilCheck(options)).isEqualTo(Long.MAX_VALUE);
    }
}
