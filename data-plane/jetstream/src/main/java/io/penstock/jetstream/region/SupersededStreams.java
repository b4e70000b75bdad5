package io.penstock.jetstream.region;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.account.RemoteStream;
import io.penstock.jetstream.account.RemoteStreams;
import io.penstock.jetstream.config.Promotion;
import io.penstock.jetstream.config.Successor;
import io.penstock.jetstream.config.Supersession;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.OwnStreams;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.state.source.PromotionNote;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.OwnError;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.Comparator;

/** Decides whether a superseded stream may take another role, and whether its successor may be deleted. Owned by the control loop. */
final class SupersededStreams {
    /** The stream's leader waits 2 s for its successor. */
    private static final long PROOF_NANOS = 3_000_000_000L;

    /** How long a deletion waits for a region that answers to record a supersession. */
    private static final long RECORD_NANOS = 2_000_000_000L;

    private static final long POLL_NANOS = 20_000_000L;

    private final OwnStreams own;
    private final OtherRegions others;
    private final RegionCalls calls;

    SupersededStreams(OwnStreams own, OtherRegions others, RegionCalls calls) {
        this.own = own;
        this.others = others;
        this.calls = calls;
    }

    /** Without its count, the stream supersedes none of those that it is compared with. */
    static StreamConfig asNew(StreamConfig stream) {
        return Successor.set(new Promotion(stream.name(), 0).setIn(PromotionNote.removeAll(stream)), null);
    }

    /** Refuses to promote the stream while its successor exists, or another stream has one of its names or subjects. */
    void checkRevival(HostedAccount account, StreamConfig stream, boolean planned) {
        RemoteStreams remote = account.context().remote();
        RemoteStream successor = remote.formerNames().successorOf(stream);
        if (successor != null) {
            throw OwnError.PROMOTION_ABORTED.raise(
                    "the stream is superseded by " + successor.name() + ", and is no mirror of it");
        }
        Supersession record = Supersession.of(stream);
        if (planned && record != null && !others.inSync(record.by().region())) {
            throw OwnError.PROMOTION_ABORTED.raise("the region of its successor can not be reached");
        }
        for (String name : Failover.names(stream)) {
            if (!name.equals(stream.name()) && isUsed(account, name)) {
                throw OwnError.PROMOTION_ABORTED.raise("another stream has its former name " + name);
            }
        }
        StreamConfig plain = asNew(stream);
        if (remote.overlaps(plain, stream.subjects(), false)) {
            throw OwnError.PROMOTION_ABORTED.raise("another stream has one of its subjects");
        }
    }

    private boolean isUsed(HostedAccount account, String name) {
        RemoteStreams remote = account.context().remote();
        return remote.formerNames().holder(name) != null
                || serves(remote.config(name))
                || serves(own.get(account.name(), name));
    }

    private static boolean serves(StreamConfig stream) {
        return stream != null && stream.mirror() == null && Supersession.of(stream) == null;
    }

    /**
     * Deletes a promoted stream once the streams that it has replaced have recorded that. Without the record, they would
     * serve their older state again.
     */
    void deleteSuccessor(PendingCall pending, String name) {
        RemoteStream unaware = unawareOf(pending.account(), name);
        if (unaware == null) {
            pending.answerHere();
        } else if (others.reachable(unaware.region()) && pending.waitedNanos() < RECORD_NANOS) {
            pending.later(POLL_NANOS, () -> deleteSuccessor(pending, name));
        } else {
            others.sync(unaware.region(), pending.then(() -> {
                if (!others.inSync(unaware.region())) {
                    throw OwnError.PROMOTION_ABORTED.raise("the stream has replaced " + unaware.name()
                            + ", whose region \"" + unaware.region()
                            + "\" has not heard of that: delete it when that region is back");
                }
                RemoteStream slow = unawareOf(pending.account(), name);
                if (slow != null) {
                    throw OwnError.PROMOTION_ABORTED.raise("the stream has replaced " + slow.name()
                            + ", whose region \"" + slow.region() + "\" has not recorded that yet: try again");
                }
                pending.answerHere();
            }));
        }
    }

    /** A stream that the live stream of this name has replaced and that has not recorded it, or null. Those of unreachable regions come first. */
    private RemoteStream unawareOf(HostedAccount account, String name) {
        StreamConfig successor = own.get(account.name(), name);
        RemoteStreams remote = account.context().remote();
        if (successor == null || remote.formerNames().isTaken(successor)) {
            return null;
        }
        return Failover.formerNames(successor).stream()
                .flatMap(former -> remote.named(former).stream())
                .filter(stream -> serves(stream.config()) && Promotion.outranks(successor, stream.config()))
                .min(Comparator.comparing(stream -> others.inSync(stream.region())))
                .orElse(null);
    }

    /** Makes the stream the standby of its successor, once its leader has proved that it holds nothing more. */
    void demote(PendingCall pending, StreamConfig stream) {
        if (StreamRole.of(stream).isStandby()) {
            pending.answerHere(PromoteRequest.updateTo(pending.call(), stream).withNewRole());
            return;
        }
        calls.askWithError(
                pending.account(),
                pending.account().host().options().region(),
                RegionCalls.Request.about("UNCOPIED", stream.name(), Headers.NONE),
                PROOF_NANOS,
                answer -> pending.run(() -> proved(pending, answer)));
    }

    private static void proved(PendingCall pending, ObjectNode answer) {
        if (answer == null) {
            throw JsError.CLUSTER_NOT_AVAIL.raise();
        }
        if (answer.has("error")) {
            throw new JsException(JetStreamJson.readOwn(JetStreamJson.write(answer.get("error")), ApiError.class));
        }
        StreamConfig standby = JetStreamJson.readOwn(JetStreamJson.write(answer.get("config")), StreamConfig.class);
        pending.answerHere(PromoteRequest.updateTo(pending.call(), standby).withNewRole());
    }
}
