package io.penstock.jetstream.consumer.context;

import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.resend.Outbox;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;

/**
 * What a stream republishes after its receiver was copied. The stream's own copy lists it as unconfirmed, so the restored stream
 * sends it again, mostly from its store. Owned by the loop.
 *
 * <p>A stream that {@linkplain Outbox#replaces replaces} messages may remove them first. The tail therefore holds those that can be
 * older than the backup. A client's later publish is not among them, so no publisher has to wait. Neither is what a stream
 * republishes to this one after its own copy, because that copy sends it again.
 *
 * <p>While the tail is full, sources and the account's republishers wait. Only what cannot wait, such as firings, can break it.
 */
public final class RepublishTail {
    /** It leaves room above a full tail for what is on its way into the log. */
    private static final int MAX_BYTES = 10 << 20;

    private static final String OF_REPUBLISHED = "Nats-Stream";

    /** The headers of a message that comes from another stream in any other way, or from a schedule. */
    private static final List<String> OF_MOVED =
            List.of("Nats-Stream-Source", "Nats-Scheduler", "Penstock-Dead-Stream", "Penstock-Redriven");

    private final AccountContext account;
    private final StreamMachine machine;
    private final Outbox outbox;
    private final long producer;
    private final long confirmed;
    private final TreeMap<Long, Outbox.Entry> held = new TreeMap<>();
    private long bytes;
    private boolean imported;
    private boolean feedersCopied;
    private boolean broken;

    /** @param confirmed the sequence up to which the account's streams have answered */
    public RepublishTail(AccountContext account, StreamMachine machine, long confirmed) {
        this.account = account;
        this.machine = machine;
        this.outbox = machine.features().outbox();
        this.producer = outbox.producer();
        this.confirmed = confirmed;
        for (Outbox.Entry next = outbox.after(confirmed); next != null; next = outbox.after(next.sequence())) {
            hold(next);
        }
    }

    void add(Outbox.Entry entry) {
        StreamConfig config = machine.config();
        if (broken || !Outbox.replaces(config) || (config.mirror() == null && !hasMoved(entry))) {
            return;
        }
        if (bytes >= MAX_BYTES || !account.hasMemory(entry.bytes())) {
            drop();
        } else {
            hold(entry);
        }
    }

    private boolean hasMoved(Outbox.Entry entry) {
        byte[] headers = entry.message().headers();
        for (int i = 0; headers.length > 0 && i < OF_MOVED.size(); i++) {
            if (Headers.value(headers, OF_MOVED.get(i)) != null) {
                return true;
            }
        }
        return !feedersCopied && headers.length > 0 && Headers.value(headers, OF_REPUBLISHED) != null;
    }

    private void hold(Outbox.Entry entry) {
        held.put(entry.sequence(), entry);
        charge(entry.bytes());
    }

    void erased(long sequence) {
        Outbox.Entry entry = held.remove(sequence);
        charge(entry == null ? 0 : -entry.bytes());
    }

    /** Gives up the messages. A hold that still has this tail has lapsed. */
    public void drop() {
        broken = true;
        held.clear();
        charge(-bytes);
    }

    private void charge(long more) {
        bytes += more;
        account.shared().memory().charge(more);
    }

    /** One of the receivers is in another account. */
    public void reachImporters() {
        imported = true;
    }

    /** All streams that republish to this one are frozen for the backup. */
    public void feedersCopied() {
        feedersCopied = true;
    }

    public boolean reachesImporters() {
        return imported;
    }

    boolean isFull() {
        return bytes >= Outbox.MAX_HELD_BYTES && Outbox.replaces(machine.config()) && isWhole();
    }

    boolean takesRepublished() {
        return !feedersCopied;
    }

    boolean isWhole() {
        return !broken && outbox.exists() && outbox.producer() == producer;
    }

    /** The sequence before the tail. */
    public long confirmed() {
        return confirmed;
    }

    public Collection<Outbox.Entry> held() {
        return held.values();
    }
}
