package io.penstock.consensus.raft.group;

import io.penstock.consensus.raft.log.GroupTable;
import io.penstock.consensus.raft.log.SmallFile;
import io.penstock.storage.StorageException;
import io.penstock.storage.journal.JournalGroup;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Erases a removed group's log and vote once its engine has stopped writing them. Until then the file
 * {@code NUMBER.removed} records the removal, so that the next start can finish it.
 */
public final class GroupRemoval {
    private static final Logger LOG = LoggerFactory.getLogger(GroupRemoval.class);
    private static final Pattern MARKER = Pattern.compile("(\\d{1,9})\\.removed");

    private final NodeContext node;

    public GroupRemoval(NodeContext node) {
        this.node = node;
    }

    /** @param closing the group's log if it was open, else null */
    public void remove(GroupTable.Row row, RaftLog closing) {
        try {
            marker(row.number()).write(new byte[1]);
        } catch (IOException e) {
            // Removing a group frees space, so it must go on when the disk is full.
            LOG.warn("cannot record the removal of group {}: {}", row.name(), e.getMessage());
        }
        node.table().remove(row.name());
        if (closing == null) {
            erase(row.number());
        } else {
            var _ = closing.stopped.thenRun(() -> erase(row.number()));
        }
    }

    /** Finishes the removals that the previous process began. A group that is still in the table stays. */
    public void resume() {
        try {
            for (String file : node.disk().list(node.directory())) {
                Matcher match = MARKER.matcher(file);
                if (match.matches()) {
                    resume(Integer.parseInt(match.group(1)));
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot finish the removal of groups: {}", e.getMessage());
        }
    }

    private void resume(int number) throws IOException {
        if (node.table().rows().stream().anyMatch(row -> row.number() == number)) {
            marker(number).delete();
        } else {
            erase(number);
        }
    }

    private void erase(int number) {
        try {
            JournalGroup entries = node.journal().group(number);
            entries.reset(1);
            entries.saveVote(0, "");
            node.markFile(number).delete();
            if (node.disk().exists(node.votePath(number))) {
                node.disk().delete(node.votePath(number));
            }
            marker(number).delete();
        } catch (IOException | StorageException e) {
            LOG.warn("cannot erase the log of removed group {} before the next start: {}", number, e.getMessage());
        }
    }

    private SmallFile marker(int number) {
        return new SmallFile(node.disk(), node.directory().resolve(number + ".removed"));
    }
}
