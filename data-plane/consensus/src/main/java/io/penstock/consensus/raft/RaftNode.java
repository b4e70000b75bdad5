package io.penstock.consensus.raft;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.concurrent.DefaultFixedThreadsExecutorGroupFactory;
import com.alipay.sofa.jraft.util.concurrent.FixedThreadsExecutorGroup;
import io.penstock.consensus.Fitness;
import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.RaftEngine;
import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.Snapshots;
import io.penstock.consensus.link.PeerLinks;
import io.penstock.consensus.raft.group.EngineSetup;
import io.penstock.consensus.raft.group.GroupEndpoint;
import io.penstock.consensus.raft.group.GroupRemoval;
import io.penstock.consensus.raft.group.LeaderCheck;
import io.penstock.consensus.raft.group.LostTail;
import io.penstock.consensus.raft.group.NodeContext;
import io.penstock.consensus.raft.group.RaftLog;
import io.penstock.consensus.raft.group.RaftMemory;
import io.penstock.consensus.raft.group.RequestDispatcher;
import io.penstock.consensus.raft.log.AppliedEntries;
import io.penstock.consensus.raft.log.GroupTable;
import io.penstock.consensus.raft.membership.PeerNames;
import io.penstock.consensus.raft.rpc.Rpc;
import io.penstock.storage.StorageException;
import io.penstock.storage.journal.JournalGroup;
import io.penstock.storage.journal.SyncPolicy;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft engine of a node: its groups, over one journal and one set of links. One in a process, several in a test.
 *
 * <p>The engine is SOFAJRaft with our log, our links and marks in the place of its snapshots; nothing outside of this
 * package and its subpackages knows.
 */
