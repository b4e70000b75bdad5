package io.penstock.admin.backup.streams;

import static io.penstock.admin.TestingHttpService.json;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.admin.backup.archive.Backup;
import io.penstock.admin.backup.archive.BackupKey;
import io.penstock.admin.backup.archive.Catalog;
import io.penstock.admin.backup.archive.Manifest.StreamCopy;
import io.penstock.admin.backup.service.Installation;
import io.penstock.admin.backup.store.FolderStore;
import io.penstock.admin.backup.store.Store;
import io.penstock.admin.backup.work.Progress;
import io.penstock.admin.backup.work.Workers;
import io.penstock.support.tls.OutgoingTls;
import io.penstock.testkit.Programs;
import io.penstock.testkit.ServerProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Backs up and restores the streams of one node, which the tests of a class share. */
abstract class TestingBackups {
    static final TestingTenant TENANT = new TestingTenant();

    @AutoClose
    static ServerProcess server;

    final StringWriter output = new StringWriter();
    final Workers workers = new Workers(1, new Progress(new PrintWriter(output), new PrintWriter(output)));
    Nodes nodes;
    Link link;
    Backup backup;
    boolean acted;

    @BeforeAll
    static void start(@TempDir Path folder) {
        server =
                ServerProcess.start(Programs.broker(), folder, "jetstream { store_dir: \"@STORE@\" }\n" + TENANT.trust);
    }

    static Nodes nodes(boolean connected) {
        Installation.Region region = new Installation.Region("local", List.of(server.url()), connected);
        return new Nodes(List.of(region), TENANT, OutgoingTls.of(Optional.empty()), Duration.ofMillis(1));
    }

    @BeforeEach
    void connect(@TempDir Path folder) throws IOException {
        nodes = nodes(true);
        link = nodes.link("a", nodes.regions().getFirst());
        backup = begin(folder);
    }

    static Backup begin(Path folder) throws IOException {
        return begin(new FolderStore(folder));
    }

    /** Runs the action when the first stream is frozen, and before any other is. */
    void afterFirstStream(Path folder, Executable action) throws IOException {
        afterStreams(folder, Map.of(1, action));
    }

    /** Runs each action when the copy of its number is frozen. */
    void afterStreams(Path folder, Map<Integer, Executable> actions) throws IOException {
        Map<Integer, Executable> left = new HashMap<>(actions);
        Store files = new FolderStore(folder);
        backup = begin((Store) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Store.class}, (_, method, arguments) -> {
                    for (int copy : List.copyOf(left.keySet())) {
                        if (Arrays.toString(arguments).contains("stream-%06d".formatted(copy))) {
                            acted = true;
                            left.remove(copy).execute();
                        }
                    }
                    return method.invoke(files, arguments);
                }));
    }

    static Backup begin(Store store) throws IOException {
        return new Catalog(store, List.of(new BackupKey("key", "A".repeat(43) + "=")), _ -> {})
                .begin(Instant.EPOCH, "OPERATOR");
    }

    @AfterEach
    void close() throws IOException {
        TENANT.deleted = false;
        deleteAll();
        link.close();
    }

    void deleteAll() throws IOException {
        for (JsonNode name : link.api("STREAM.NAMES", json("{}")).path("streams")) {
            link.api("STREAM.DELETE." + name.asText(), json("{}"));
        }
    }

    void stream(String verb, String name, String settings) throws IOException {
        link.api("STREAM." + verb + "." + name, json("{'name':'" + name + "'" + settings + "}"));
    }

    void publish(String... subjects) throws IOException {
        for (String subject : subjects) {
            link.ask(subject, "abc".getBytes(US_ASCII), Link.ANSWER);
        }
    }

    String at(String stream, String pointer) throws IOException {
        return link.info(stream).orElseThrow().at(pointer).asText();
    }

    StreamBackup copy(Nodes from) throws IOException {
        StreamBackup streams = new StreamBackup(from, backup, workers);
        streams.copy(List.of(TENANT.a));
        return streams;
    }

    StreamRestore restore(List<StreamCopy> copies) throws IOException {
        StreamRestore restore = new StreamRestore(nodes, backup, copies, workers);
        restore.restore(/* survivors= */ false);
        assertThat(restore.failed()).isEmpty();
        restore.resume();
        return restore;
    }

    void passAJob(String subject, String receiver) throws IOException {
        long jobs = Long.parseLong(at(receiver, "/state/messages"));
        publish(subject);
        await().until(() -> Long.parseLong(at(receiver, "/state/messages")) > jobs);
    }

    List<StreamCopy> wholeBackup() throws IOException {
        StreamBackup streams = copy(nodes);
        streams.catchUp(List.of());
        assertThat(streams.missing()).isEmpty();
        assertThat(streams.failedAccounts()).isEmpty();
        return streams.copies();
    }
}
