package io.penstock.jetstream.stream;

import io.penstock.consensus.ReplicatedLog;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.PublishResult;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.stream.usage.Ingest;
import io.penstock.protocol.jetstream.ApiError;

/**
 * The last stage of the publish pipeline: puts messages and batches into the log, or straight into a stream in memory.
 * The earlier stages and their commands reach the stream through it. Owned by the loop.
 */
public final class StreamWriter {

    /** Bytes that a store counts for a message beside its subject, headers and payload, at most. */
    public static final int STORING_OVERHEAD = 34;

    private final GroupContext group;
    private final AccountContext account;
    private final StreamMachine machine;
    private final WriteAdmission admission;
    private final Ownership ownership;
    private final Ingest ingest;
    private final PublishReplies replies;
    private final Uploads uploads;
    private final PublishResult result = new PublishResult();
    private long lastTime;

    StreamWriter(
            GroupContext group,
            AccountContext account,
            StreamMachine machine,
            WriteAdmission admission,
            Ownership ownership) {
        this.group = group;
        this.account = account;
        this.machine = machine;
        this.admission = admission;
        this.ownership = ownership;
        this.ingest = new Ingest(account, machine.config().storage());
        this.uploads = new Uploads(machine, group.loop());
        this.replies = new PublishReplies(account, machine, group.options().domain());
    }

    void write(Incoming command) {
        Ownership.State state = ownership.state();
        if (state == Ownership.State.DELETED) {
            command.applied(ApplyResult.GONE);
        } else if (state != Ownership.State.OWNED) {
            ownership.park(command);
        } else {
            account.countWrite(command.meteredBytes());
            store(command);
        }
    }

    private void store(Incoming command) {
        if (machine.isVolatile()) {
            lastTime = ReplicatedLog.entryTime(lastTime, group.loop().now());
            command.applied(command.applyTo(machine, lastTime, result));
        } else {
            admission.propose(command);
        }
    }

    /** Stops the writes for a move. Those that wait for the journal are parked first, so that later ones stay behind them. */
    void fence() {
        ownership.fence();
        admission.withdraw(this).forEach(ownership::park);
    }

    boolean owned() {
        return ownership.state() == Ownership.State.OWNED;
    }

    /** Takes a command that found its stream fenced or gone. */
    void park(Incoming command) {
        ownership.park(command);
    }

    /** What the publisher would have been told had nobody been there: it may try again at once. */
    void notTaken(String reply) {
        replies.notTaken(reply);
    }

    void refuse(String reply, ApiError error) {
        replies.refuse(reply, error);
    }

    PublishReplies replies() {
        return replies;
    }

    Uploads uploads() {
        return uploads;
    }

    Ingest ingest() {
        return ingest;
    }

    StreamMachine machine() {
        return machine;
    }

    AccountContext account() {
        return account;
    }

    GroupContext group() {
        return group;
    }

    String name() {
        return machine.config().name();
    }

    long id() {
        return machine.id();
    }
}