public final class RaftNode implements RaftEngine {
    private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);
    private static final long WATCH_MILLIS = 50;
    private static final long APPLIED_MILLIS = 100;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,128}");

    private final RaftOptions options;
    private final GroupTable table;
    private final Map<String, RaftLog> open = new ConcurrentHashMap<>();
    private final ScheduledThreadPoolExecutor control;
    private final ExecutorService groupThreads;
    private final ScheduledExecutorService watcher = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("raft-watch").daemon().factory());
    private final FixedThreadsExecutorGroup appends;
    private final NodeContext context;
    private final GroupRemoval removal;
    private final ScheduledExecutorService appliedWriter = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("raft-applied").daemon().factory());
    private volatile Predicate<String> admitted = peer -> true;
    private volatile boolean closed;

    private RaftNode(RaftOptions options) {
        EngineSetup.once();
        this.options = options;
        this.table = new GroupTable(options.disk(), options.directory());
        table.unforced(unforced());
        this.control = new ScheduledThreadPoolExecutor(
                3, Thread.ofPlatform().name("raft-control-", 0).daemon().factory());
        control.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        // The links still deliver requests after the engine has closed.
        this.groupThreads = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                10,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                Thread.ofPlatform().name("raft-group-", 0).daemon().factory(),
                new ThreadPoolExecutor.DiscardPolicy());
        this.appends = DefaultFixedThreadsExecutorGroupFactory.INSTANCE.newExecutorGroup(1, "raft-append", 8192, true);
        this.context = new NodeContext(
                options.node(),
                options.disk(),
                options.directory(),
                table,
                new AppliedEntries(options.disk(), options.directory()),
                options.journal(),
                options.links(),
                control,
                groupThreads,
                appends,
                new NodeContext.Timing(options.electionMillis(), options.spreadMillis(), options.begunNanos()),
                new RaftMemory(Runtime.getRuntime().maxMemory()),
                new NodeContext.Counters(),
                options.retentionBytes(),
                options.halt());
        this.removal = new GroupRemoval(context);
        removal.resume();
        NodeManager.getInstance().addAddress(endpoint());
        options.links().serve(Rpc.CHANNEL, new RequestDispatcher(this::find, peer -> admitted.test(peer)));
        options.links().serve(LeaderCheck.CHANNEL, this::answerCheck);
        options.links().serve(LostTail.CHANNEL, this::tellEnd);
        options.links().serveFiles(Rpc.FILES, this::openFile);
        options.links().addListener(new Links());
        var _ = watcher.scheduleWithFixedDelay(this::watch, WATCH_MILLIS, WATCH_MILLIS, TimeUnit.MILLISECONDS);
        var _ = appliedWriter.scheduleWithFixedDelay(
                this::writeApplied, APPLIED_MILLIS, APPLIED_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Starts the engine; groups are opened one by one.
     *
     * @throws StorageException when its files cannot be read
     */
    public static RaftNode open(RaftOptions options) {
        return new RaftNode(options);
    }

    private boolean unforced() {
        return options.journal().options().sync() != SyncPolicy.ALWAYS;
    }

    private void tellEnd(PeerLinks.Request request) {
        RaftLog log = open.get(new String(request.payload(), StandardCharsets.UTF_8));
        if (log == null) {
            request.fail("the group is not open here");
        } else {
            log.endpoint().blocking().execute(() -> log.endpoint().tellLogEnd(request));
        }
    }

    private void answerCheck(PeerLinks.Request request) {
        GroupEndpoint group = find(LeaderCheck.groupOf(request));
        if (group == null) {
            request.fail("the group is not open here");
        } else {
            group.blocking().execute(() -> group.answerCheck(request));
        }
    }

    private void writeApplied() {
        AppliedEntries file = context.appliedEntries();
        Map<Integer, AppliedEntries.Applied> applied = new HashMap<>();
        for (GroupTable.Row row : table.rows()) {
            GroupEndpoint group = find(row.name());
            applied.put(row.number(), group == null ? file.of(row.number()) : group.applied());
        }
        file.write(applied);
    }

    @Override
    public void admit(Predicate<String> peers) {
        admitted = peers;
    }

    @Override
    public Set<String> heed(Fitness fitness) {
        Set<String> left = new HashSet<>();
        open.forEach((name, log) -> {
            if (log.endpoint().heed(fitness, System.nanoTime())) {
                left.add(name);
            }
        });
        return left;
    }

    @Override
    public void withholdVotes() {
        synchronized (open) {
            table.rows().forEach(row -> table.update(row.waitingAbove(-1)));
            open.values().forEach(log -> log.endpoint().withholdVote());
        }
    }

    private Endpoint endpoint() {
        return PeerNames.peer(node()).getEndpoint();
    }

    private GroupEndpoint find(String group) {
        RaftLog log = open.get(group);
        return log == null ? null : log.endpoint();
    }

    @Override
    public String node() {
        return options.node();
    }

    @Override
    public RaftGroup open(String group, GroupLoop loop, List<String> initialVoters, Snapshots snapshots) {
        if (!NAME.matcher(group).matches()) {
            throw new IllegalArgumentException(
                    "the name of a group has 1 to 128 letters, digits, '_' and '-', not '" + group + "'");
        }
        RaftLog previous = open.get(group);
        if (previous != null && table.find(group) == null) {
            previous.finishClose();
        }
        synchronized (open) {
            if (closed || open.containsKey(group)) {
                throw new IllegalStateException(
                        closed ? "the engine is closed" : "group " + group + " is open already");
            }
            if (table.find(group) == null) {
                clear(table.add(group, initialVoters));
            }
            RaftLog log = new RaftLog(context, group, loop, snapshots, stopped -> open.remove(group, stopped));
            open.put(group, log);
            return log;
        }
    }

    /** A new group's number has entries in the journal only if the table of groups was lost. */
    private void clear(GroupTable.Row row) {
        JournalGroup entries = options.journal().group(row.number());
        if (entries.lastIndex() > 0) {
            entries.reset(1);
        }
    }

    @Override
    public List<String> stored() {
        return table.names();
    }

    @Override
    public void remove(String group) {
        RaftLog log = open.get(group);
        if (log != null) {
            log.close();
        }
        GroupTable.Row row = table.find(group);
        if (row != null) {
            removal.remove(row, log);
        }
    }

    /** Elections called at once because a leader's process was gone. */
    public long earlyElections() {
        return context.counters().earlyElections().sum();
    }

    /** Failures of groups that were begun anew. */
    public long failures() {
        return context.counters().failures().sum();
    }

    /** Ways to followers made anew because appends went unanswered. */
    public long watchdogResets() {
        return context.counters().watchdogResets().sum();
    }

    @Override
    public void close() {
        synchronized (open) {
            closed = true;
        }
        appliedWriter.shutdown();
        writeApplied();
        List<Thread> closing = open.values().stream()
                .map(group -> Thread.ofVirtual().start(group::close))
                .toList();
        for (Thread thread : closing) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        NodeManager.getInstance().removeAddress(endpoint());
        control.shutdown();
        watcher.shutdown();
        groupThreads.shutdown();
        try {
            appends.shutdownGracefully(2, TimeUnit.SECONDS);
        } catch (RuntimeException e) {
            LOG.debug("the append executor did not end", e);
        }
        if (unforced()) {
            noteCleanEnd();
        }
    }

    private void noteCleanEnd() {
        try {
            table.names()
                    .forEach(name ->
                            options.journal().group(table.find(name).number()).force());
            table.unforced(false);
        } catch (StorageException e) {
            LOG.warn("the logs could not be synced; the next start runs crash recovery: {}", e.getMessage());
        }
    }

    /** Checks whether a group misses its leader. */
    private void watch() {
        for (RaftLog group : open.values()) {
            try {
                group.endpoint().tick(System.nanoTime());
            } catch (RuntimeException e) {
                LOG.error("group {}: the check of the leader's heartbeat failed", group.name(), e);
            }
        }
    }

    private InputStream openFile(String peer, String path) throws IOException {
        int slash = path.indexOf('/');
        GroupEndpoint group = slash < 0 ? null : find(path.substring(0, slash));
        if (group == null) {
            throw new NoSuchFileException(path);
        }
        return group.openFile(peer, path.substring(slash + 1));
    }

    private final class Links implements PeerLinks.Listener {
        @Override
        public void up(String peer) {
            open.values()
                    .forEach(group -> context.later(0, () -> group.endpoint().linkUp(peer)));
        }

        @Override
        public void down(String peer) {
            LOG.debug("no link to {}", peer);
            open.values().forEach(group -> group.endpoint().linkDown(peer));
        }

        @Override
        public void refused(String peer) {
            open.values()
                    .forEach(group -> context.later(0, () -> group.endpoint().processGone(peer)));
        }
    }
}
