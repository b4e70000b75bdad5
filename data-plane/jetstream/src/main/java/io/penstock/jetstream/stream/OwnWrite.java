package io.penstock.jetstream.stream;

import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.PublishResult;
import io.penstock.jetstream.state.RecordApplier;
import io.penstock.jetstream.state.SourcedRecord;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.jetstream.ApiError;

/**
 * A record with messages that the leader made itself, on its way through the limits that hold for a publish. It never
 * follows the stream to another group, because the leader there makes its own. Owned by the loop.
 */
final class OwnWrite implements Incoming, StreamQuota.Claim {
    private final StreamWriter stream;
    private final StreamQuota quota;
    private final byte[] record;
    private final int cost;
    private final boolean needsRoom;
    private final Waiter waiter;
    private StreamQuota.Verdict verdict = StreamQuota.Verdict.OPEN;

    OwnWrite(StreamWriter stream, StreamQuota quota, byte[] record, int cost, boolean needsRoom, Waiter waiter) {
        this.stream = stream;
        this.quota = quota;
        this.record = record;
        this.cost = cost;
        this.needsRoom = needsRoom;
        this.waiter = waiter;
    }

    @Override
    public void run() {
        if (!stream.owned()) {
            missed();
        } else if (cost == 0) {
            stream.write(this);
        } else if (quota.passes(this)) {
            ApiError refused = PublishLimits.check(stream, verdict, cost, () -> false);
            if (refused == null) {
                stream.write(this);
            } else {
                applied(new ApplyResult.Refused(refused));
            }
        }
    }

    @Override
    public ApplyResult applyTo(StreamMachine machine, long now, PublishResult scratch) {
        return RecordApplier.applyUnlogged(machine, now, record);
    }

    /** The node repeats what a stream refuses, so only what was stored is metered, once that is known. */
    @Override
    public long meteredBytes() {
        return 0;
    }

    private long bytesTaken(ApplyResult result) {
        if (result instanceof SourcedRecord.Result copied && copied.error() != null) {
            return copied.bytes();
        }
        return result instanceof ApplyResult.Refused || result == ApplyResult.Status.ABSENT ? 0 : record.length;
    }

    @Override
    public void applied(ApplyResult result) {
        drop();
        stream.account().countWrite(bytesTaken(result));
        waiter.applied(result);
    }

    /** An origin may delete a message once this record is applied, so it is synced in every persist mode. */
    @Override
    public boolean async() {
        return false;
    }

    @Override
    public void moving() {
        missed();
    }

    @Override
    public void missed() {
        notProposed(new IllegalStateException("the stream is not led here any more"));
    }

    @Override
    public void notProposed(Throwable cause) {
        drop();
        waiter.notProposed(cause);
    }

    @Override
    public void unknown(Throwable cause) {
        drop();
        waiter.unknown(cause);
    }

    @Override
    public void drop() {
        stream.ingest().done(cost);
    }

    @Override
    public StreamWriter stream() {
        return stream;
    }

    @Override
    public String reply() {
        return null;
    }

    @Override
    public byte[] record() {
        return record;
    }

    @Override
    public long storedBytes() {
        return cost;
    }

    @Override
    public boolean needsRoom() {
        return needsRoom;
    }

    @Override
    public int cost() {
        return cost;
    }

    @Override
    public StreamQuota.Verdict verdict() {
        return verdict;
    }

    @Override
    public void verdict(StreamQuota.Verdict decided) {
        verdict = decided;
    }
}
