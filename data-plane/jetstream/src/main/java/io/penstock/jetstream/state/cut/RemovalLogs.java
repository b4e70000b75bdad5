package io.penstock.jetstream.state.cut;

import io.penstock.protocol.SubjectFilter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Supplier;

/** Passes a stream's removals to the logs of its standbys and mirrors. It is not replicated. Owned by the loop. */
public final class RemovalLogs {
    private final Erasures erasures;
    private final List<RemovalLog> logs = new ArrayList<>(0);
    private final Map<String, RemovalLog> byReader = new HashMap<>();

    /** The header lines for the heartbeats of mirrors, by the names of their consumers. */
    private final Map<String, Supplier<String>> heartbeats = new HashMap<>();

    public RemovalLogs(Erasures erasures) {
        this.erasures = erasures;
    }

    /** @param horizon the standby's last sequence */
    public RemovalLog open(String standby, long horizon) {
        return open(standby, new RemovalLog(horizon, erasures));
    }

    /**
     * Opens a mirror's log.
     *
     * @param last the stream's last sequence
     * @param unproven the ranges whose messages are absent although nobody has removed them, as ends by beginnings
     */
    public RemovalLog openForMirror(
            String mirror, RemovalLog.Content content, long last, NavigableMap<Long, Long> unproven) {
        return open(mirror, new RemovalLog(content, last, unproven, erasures));
    }

    /** The erasures come first, because a reader that has removed a message can no longer overwrite it. */
    private RemovalLog open(String reader, RemovalLog log) {
        erasures.replay(log);
        logs.add(log);
        byReader.put(reader, log);
        return log;
    }

    public void close(RemovalLog log) {
        logs.remove(log);
        byReader.values().remove(log);
    }

    public boolean isEmpty() {
        return logs.isEmpty();
    }

    /** How many {@link Erasures} a standby, a mirror or a standby's mirror is known to have applied. */
    public long confirmedErasures(String reader) {
        RemovalLog log = byReader.get(reader);
        if (log != null) {
            return log.confirmedErasures();
        }
        return logs.stream()
                .mapToLong(standby -> standby.confirmedErasuresOf(reader))
                .max()
                .orElse(0);
    }

    /** Whether a standby or mirror has said that it cannot follow this stream. */
    public boolean hasStopped(String reader) {
        RemovalLog log = byReader.get(reader);
        return log != null && log.hasStopped();
    }

    /** @param lines null to add none any more */
    public void addToHeartbeats(String consumer, Supplier<String> lines) {
        heartbeats.compute(consumer, (_, _) -> lines);
    }

    /** The header lines to add to a consumer's heartbeat. Call it once for each heartbeat. */
    public String heartbeatLines(String consumer) {
        Supplier<String> lines = heartbeats.get(consumer);
        return lines == null ? "" : lines.get();
    }

    public void removed(Removal.Cause cause, long sequence) {
        removed(cause, sequence, sequence, SubjectFilter.ALL);
    }

    public void removed(Removal.Cause cause, long from, long to, SubjectFilter filter) {
        for (int i = 0; i < logs.size(); i++) {
            logs.get(i).add(cause, from, to, filter);
        }
    }

    /** Notes a purge without a filter. */
    public void purged(long from, long to) {
        logs.forEach(log -> log.purged(from, to));
    }

    /** Call before a damaged message is removed. */
    public void beforeLoss() {
        logs.forEach(RemovalLog::beforeLoss);
    }
}
