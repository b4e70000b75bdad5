package io.penstock.consensus.raft.group;

import io.penstock.consensus.raft.log.GroupTable;
import io.penstock.consensus.raft.log.SmallFile;
import io.penstock.storage.StorageException;
import io.penstock.storage.journal.JournalGroup;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Erases a removed group's log and vote once its engine has stopped writing them. The table of groups records the
 * removal, so that the next start can finish it.
 */
public final class GroupRemoval {
    private static final Logger LOG = LoggerFactory.getLogger(GroupRemoval.class);

    /** A group's files. Older releases marked a removal with {@code NUMBER.removed}. */
    private static final Pattern FILE = Pattern.compile("(\\d{1,9})\\.(mark|vote|removed)");

    private final NodeContext node;

    public GroupRemoval(NodeContext node) {
        this.node = node;
    }

    /** @param closing the group's log if it was open, else null */
    public void remove(GroupTable.Row row, RaftLog closing) {
        node.table().remove(row.name());
        if (closing == null) {
            erase(row.number());
        } else {
            var _ = closing.stopped.thenRun(() -> erase(row.number()));
        }
    }

    /** Finishes the removals that the previous process began. A group that is still in the table stays. */
    public void resume() {
        Set<Integer> stored = new TreeSet<>();
        node.journal().groups().stream().filter(log -> log.lastIndex() > 0).forEach(log -> stored.add(log.id()));
        try {
            for (String file : node.disk().list(node.directory())) {
                Matcher match = FILE.matcher(file);
                if (match.matches()) {
                    stored.add(Integer.parseInt(match.group(1)));
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot list the files of removed groups: {}", e.getMessage());
        }
        stored.stream().filter(node.table()::retired).forEach(this::erase);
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
