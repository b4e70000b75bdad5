package io.penstock.jetstream.stream;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.quota.Quota;
import io.penstock.jetstream.quota.QuotaKey;
import io.penstock.jetstream.stream.usage.ArchivePacer;
import io.penstock.jetstream.stream.usage.RepublishPacer;
import io.penstock.protocol.jetstream.ArchivePolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.function.LongSupplier;

/**
 * Takes room for a stream's messages from the account's pooled limit. A stream with {@code max_bytes} has taken its room
 * in advance. Messages pass its {@link RepublishPacer} and {@link ArchivePacer} first. Owned by the loop.
 */
public final class StreamQuota {
    /** What the pooled limit says to a message. */
    public enum Verdict {
        /** It has not been asked. */
        OPEN,
        /** The message takes no room from a pooled limit. */
        EXEMPT,
        /** The message has its room. */
        GRANTED,
        /** There is no room. */
        REFUSED,
        /** Too much of the stream waits for an upload. */
        UNARCHIVED,
        /** Too much of the stream waits for the one that it republishes into. */
        UNREPUBLISHED
    }

    /** What asks for room. It is run again once it has its verdict. */
    interface Claim extends Runnable {
        int cost();

        /** If false, the claim is granted as soon as those before it are decided. */
        default boolean needsRoom() {
            return true;
        }

        Verdict verdict();

        void verdict(Verdict decided);
    }

    private final StreamWriter stream;
    private final LongSupplier uncheckedBytes;

    /** What {@link #key} and {@link #quota} were worked out from. */
    private JetStreamLimits limits;

    private StreamConfig config;
    private QuotaKey key;

    /** Null while messages need no room. */
    private Quota quota;

    /** Where messages wait. Later ones queue there too, whatever changes meanwhile, so that they stay in order. */
    private Quota queue;

    private long waitingBytes;

    /** Null unless the stream has had a local allowance under this leader. */
    private ArchivePacer pacer;

    /** Null unless the stream has republished under this leader. */
    private RepublishPacer republishing;

    private long pacedBytes;

    /** @param uncheckedBytes what waits for a schema check, and so has not asked for room yet */
    StreamQuota(StreamWriter stream, LongSupplier uncheckedBytes) {
        this.uncheckedBytes = uncheckedBytes;
        this.stream = stream;
        ArchivePolicy policy = ArchivePolicy.of(stream.machine().config());
        if (policy.localBytes() > 0) {
            pacer = new ArchivePacer(stream.account(), stream.machine(), policy, this::paced);
        }
    }

    private boolean paced() {
        return stream.owned() && stream.group().canArchive();
    }

    void reconfigured() {
        ArchivePolicy policy = ArchivePolicy.of(stream.machine().config());
        if (pacer == null && policy.localBytes() > 0) {
            pacer = new ArchivePacer(stream.account(), stream.machine(), ArchivePolicy.NONE, this::paced);
        }
        if (pacer != null) {
            pacer.configure(policy);
        }
    }

    /** Whether the message has its verdict. Otherwise it comes to the stream again with one. */
    boolean passes(Claim command) {
        if (command.verdict() != Verdict.OPEN) {
            return true;
        }
        if (republishing == null && stream.machine().config().republish() != null) {
            republishing = new RepublishPacer(stream.account(), stream.machine(), stream::owned);
        }
        if (republishing == null || republishing.admits()) {
            return passesArchive(command);
        }
        pacedBytes += command.cost();
        republishing.await(admitted -> {
            pacedBytes -= command.cost();
            if (!admitted && mayBeRepublished(command)) {
                command.verdict(Verdict.UNREPUBLISHED);
                afterWaiting(command);
            } else if (passesArchive(command)) {
                command.run();
            }
        });
        return false;
    }

    /** Other messages are stored, so that two streams which republish into each other cannot block each other. */
    private boolean mayBeRepublished(Claim command) {
        return !(command instanceof PublishCommand publish)
                || RepublishForm.mayTake(stream.machine().config(), publish.subject());
    }

    private boolean passesArchive(Claim command) {
        if (pacer == null || pacer.admits()) {
            return takeRoom(command);
        }
        pacedBytes += command.cost();
        pacer.await(admitted -> {
            pacedBytes -= command.cost();
            if (!admitted) {
                command.verdict(Verdict.UNARCHIVED);
                // A delete marker passes with this verdict, and must not overtake earlier messages.
                afterWaiting(command);
            } else if (takeRoom(command)) {
                command.run();
            }
        });
        return false;
    }

    private boolean takeRoom(Claim command) {
        if (limits != stream.account().limits() || config != stream.machine().config()) {
            configure();
        }
        long amount = quota == null || !command.needsRoom() ? 0 : key.weigh(config, command.cost());
        Verdict passed = quota == null && command.needsRoom() ? Verdict.EXEMPT : Verdict.GRANTED;
        if (waitingBytes == 0) {
            if (quota == null || quota.tryTake(amount)) {
                command.verdict(passed);
                return true;
            }
            queue = quota;
        }
        waitingBytes += command.cost();
        queue.take(amount, granted -> {
            waitingBytes -= command.cost();
            command.verdict(granted ? passed : Verdict.REFUSED);
            command.run();
        });
        return false;
    }

    private void configure() {
        limits = stream.account().limits();
        config = stream.machine().config();
        key = limits == null ? null : QuotaKey.bytes(limits, config);
        boolean needsRoom = key != null
                && key.limit(limits) >= 0
                && config.reservedBytes() == 0
                && !limits.restriction().blocksGrowth();
        quota = needsRoom ? stream.account().quotas().of(key) : null;
    }

    /** Runs this when the messages that wait now have their verdicts. */
    public void afterWaiting(Runnable action) {
        if (waitingBytes == 0) {
            action.run();
        } else {
            queue.take(0, granted -> action.run());
        }
    }

    /** Bytes that have their room and are not stored yet. */
    public long arrivingBytes() {
        return stream.machine().config().reservedBytes() > 0
                ? 0
                : stream.ingest().bytes() - waitingBytes - pacedBytes - uncheckedBytes.getAsLong();
    }
}
