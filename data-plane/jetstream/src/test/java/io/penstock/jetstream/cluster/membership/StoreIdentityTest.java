package io.penstock.jetstream.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.jetstream.cluster.membership.StoreIdentity.Previous;
import io.penstock.jetstream.cluster.membership.StoreIdentity.Reset;
import io.penstock.storage.StorageException;
import io.penstock.storage.disk.TestingDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreIdentityTest {
    private static final Path STORE = Path.of("/");

    private final Random random = new Random(1);
    private TestingDisk disk = new TestingDisk();

    /** Each start follows a loss of power. */
    private StoreIdentity open(String node, String cluster, String adopt, String... dispensable) {
        disk = disk.forcedOnly();
        return StoreIdentity.open(disk, STORE, node, cluster, adopt, Set.of(dispensable), random);
    }

    private static String id(StoreIdentity identity) {
        return identity.adoptSetting().split("\"", -1)[1];
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        n2 | C  | but this is node 'n2' of cluster 'C' | REJOIN
        n1 | D  | but this is node 'n1' of cluster 'D' | NONE
        n1 | `` | but this node has no cluster block   | NONE
        """)
    void aConfirmedStoreOpensUnderOtherNamesOnlyByAnAdoption(String node, String cluster, String cause, Reset due) {
        open("alone", "", "");
        StoreIdentity identity = open("n1", "C", "");
        identity.confirmed();
        assertThatThrownBy(() -> open(node, cluster, "wrong"))
                .isInstanceOf(StorageException.class)
                .hasMessageContainingAll("belongs to node 'n1' of cluster 'C'", cause, identity.adoptSetting());
        assertThat(open("n1", "C", "").due()).isEqualTo(Reset.NONE);

        open(node, cluster, id(identity)).confirmed();
        assertThat(open(node, cluster, "").due()).isEqualTo(due);
    }

    @Test
    void anAdoptionUnderANewNameRemembersTheFormerNodeAndWorksOnce() {
        StoreIdentity first = open("n1", "C", "");
        first.confirmed();
        open("n2", "C", id(first)).beginReset("old");
        StoreIdentity renamed = open("n2", "C", "");
        renamed.beginReset("new");
        assertThat(renamed.previous()).isEqualTo(new Previous("n1", "old"));

        renamed.confirmed();
        assertThatThrownBy(() -> open("n3", "C", id(first))).hasMessageContaining("belongs to node 'n2'");
    }

    @Test
    void aStoreThatTheClusterKnowsUnderAnotherNameOpensOnlyUnderThat() {
        assertThat(open("n2", "C", "").belongsTo("n1")).contains("belongs to node 'n1'");
        assertThatThrownBy(() -> open("n2", "C", "")).hasMessageContaining("belongs to node 'n1'");
        assertThat(open("n1", "C", "").due()).isEqualTo(Reset.NONE);
    }

    @Test
    void aMissingFolderStopsTheStartUnlessItWasReleasedOrIsDispensable() {
        StoreIdentity identity = open("n1", "C", "");
        identity.requireFolders(List.of("journal", "groups"));
        identity.releaseFolder("groups");
        assertThatThrownBy(() -> open("n1", "C", "", "groups")).hasMessageContaining("lacks the folders [journal]");
        assertThat(open("n1", "C", "", "journal").due()).isEqualTo(Reset.NONE);
        assertThat(open("n1", "C", id(identity)).due()).isEqualTo(Reset.REJOIN);
    }
}
