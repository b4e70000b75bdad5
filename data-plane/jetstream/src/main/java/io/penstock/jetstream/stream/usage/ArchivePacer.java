package io.penstock.jetstream.stream.usage;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.jetstream.ArchivePolicy;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Slows a stream's writes to the rate of its uploads once twice its {@code local_bytes} are unarchived. Writes wait in
 * order, within the bounds of {@link Ingest}, and are refused while uploads have stalled. Owned by the loop.
 */
public final class ArchivePacer {
    /** The wait while uploads fail. It is below the 5 s after which most clients give up on a publish. */
    private static final long MAX_STALL_NANOS = 4_000_000_000L;

    /** The wait for an upload that has not failed. A stream's first one also needs a checkpoint and a probe. */
    private static final long MAX_UPLOAD_NANOS = 30_000_000_000L;

    private static final long POLL_NANOS = 10_000_000L;

    private static final long LOG_PAUSE_NANOS = 300_000_000_000L;
    private static final Logger LOG = LoggerFactory.getLogger(ArchivePacer.class);

    private final AccountContext account;
    private final StreamMachine machine;
    private final GroupLoop loop;
    private final BooleanSupplier active;
    private final ArrayDeque<PacedWrite> waiting = new ArrayDeque<>();

    private ArchivePolicy policy;

    /** The unarchived bytes at which writes wait. It is above the policy's while an existing backlog is uploaded. */
    private long ceiling;

    private boolean polling;
    private boolean full;
    private long stalledSince;
    private long lastArchived;
    private long quietUntil = Long.MIN_VALUE;

    /** @param active false if the stream cannot archive, is deleted, moves or has another leader; no write waits then */
    public ArchivePacer(AccountContext account, StreamMachine machine, ArchivePolicy policy, BooleanSupplier active) {
        this.account = account;
        this.machine = machine;
        this.loop = account.loopContext().loop();
        this.active = active;
        this.policy = policy;
        this.ceiling = unarchived();
    }

    /** A large stream that gets a new allowance may grow by that much while its backlog is uploaded. */
    public void configure(ArchivePolicy next) {
        if (next.localBytes() != policy.localBytes()) {
            ceiling = Long.MAX_VALUE;
        }
        policy = next;
    }

    /** Whether a write may go ahead at once. */
    public boolean admits() {
        return waiting.isEmpty() && hasRoom();
    }

    /** Writes are decided in order, possibly before this returns. */
    public void await(PacedWrite write) {
        waiting.add(write);
        if (!polling) {
            polling = true;
            poll();
        }
    }

    private void poll() {
        long maxWait = machine.archive().uploadsFailing() ? MAX_STALL_NANOS : MAX_UPLOAD_NANOS;
        try {
            while (!waiting.isEmpty()) {
                boolean room = hasRoom();
                if (!room && loop.steady() - stalledSince < maxWait && !Resources.archiveFull(account)) {
                    break;
                }
                if (!room && loop.steady() >= quietUntil && !Resources.archiveFull(account)) {
                    quietUntil = loop.steady() + LOG_PAUSE_NANOS;
                    LOG.warn("stream {} refuses publishes: its uploads to the archive have stalled", machine.name());
                }
                waiting.remove().decided(room);
            }
        } finally {
            polling = !waiting.isEmpty();
            if (polling) {
                var _ = loop.schedule(POLL_NANOS, this::poll);
            }
        }
    }

    private boolean hasRoom() {
        if (!active.getAsBoolean()) {
            return true;
        }
        long unarchived = unarchived();
        ceiling = Math.max(policy.maxUnarchivedBytes(), Math.min(ceiling, unarchived + policy.localBytes()));
        boolean wasFull = full;
        full = unarchived >= ceiling;
        if (full && (!wasFull || machine.archivedBytes() > lastArchived)) {
            stalledSince = loop.steady();
        }
        lastArchived = machine.archivedBytes();
        return !full;
    }

    private long unarchived() {
        return machine.store().bytes() - machine.archivedBytes();
    }
}
