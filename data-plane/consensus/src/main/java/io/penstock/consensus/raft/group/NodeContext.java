package io.penstock.consensus.raft.group;

import com.alipay.sofa.jraft.util.concurrent.FixedThreadsExecutorGroup;
import io.penstock.consensus.link.PeerLinks;
import io.penstock.consensus.raft.log.AppliedEntries;
import io.penstock.consensus.raft.log.GroupTable;
import io.penstock.consensus.raft.log.SmallFile;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.journal.Journal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the groups of a node share.
 *
 * @param name this node's name
 * @param directory holds the marks and the reserved votes
 * @param control threads that may wait for locks and disks
 * @param groupThreads has a thread for every task, so that no group waits for another
 * @param retentionBytes see {@link LogRetention}
 * @param halt ends the process, for the reason given
 */
public record NodeContext(
        String name,
        Disk disk,
        Path directory,
        GroupTable table,
        AppliedEntries appliedEntries,
        Journal journal,
        PeerLinks links,
        ScheduledExecutorService control,
        Executor groupThreads,
        FixedThreadsExecutorGroup appends,
        Timing timing,
        RaftMemory memory,
        Counters counters,
        LongSupplier retentionBytes,
        Consumer<String> halt) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeContext.class);
    private static final long MIN_FREE_BYTES = 64 << 10;

    /** The election timeout, its random spread, and the start of this process by {@link System#nanoTime}. */
    public record Timing(int electionMillis, int spreadMillis, long processStart) {
        long electionNanos() {
            return electionMillis * 1_000_000L;
        }
    }

    /** Events of all groups, for metrics. */
    public record Counters(LongAdder earlyElections, LongAdder failures, LongAdder watchdogResets) {
        public Counters() {
            this(new LongAdder(), new LongAdder(), new LongAdder());
        }
    }

    public SmallFile markFile(int number) {
        return new SmallFile(disk, directory.resolve(number + ".mark"));
    }

    public Path votePath(int number) {
        return directory.resolve(number + ".vote");
    }

    /** Free bytes of the disk; 0 when it does not say. */
    long freeBytes() {
        try {
            return disk.usableSpace(directory);
        } catch (IOException e) {
            return 0;
        }
    }

    /** Whether even a small file may not fit on the disk. */
    boolean isOutOfSpace() {
        return freeBytes() < MIN_FREE_BYTES;
    }

    /** Runs a task on a control thread after a delay; drops it when the node is stopping. */
    public void later(long millis, Runnable task) {
        try {
            var _ = control.schedule(() -> runLogged(task), millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("a task is dropped because node {} stops", name);
        }
    }

    private static void runLogged(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | AssertionError e) {
            LOG.error("a task of the Raft engine failed", e);
        }
    }

    void groupFailed(String group, String error) {
        counters.failures().increment();
        LOG.error("ALARM: group {} failed and is restarting: {}", group, error);
    }
}
