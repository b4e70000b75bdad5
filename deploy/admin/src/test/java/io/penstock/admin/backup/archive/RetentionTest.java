package io.penstock.admin.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.admin.backup.archive.Catalog.Entry;
import io.penstock.admin.backup.archive.Catalog.State;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RetentionTest {
    /** Backups are written newest first, by their ids: complete, partial, incomplete, unfinished, or of another operator. */
    private static List<String> expired(int keep, String... ids) {
        Map<Character, State> states = Map.of(
                'c',
                State.COMPLETE,
                'i',
                State.INCOMPLETE,
                'u',
                State.UNFINISHED,
                'o',
                State.COMPLETE,
                'p',
                State.PARTIAL);
        List<Entry> entries = Stream.of(ids)
                .map(id -> new Entry(id, states.get(id.charAt(0)), id.startsWith("o") ? "other" : "own", 0, 0, ""))
                .toList();
        return Retention.expired(entries, "own", keep);
    }

    @Test
    void keepsTheNewestCompleteOnesAndWhatLiesBetweenThem() {
        assertThat(expired(2, "c1", "i2", "u3", "c4", "i5", "c6")).containsExactly("u3", "i5", "c6");
    }

    @Test
    void incompleteBackupsNeverDisplaceACompleteOne() {
        assertThat(expired(1, "i1", "i2", "i3", "c4")).containsExactly("i2", "i3");
    }

    @Test
    void aPartialBackupDisplacesNoCompleteOneAndYieldsToNoIncompleteOne() {
        assertThat(expired(1, "i1", "p2", "p3", "c4", "p5")).containsExactly("p3", "p5");
    }

    @Test
    void aNewEmptyInstallationLeavesTheBackupsOfTheLostOne() {
        assertThat(expired(1, "c1", "c2", "o3", "o4")).containsExactly("c2");
    }

    @Test
    void zeroKeepsAllThatWereFinished() {
        assertThat(expired(0, "c1", "i2", "u3", "c4")).containsExactly("u3");
    }
}
