package io.penstock.jetstream.stream.usage;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.resend.Outbox;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;

/**
 * Slows the writes of a stream that {@linkplain Outbox#replaces replaces} messages to the rate of the stream that it republishes
 * into. Writes wait in order, within the bounds of {@link Ingest}, and are refused while that one takes nothing. Owned by the loop.
 */
public final class RepublishPacer {
    /** It is below the 5 s after which most clients give up on a publish. */
    private static final long MAX_STALL_NANOS = 4_000_000_000L;

    private static final long POLL_NANOS = 5_000_000L;

    /** An outbox above this leaves the account's last memory to the other stream, which could not empty it otherwise. */
    private static final int SMALL_BYTES = 64 << 10;

    private final AccountContext account;
    private final StreamMachine machine;
    private final Outbox outbox;
    private final GroupLoop loop;
    private final BooleanSupplier active;
    private final ArrayDeque<PacedWrite> waiting = new ArrayDeque<>();

    private boolean polling;
    private boolean full;
    private long stalledSince;
    private long lastConfirmed;

    /** @param active false if the stream is deleted, moves or has another leader; no write waits then */
    public RepublishPacer(AccountContext account, StreamMachine machine, BooleanSupplier active) {
        this.account = account;
        this.machine = machine;
        this.outbox = machine.features().outbox();
        this.loop = account.loopContext().loop();
        this.active = active;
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
        try {
            while (!waiting.isEmpty()) {
                boolean room = hasRoom();
                if (!room && loop.steady() - stalledSince < MAX_STALL_NANOS) {
                    break;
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
        long held = outbox.heldBytes();
        boolean wasFull = full;
        full = held >= SMALL_BYTES
                && Outbox.replaces(machine.config())
                && active.getAsBoolean()
                && (held >= Outbox.MAX_HELD_BYTES || !account.hasMemory(2L * Outbox.MAX_HELD_BYTES));
        if (full && (!wasFull || outbox.confirmed() != lastConfirmed)) {
            stalledSince = loop.steady();
        }
        lastConfirmed = outbox.confirmed();
        return !full;
    }
}
