package io.penstock.jetstream.stream;

import io.penstock.broker.Management;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.Restriction;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.LimitErrors;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.account.Restrictions;
import io.penstock.jetstream.account.StorageLedger;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.function.BooleanSupplier;

/** Holds a publish against the limits of its account and of the node. Called on the leader's loop, before the log. */
final class PublishLimits {
    private PublishLimits() {}

    /** Why there is no room for a message that is on its way; null when there is. */
    static ApiError check(StreamWriter writer, PublishCommand command, int size) {
        return check(writer, command.verdict(), size, () -> mayDelete(writer, command));
    }

    /** Under a suspension, any other sender than the control plane is in another account. */
    private static boolean mayDelete(StreamWriter writer, PublishCommand command) {
        return DeleteMarkers.isMarker(writer.machine(), command)
                && (!writer.account().suspended() || Management.isInbox(command.reply()));
    }

    /** @param deletes whether it only marks a key or an object as deleted */
    static ApiError check(StreamWriter writer, StreamQuota.Verdict verdict, int size, BooleanSupplier deletes) {
        AccountContext account = writer.account();
        StreamMachine stream = writer.machine();
        Restriction restriction = account.restriction();
        if (restriction.blocksGrowth() && !deletes.getAsBoolean()) {
            return Restrictions.error(restriction);
        }
        if (verdict == StreamQuota.Verdict.REFUSED) {
            return LimitErrors.full(account.limits());
        }
        if (verdict == StreamQuota.Verdict.UNREPUBLISHED) {
            return LimitErrors.unrepublished();
        }
        if (verdict == StreamQuota.Verdict.UNARCHIVED && !deletes.getAsBoolean()) {
            return LimitErrors.unarchived(Resources.archiveFull(account));
        }
        StreamConfig config = stream.config();
        JetStreamLimits limits = Resources.limits(account, config.numReplicas());
        if (limits == null && account.limits() != null && account.limits().pooled()) {
            // The stream's tier was taken away, and with it its part of the pool.
            return JsError.NO_LIMITS.of();
        }
        boolean granted = verdict == StreamQuota.Verdict.GRANTED;
        if (limits != null && !granted && exceedsAccount(account, config, limits)) {
            return LimitErrors.full(account.limits());
        }
        if (exceedsServer(account, stream, size) && !deletes.getAsBoolean()) {
            return JsError.INSUFFICIENT_RESOURCES.of();
        }
        if (exceedsFreePlan(writer, size) && !deletes.getAsBoolean()) {
            return LimitErrors.freePlanFull();
        }
        // The message itself is charged already, as one that waits.
        account.loopContext().settle();
        ApiError noMemory = account.stateRefusal(stream, 0);
        return noMemory == null || deletes.getAsBoolean() ? null : noMemory;
    }

    private static boolean exceedsAccount(AccountContext account, StreamConfig config, JetStreamLimits limits) {
        long most = config.storage() == StorageType.MEMORY ? limits.memoryBytes() : limits.storageBytes();
        if (most < 0) {
            return false;
        }
        account.loopContext().settle();
        long waiting = account.shared().ledger().waiting(config.storage()).get() * Resources.times(account, config);
        return Resources.used(account, config) + waiting > most;
    }

    private static boolean exceedsFreePlan(StreamWriter writer, int size) {
        AccountContext account = writer.account();
        if (account.limits() == null || !account.limits().freePlan()) {
            return false;
        }
        account.loopContext().settle();
        StreamMachine stream = writer.machine();
        StorageLedger ledger = account.shared().ledger();
        long held = ledger.used(stream.config().storage(), 0);
        long arriving = Math.max(size, ledger.waiting(stream.config().storage()).get());
        return !account.node().plans().admits(writer.group().assignedName(), stream.isVolatile(), held, arriving);
    }

    /** A memory stream with replicas is memory to its account, and files to the node. */
    private static boolean exceedsServer(AccountContext account, StreamMachine stream, int size) {
        JetStreamOptions options = account.loopContext().options();
        long most = stream.isVolatile() ? options.maxMemory() : options.maxStorage();
        if (most < 0 || account.isMetering()) {
            return false;
        }
        account.loopContext().settle();
        return account.node().storedBytes(stream.isVolatile()) + size > most;
    }
}
