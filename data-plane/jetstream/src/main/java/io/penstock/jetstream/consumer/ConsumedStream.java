package io.penstock.jetstream.consumer;

import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.StreamMachine;

/** What a consumer's leader needs of its stream. Called on the loop. */
public interface ConsumedStream {
    AccountContext account();

    StreamMachine machine();

    /** Whether the stream is on its way to another group, so that nothing is delivered. */
    boolean held();

    /** Puts a consumer's progress into the log, or into a stream that is in memory only. */
    void progress(ConsumerLeader consumer, byte[] ops, Waiter waiter);
}
