package io.penstock.jetstream.failover.origin;

import io.penstock.jetstream.config.Demotion;
import io.penstock.jetstream.config.MetadataFlag;
import io.penstock.jetstream.config.Promotion;
import io.penstock.jetstream.config.Successor;
import io.penstock.jetstream.consumer.deadletter.LetterReply;
import io.penstock.jetstream.failover.wire.SuccessorPast;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.RedrivenJobs;
import io.penstock.jetstream.state.cut.Epochs;
import io.penstock.jetstream.state.source.PromotionNote;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.OwnError;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StreamStore;
import java.util.List;

/** Compares a superseded stream with the cut that its successor went on from. Use it within one turn of the stream's loop. */
public final class Uncopied {
    private final StreamLeader stream;
    private final StreamMachine machine;

    /** Null when the successor is gone. */
    private final SuccessorPast past;

    private final boolean commonPast;
    private final Epochs.Position commonEnd;
    private final List<RedrivenJobs.OfConsumer> jobs;

    private Uncopied(StreamLeader stream, SuccessorPast past) {
        this.stream = stream;
        this.machine = stream.machine();
        this.past = past;
        this.commonPast = past != null && past.predecessor().equals(stream.identity());
        String epochs = commonPast ? PromotionNote.COPIED_EPOCHS.of(past.config()) : "";
        this.commonEnd = epochs.isEmpty()
                ? Epochs.Position.END
                : machine.features().epochs().commonEnd(epochs);
        this.jobs = RedrivenJobs.uncopied(machine.consumers(), commonPast ? past.config() : null, commonEnd.key());
    }

    /** @param reply the successor's answer to {@code FailoverRequests.past}; null when there is no successor any more */
    public static Uncopied of(StreamLeader stream, LetterReply reply) {
        if (reply == null) {
            return new Uncopied(stream, null);
        }
        if (!reply.isOk()) {
            ApiError error = JsError.CLUSTER_NOT_AVAIL.of();
            throw new JsException(new ApiError(error.code(), error.errCode(), reply.error()));
        }
        return new Uncopied(stream, SuccessorPast.read(reply.body()));
    }

    /** The first stored message from {@code from} on that the successor never had, or 0. It never had the later ones either. */
    public long firstSequence(long from) {
        return machine.store().nextSequence(SubjectFilter.ALL, Math.max(from, copiedSequence() + 1));
    }

    /** The sequence up to which the successor had the stream's state, or 0. */
    public long copiedSequence() {
        StreamStore store = machine.store();
        // The cuts of an earlier release have no epochs, so only the times show that a rollback has reused a sequence.
        long uncopied = commonPast
                ? Math.min(
                        Math.min(past.cut().last(), commonEnd.sequence()) + 1,
                        store.sequenceAt(past.cut().lastTime() + 1))
                : 1;
        return uncopied - 1;
    }

    /** The first messages that were erased here and that the successor still has. Behind the copied ones it has others. */
    public List<Long> erasures() {
        long copied = copiedSequence();
        return past == null
                ? List.of()
                : past.unerased().stream()
                        .filter(sequence -> sequence <= copied)
                        .toList();
    }

    public List<RedrivenJobs.OfConsumer> jobs() {
        return jobs;
    }

    /** Why the stream must not become its successor's standby in place; null when it may. */
    public ApiError refusal() {
        String reason = obstacle();
        return reason == null ? null : OwnError.PROMOTION_ABORTED.of("the stream can not be demoted: " + reason);
    }

    private String obstacle() {
        if (past == null) {
            return "its successor is gone";
        }
        StreamConfig own = machine.config();
        StreamConfig successor = past.config();
        Successor decided = Successor.of(own);
        if (!commonPast) {
            return successor.name() + " is not known to continue from its state";
        }
        if (decided == null
                || !decided.stream().equals(successor.name())
                || Promotion.of(successor).count() != Promotion.of(own).count() + 1
                || PromotionNote.FINAL_SEQUENCE.of(successor).isEmpty()) {
            return "it did not hand its final state to " + successor.name();
        }
        if (machine.store().state().lastSequence() != past.cut().last() || firstSequence(1) != 0 || !jobs.isEmpty()) {
            return "it has changed since it handed over to " + successor.name();
        }
        if (own.sealed() || MetadataFlag.SUSPENDED.isSet(own) || MetadataFlag.SUSPENDED.isSet(successor)) {
            return "it is sealed, or one of the streams is deleted or suspended";
        }
        // Streams that expire alike differ only for a moment.
        boolean expireAlike = (own.maxAge() > 0 || own.allowMsgTtl()) && own.maxAge() == successor.maxAge();
        boolean lacks = machine.lost().count() > 0
                || (!expireAlike && machine.store().state().messages() < past.messages());
        return lacks ? "it lacks earlier messages that " + successor.name() + " has" : null;
    }

    /** The configuration of the demoted stream. Call it only without a {@link #refusal}. */
    public StreamConfig asStandby() {
        return Demotion.standby(machine.config(), past.config(), stream.identity());
    }
}
