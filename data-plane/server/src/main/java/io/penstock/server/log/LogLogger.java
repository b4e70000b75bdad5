package io.penstock.server.log;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.slf4j.Marker;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/**
 * An slf4j logger that writes to {@link ServerLog}. Loggers of other libraries are one level quieter than ours: their
 * news is a debug line here.
 */
final class LogLogger extends LegacyAbstractLogger {
    private static final long serialVersionUID = 1L;
    private static final String OURS = "io.penstock.";
    private static final String RAFT = "com.alipay.sofa.jraft.";

    /**
     * JRaft logs these as warnings or errors whenever a peer is away or a leader changes. It recovers by itself, and our
     * own lines report links and elections, so they are debug lines here.
     */
    private static final List<String> RAFT_ROUTINE = List.of(
            "Node {} received invalid RequestVoteResponse",
            "Node {} received stale RequestVoteResponse",
            "Node {} received invalid PreVoteResponse",
            "Node {} RequestVote to",
            "Node {} PreVote to",
            "Node {} channel init failed",
            "Node {} raise term",
            "Node {} can't do preVote",
            "Node {} term {} doesn't do preVote",
            "Node {} ignore PreVoteRequest",
            "Node {} ignore stale",
            "Node {} reject term_unmatched",
            "Node {} is not in active state",
            "Node {} steps down when alive nodes",
            "Candidate node {} term {} steps down",
            "Fail to issue RPC to",
            "Heartbeat to peer {} failure",
            "Replicator {} stops sending entries",
            "Replicator {} id is null",
            "ThreadId: {} already destroyed",
            "Truncating storage to",
            "Received entries of which the lastLog",
            "Fail to connect {}, remoting exception",
            "Fail to init sending channel to",
            "Fail to check replicator connection to",
            "Fail to check install snapshot connection to",
            "Fail to install snapshot at peer",
            "Fail to start replicator to",
            "Fail to add a replicator,",
            "Fail to add a learner replicator,",
            "Node {} start the replicator failed,",
            "Node {} start the learner replicator failed,",
            "Fail to run ConfigurationChangeDone,");

    private final boolean ours;

    LogLogger(String name) {
        this.name = name;
        this.ours = name.startsWith(OURS);
    }

    @Override
    public boolean isTraceEnabled() {
        return ours && ServerLog.get().isEnabled(Level.TRACE);
    }

    @Override
    public boolean isDebugEnabled() {
        return ours && ServerLog.get().isEnabled(Level.DEBUG);
    }

    @Override
    public boolean isInfoEnabled() {
        return ours || ServerLog.get().isEnabled(Level.DEBUG);
    }

    @Override
    public boolean isWarnEnabled() {
        return true;
    }

    @Override
    public boolean isErrorEnabled() {
        return true;
    }

    @Override
    protected String getFullyQualifiedCallerName() {
        return null;
    }

    @Override
    protected void handleNormalizedLoggingCall(
            org.slf4j.event.Level level, Marker marker, String pattern, Object[] arguments, Throwable throwable) {
        Level shown = isStoppedEngine(throwable) ? Level.DEBUG : levelOf(level, pattern);
        if (shown == Level.DEBUG && !ServerLog.get().isEnabled(Level.DEBUG)) {
            return;
        }
        long repeated = ours || ScratchLines.onScratchThread() ? 0 : Repetitions.of(name, pattern, System.nanoTime());
        if (repeated < 0) {
            return;
        }
        String text = MessageFormatter.basicArrayFormat(pattern, arguments);
        if (repeated > 0) {
            text += " (and " + repeated + " more like it)";
        }
        ServerLog.get().write(shown, throwable == null ? text : text + describe(throwable));
    }

    Level levelOf(org.slf4j.event.Level level, String pattern) {
        return switch (level) {
            case TRACE -> Level.TRACE;
            case DEBUG -> Level.DEBUG;
            case INFO -> ours ? Level.INFO : Level.DEBUG;
            case WARN -> isRaftRoutine(pattern) ? Level.DEBUG : Level.WARN;
            case ERROR -> isRaftRoutine(pattern) ? Level.DEBUG : Level.ERROR;
        };
    }

    /** JRaft's election timer may fire once more while its engine shuts down. */
    boolean isStoppedEngine(Throwable throwable) {
        return name.startsWith(RAFT)
                && throwable instanceof IllegalStateException
                && "Client service is uninitialized.".equals(throwable.getMessage());
    }

    private boolean isRaftRoutine(String pattern) {
        return name.startsWith(RAFT) && pattern != null && RAFT_ROUTINE.stream().anyMatch(pattern::startsWith);
    }

    /** The stack is for developers; an operator gets the causes. */
    private static String describe(Throwable throwable) {
        if (ServerLog.get().isEnabled(Level.DEBUG)) {
            StringWriter stack = new StringWriter();
            throwable.printStackTrace(new PrintWriter(stack));
            return "\n" + stack.toString().stripTrailing();
        }
        StringBuilder text = new StringBuilder();
        int depth = 0;
        for (Throwable cause = throwable; cause != null && depth < 8; cause = cause.getCause(), depth++) {
            text.append(": ").append(cause);
        }
        StackTraceElement[] stack = throwable.getStackTrace();
        return stack.length == 0 ? text.toString() : text + " at " + stack[0];
    }
}
