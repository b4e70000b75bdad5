package io.penstock.jetstream.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingServer;
import io.penstock.storage.disk.FailStopDisk;
import io.penstock.storage.disk.TestingDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An fsync that fails once, as Linux reports it: the pages are lost, and the next fsync would succeed. */
class FailedSyncTest {
    private static final int MESSAGES = 20;

    @ParameterizedTest
    @CsvSource({
        "force, .*\\.seg",
        "force, .*/manifest\\..*",
        "force, .*/\\.roster.*",
        "forceDirectory, .*/streams/S\\..*",
        "forceDirectory, /js/streams/A/streams"
    })
    void stopsTheNodeAndTheNextStartHasEveryAcknowledgedMessage(String call, String file) throws Exception {
        TestingDisk disk = new TestingDisk();
        AtomicReference<Path> failed = new AtomicReference<>();
        List<String> afterwards = new ArrayList<>();
        try (TestingServer server = new TestingServer(new FailStopDisk(disk))) {
            server.request("$JS.API.STREAM.CREATE.S", "{\"name\":\"S\",\"subjects\":[\"s\"]}");
            for (int i = 1; i <= MESSAGES; i++) {
                assertThat(server.request("s", "message " + i).path("seq").asInt())
                        .isEqualTo(i);
            }
            disk.failWith((operation, path) -> {
                if (path.equals(failed.get()) && operation.startsWith("force")) {
                    afterwards.add(operation);
                }
                if (operation.equals(call) && path.toString().matches(file) && failed.compareAndSet(null, path)) {
                    throw new IOException("Input/output error");
                }
            });
            // A new stream and one more message leave work for the checkpoint, even if one was taken meanwhile.
            server.send("$JS.API.STREAM.CREATE.T", "{\"name\":\"T\"}");
            server.send("s", "last");
            TestingServer.await(() -> !server.checkpoint());
            assertThat(server.jetStream.problem()).contains("fsync of " + failed.get() + " failed");
        }
        assertThat(afterwards)
                .as("syncs of %s after the one that failed", failed.get())
                .isEmpty();

        try (TestingServer server = new TestingServer(new FailStopDisk(disk.forcedOnly()))) {
            assertThat(server.jetStream.problem()).isNull();
            for (int i = 1; i <= MESSAGES; i++) {
                String data = server.request("$JS.API.STREAM.MSG.GET.S", "{\"seq\":" + i + "}")
                        .at("/message/data")
                        .asText();
                assertThat(Base64.getDecoder().decode(data)).asString().isEqualTo("message " + i);
            }
        }
    }
}
