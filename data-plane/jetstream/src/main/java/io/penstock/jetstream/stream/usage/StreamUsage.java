package io.penstock.jetstream.stream.usage;

import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.StorageLedger;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.jetstream.StreamConfig;

/** Keeps the account's ledger up to date with one stream that this node leads. Owned by the loop. */
public final class StreamUsage {
    private final AccountContext account;
    private final StreamMachine machine;
    private final Runnable settle = this::settle;
    private long bytes;
    private long archived;
    private int replicas;
    private int consumers;
    private boolean changed;
    private boolean closed;

    public StreamUsage(AccountContext account, StreamMachine machine) {
        this.account = account;
        this.machine = machine;
    }

    /** The stream may have grown or shrunk. It is counted once, before the turn's replies are sent. */
    public void changed() {
        if (!changed && !closed) {
            changed = true;
            account.loopContext().defer(settle);
        }
    }

    /** The stream counts here no more. */
    public void close() {
        closed = true;
        settle();
    }

    private void settle() {
        changed = false;
        StorageLedger ledger = account.shared().ledger();
        StreamConfig config = machine.config();
        if (config.numReplicas() != replicas) {
            ledger.add(config.storage(), replicas, -bytes);
            replicas = config.numReplicas();
            bytes = 0;
        }
        long bytesNow = closed ? 0 : machine.store().localBytes();
        long archivedNow = closed ? 0 : machine.archivedBytes();
        int consumersNow = closed ? 0 : machine.consumerTable().pooled();
        ledger.add(config.storage(), replicas, bytesNow - bytes);
        ledger.addConsumers(consumersNow - consumers);
        ledger.addArchived(archivedNow - archived);
        archived = archivedNow;
        bytes = bytesNow;
        consumers = consumersNow;
    }
}
