package io.penstock.jetstream.node.aside;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.aside.KeptItem;
import io.penstock.storage.disk.FileDisk;
import io.penstock.storage.store.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FolderScanTest {
    private static final String STREAM = "groups/G/A/streams/S.0000000000000001";

    @TempDir
    private Path store;

    private FolderScan scan;

    @BeforeEach
    void open() {
        scan = new FolderScan(FileDisk.INSTANCE, store, StoreOptions.DEFAULT);
    }

    private Path segmentIn(String folder) throws IOException {
        return Files.write(Files.createDirectories(store.resolve(folder)).resolve("000000000001.seg"), new byte[7]);
    }

    @ParameterizedTest
    @CsvSource({
        "streams, .superseded, FILES, true",
        "streams-2, .unknown, FILES, true",
        "streams, .abandoned, FILES, false",
        "streams, '', FILES, false",
        "groups/G, .unknown, FILES, false",
        "groups/G, .absent, FILES, false",
        "groups/G, .repaired, FILES, false",
        "groups/G, .diverged, DIVERGED_COPY, true"
    })
    void aQuarantinedFolderIsUrgentOnlyIfItMayBeTheOnlyCopy(
            String root, String cause, KeptItem.Kind kind, boolean urgent) throws IOException {
        segmentIn(root + "/.quarantine/A.a%3Ab.0000000000000001.ff" + cause);

        assertThat(scan.describe(scan.find(group -> false).getFirst()))
                .extracting(KeptItem::kind, KeptItem::account, KeptItem::stream, KeptItem::bytes, KeptItem::urgent)
                .containsExactly(kind, "A", "a:b", 7L, urgent);
    }

    @Test
    void aGroupsStreamsAreItemsOnlyWhileItIsUnusedAndItsFolderGoesWithTheLast() throws IOException {
        segmentIn(STREAM);
        segmentIn("groups/G/B/streams/T.0000000000000002");
        segmentIn("groups/.deleted/H/A/streams/S.0000000000000001");
        assertThat(scan.find(group -> false)).isEmpty();

        scan.delete(scan.find(group -> true).getFirst());
        assertThat(scan.find(group -> true)).hasSize(1);
        scan.delete(scan.find(group -> true).getFirst());
        assertThat(store.resolve("groups/G")).doesNotExist();
    }

    @Test
    void aDeletionFollowsNoSymbolicLink() throws IOException {
        Path live = segmentIn(STREAM);
        Files.createSymbolicLink(
                Files.createDirectories(store.resolve("damaged/1")).resolve("link"), live.getParent());

        scan.delete(scan.find(group -> false).getFirst());

        assertThat(store.resolve("damaged/1")).doesNotExist();
        assertThat(live).exists();
    }
}
