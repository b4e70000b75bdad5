package io.penstock.controlplane.recovery.snapshot;

import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.ConfigCodec;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.MetadataFlag;
import io.penstock.controlplane.clients.broker.NatsStreamBackups;
import io.penstock.controlplane.clients.broker.NodeAccess;
import io.penstock.controlplane.clients.broker.RawMessage;
import io.penstock.controlplane.clients.broker.StreamBackups;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.testing.RealBrokerResource;
import io.penstock.testkit.ServerProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Snapshots of a stream with two messages, which fill two chunks, and two consumers on a real node. */
@Tag("e2e")
class NatsSnapshotStorageTest {
    private static final StreamBackups.Readers NOBODY = new StreamBackups.Readers(List.of(), false);
    private static ServerProcess node;
    private static NodeAccess access;
    private static JetStream jetStream;
    private static SnapshotStorage storage;

    @BeforeAll
    static void fillAStream(@TempDir Path folder) throws Exception {
        node = ServerProcess.start(
                RealBrokerResource.executable(), folder, "jetstream { store_dir: \"" + folder.resolve("js") + "\" }");
        access = new NodeAccess(node.url());
        jetStream = access.jetStream();
        ObjectMapper json = new ObjectMapper();
        storage = new NatsSnapshotStorage(
                access.broker(), jetStream, new NatsStreamBackups(access.broker(), jetStream, json), json);
        jetStream.call("acct", "STREAM.CREATE.S", json("name:'S',subjects:['s']"));
        for (String name : List.of("a", "b")) {
            jetStream.call(
                    "acct", "CONSUMER.CREATE.S." + name, json("stream_name:'S',config:{durable_name:'" + name + "'}"));
            byte[] incompressible = new byte[300_000];
            new Random(name.hashCode()).nextBytes(incompressible);
            jetStream.publish("acct", "s", Map.of(), incompressible);
        }
    }

    @AfterAll
    static void stopNode() throws Exception {
        access.close();
        node.close();
    }

    @ParameterizedTest
    @CsvSource({"WITH, true, 2", "WITHOUT, false, 0"})
    void aRestoreGivesTheMessagesBackAndCanBeRepeated(String name, boolean withConsumers, int consumers) {
        List<Long> progress = new ArrayList<>();
        SnapshotStorage.Taken taken = storage.take(place(name), json("name:'S'"), withConsumers, progress::add);
        assertThat(List.of(taken.messages(), taken.consumers(), taken.streamBytes()))
                .containsExactly(
                        2L, (long) consumers, jetStream.stream("acct", "S").bytes());
        assertThat(progress).containsExactly(512L << 10, taken.storedBytes());

        progress.clear();
        for (int attempt = 0; attempt < 2; attempt++) {
            storage.restore(place(name), copy(taken, name), NOBODY, taken.secrets(), progress::add);
        }

        assertThat(progress).containsExactly(512L << 10, taken.storedBytes());
        assertThat(jetStream.consumers("acct", name)).hasSize(consumers);
        assertThat(jetStream.message("acct", name, json("seq:2")))
                .isEqualTo(jetStream.message("acct", "S", json("seq:2")));
    }

    @Test
    void theStoreIsSealedProtectedAndEncrypted() {
        SnapshotStorage.Taken taken = storage.take(place("KEPT"), json("name:'S'"), true, _ -> {});
        StreamInfo store = jetStream.stream("acct", "PENSTOCK_SNAPSHOT_KEPT");
        List<byte[]> chunks = new ArrayList<>();
        storage.open(place("KEPT"), taken.secrets()).transferTo(chunks::add);

        assertThat(List.of(
                        store.isSealed(),
                        store.discardsNew(),
                        !store.inMemory(),
                        MetadataFlag.DELETION_PROTECTION.isSet(store.config()),
                        MetadataFlag.SINGLE_REPLICA.isSet(store.config())))
                .containsOnly(true);
        assertThat(RawMessage.of(jetStream
                                .message("acct", store.name(), json("seq:1"))
                                .orElseThrow())
                        .payload())
                .hasSameSizeAs(chunks.getFirst())
                .isNotEqualTo(chunks.getFirst());
    }

    @Test
    void aDamagedOrMissingSnapshotMakesNoStream() {
        SnapshotStorage.Taken taken = storage.take(place("BAD"), json("name:'S'"), true, _ -> {});
        SnapshotStorage.Secrets other =
                new SnapshotStorage.Secrets(taken.secrets().key(), "00");

        for (String snapshot : List.of("BAD", "MISSING")) {
            assertThatThrownBy(() -> storage.restore(place(snapshot), copy(taken, "BAD"), NOBODY, other, _ -> {}))
                    .hasMessageContaining("missing or damaged");
        }
        assertThat(jetStream.streamNames("acct", null)).doesNotContain("BAD");
    }

    @Test
    void aDeletedStreamOrAClientsMessageInTheStoreFailsTheSnapshot() {
        assertThatThrownBy(() -> storage.take(place("NONE"), json("name:'GONE'"), true, _ -> {}))
                .hasMessage("The stream was deleted.");
        for (boolean afterTheLast : List.of(false, true)) {
            String name = "MIXED" + afterTheLast;
            assertThatThrownBy(() -> storage.take(place(name), json("name:'S'"), true, stored -> {
                        if (afterTheLast == (stored > 512 << 10)) {
                            String subject = jetStream.stream("acct", "PENSTOCK_SNAPSHOT_" + name)
                                    .subjects()
                                    .getFirst();
                            jetStream.publish("acct", subject, Map.of(), new byte[1]);
                        }
                    }))
                    .hasMessageContaining("A client published");
        }
    }

    private static SnapshotStorage.Place place(String snapshot) {
        return new SnapshotStorage.Place("acct", null, snapshot);
    }

    private static ObjectNode copy(SnapshotStorage.Taken taken, String name) {
        return ConfigCodec.merge(
                taken.config(),
                json("name:'%1$s',subjects:['%1$s'],metadata:{'penstock.restored_from':'%1$s'}".formatted(name)));
    }
}
