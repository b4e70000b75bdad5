package io.penstock.jetstream.consumer;

import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerCopy;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.protocol.jetstream.StreamConfig;

/** Decides which consumers of a stream do not work because of a regional failover. Owned by the loop. */
final class Standby {
    private final AccountContext account;
    private final StreamMachine machine;

    /** Consumers with a lower id were here when the stream was replaced. Later ones read what it still has. */
    private int replacedBelowId;

    private boolean handingOver;
    private boolean mirror;

    Standby(AccountContext account, StreamMachine machine) {
        this.account = account;
        this.machine = machine;
    }

    /** Looks at the configuration and the other regions again; returns whether anything changed. */
    boolean update() {
        StreamConfig config = machine.config();
        boolean failedOver = account.isFailedOver(config);
        boolean replaced = failedOver && account.remote().formerNames().isTaken(config);
        boolean changed = replaced != (replacedBelowId > 0)
                || handingOver != (failedOver && !replaced)
                || mirror != Failover.isMirror(config);
        if (changed) {
            replacedBelowId = replaced ? machine.consumerTable().nextId() : 0;
            handingOver = failedOver && !replaced;
            mirror = Failover.isMirror(config);
        }
        return changed;
    }

    /** Whether the consumer takes no pulls or acks, delivers nothing and does not expire. */
    boolean covers(ConsumerState consumer) {
        return consumer.id() < replacedBelowId || ConsumerCopy.waits(machine.config(), consumer);
    }

    /** While a promotion is under way, workers get no more messages but their acks still count. */
    boolean handingOver() {
        return handingOver;
    }
}
