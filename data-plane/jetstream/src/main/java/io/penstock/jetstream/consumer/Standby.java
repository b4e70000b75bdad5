package io.penstock.jetstream.consumer;

import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.PromotionCheck;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerCopy;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.source.StreamRole;

/** Decides which consumers of a stream do not work because of a regional failover. Owned by the loop. */
final class Standby {
    private final AccountContext account;
    private final StreamMachine machine;
    private final PromotionCheck check;

    /** Consumers with a lower id were here when the stream was replaced. Later ones read what it still has. */
    private int replacedBelowId;

    /** Null before the first update. */
    private StreamRole role;

    Standby(AccountContext account, StreamMachine machine, PromotionCheck check) {
        this.account = account;
        this.machine = machine;
        this.check = check;
    }

    /** Looks at the configuration and the other regions again; returns whether anything changed. */
    boolean update() {
        StreamRole next = account.role(machine.config());
        if (next == role) {
            return false;
        }
        // Changes of the configuration are checked when they are asked for, and several may pass between two updates.
        assert role == null || !role.yields() || role.canBecome(next) : role + " to " + next;
        role = next;
        coverPresentConsumers();
        return true;
    }

    /** On a superseded stream, covers all consumers that exist now. */
    void coverPresentConsumers() {
        replacedBelowId =
                role == StreamRole.SUPERSEDED ? machine.consumerTable().nextId() : 0;
    }

    /** Whether the consumer takes no pulls or acks, delivers nothing and does not expire. */
    boolean covers(ConsumerState consumer) {
        return consumer.id() < replacedBelowId || ConsumerCopy.waits(machine.config(), consumer);
    }

    /** While a promotion is under way, workers get no more messages. */
    boolean handingOver() {
        return role == StreamRole.HANDING_OVER || check.isPending();
    }
}
