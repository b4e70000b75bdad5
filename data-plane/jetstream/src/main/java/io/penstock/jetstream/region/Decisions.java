package io.penstock.jetstream.region;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.FormerNames;
import io.penstock.jetstream.account.RemoteStream;
import io.penstock.jetstream.config.Promotion;
import io.penstock.jetstream.config.Successor;
import io.penstock.jetstream.config.Supersession;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.OwnStreams;
import io.penstock.jetstream.loop.Slices;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Records the {@link Successor}s of this region's origins, and follows each decision through after a crash on either side.
 * No timeout undoes a decision, because the standby may be promoted already. Once it is, the origin also records its
 * {@link Supersession}. Owned by the control loop.
 */
final class Decisions {
    private static final String HAND_OVER = "HAND_OVER";
    private static final long REQUEST_NANOS = 10_000_000_000L;

    record HandOver(String account, String origin, Successor successor) {}

    private final GroupHost control;
    private final OwnStreams own;
    private final OtherRegions others;
    private final RegionCalls calls;
    private final RegionRpc rpc;
    private final Announcer announcer;
    /** The origins whose standby this node is promoting by itself. */
    private final Set<Change.Key> resuming = new HashSet<>();

    /** The streams that have an update from this class in the catalog's queue. The timer is for a dropped update. */
    private final Map<Change.Key, GroupLoop.Timer> updating = new HashMap<>();

    private boolean recording;

    Decisions(
            GroupHost control,
            OwnStreams own,
            OtherRegions others,
            RegionCalls calls,
            RegionRpc rpc,
            Announcer announcer) {
        this.control = control;
        this.own = own;
        this.others = others;
        this.calls = calls;
        this.rpc = rpc;
        this.announcer = announcer;
    }

    void start() {
        rpc.serve(HAND_OVER, HandOver.class, (request, _) -> decide(request));
        others.onPromotion(this::recordPromotions);
        announcer.onChange(this::updateEnded);
    }

    /** Asks an origin to decide for a standby of this region. The origin's info shows the outcome. */
    void request(HostedAccount account, RemoteStream origin, String standby) {
        Successor successor = new Successor(control.options().region(), standby);
        rpc.tell(origin.region(), HAND_OVER, new HandOver(account.name(), origin.name(), successor));
    }

    /** A request that arrives after its claim has ended is dropped. */
    private void decide(HandOver request) {
        HostedAccount account = served(request.account);
        StreamConfig origin = account == null ? null : own.get(request.account, request.origin);
        if (origin != null
                && Successor.of(origin) == null
                && account.context().remote().claims().stream().anyMatch(claim -> is(claim, request.successor))) {
            write(account, origin, request.successor);
        }
    }

    /** Null unless this node answers for the account's catalog. */
    private HostedAccount served(String account) {
        return own.sure() && calls.isSubscribed(account) ? control.enabled(account) : null;
    }

    private static boolean is(RemoteStream stream, Successor successor) {
        return stream.region().equals(successor.region()) && stream.name().equals(successor.stream());
    }

    private void write(HostedAccount account, StreamConfig origin, Successor successor) {
        update(account, Successor.set(origin, successor), Successor.REPLY);
    }

    /** Every caller asks again until it sees the outcome. Copies would fill the account's queue faster than it drains. */
    private void update(HostedAccount account, StreamConfig origin, String reply) {
        Change.Key key = keyOf(account, origin);
        if (updating.containsKey(key)) {
            return;
        }
        updating.put(key, control.loop().schedule(REQUEST_NANOS, () -> updating.remove(key)));
        ApiCall update = new ApiCall(
                account,
                "$JS.API.STREAM.UPDATE." + Subjects.fromUtf8(origin.name()),
                reply,
                Headers.NONE,
                JetStreamJson.write(origin),
                null,
                control.loop().steady());
        account.requests().answer(update.checked(() -> control.execute(() -> updateEnded(key))));
    }

    private void updateEnded(Change.Key stream) {
        GroupLoop.Timer expiry = updating.remove(stream);
        if (expiry != null) {
            expiry.cancel();
        }
    }

    private static Change.Key keyOf(HostedAccount account, StreamConfig stream) {
        return new Change.Key(Change.Kind.STREAM, account.name(), stream.name());
    }

    /** Withdraws a decision at its owner's request, when the standby's region was lost before the promotion was heard of. */
    void takeBack(HostedAccount account, StreamConfig origin) {
        // The owner asks only once, so an earlier update must not hold this one back.
        updateEnded(keyOf(account, origin));
        write(account, origin, null);
    }

    /** Once a second. */
    void review() {
        if (own.sure()) {
            Slices.forEach(control.loop(), others.handedOver().iterator(), this::resume, () -> {});
            Slices.forEach(control.loop(), announcer.handedOver().iterator(), this::withdrawIfDeleted, () -> {});
        }
        recordPromotions();
    }

    /** Gives a {@link Supersession} to the streams that other regions' promotions have replaced. */
    private void recordPromotions() {
        if (own.sure() && !recording) {
            recording = true;
            // A promoted stream goes first, because it tells exactly who the successor is.
            Runnable missed = () -> Slices.forEach(
                    control.loop(), others.missedPromotions().iterator(), this::recordMissed, () -> recording = false);
            Slices.forEach(control.loop(), others.newPromotions().iterator(), this::recordPromotion, missed);
        }
    }

    private void recordMissed(MissedPromotion missed) {
        List<StreamConfig> replaced = others.unrecorded(missed);
        HostedAccount account = served(missed.account());
        if (replaced.isEmpty() && own.sure()) {
            others.recorded(missed);
        } else if (account != null) {
            replaced.forEach(stream -> update(account, missed.record().recordIn(stream), Supersession.REPLY));
        }
    }

    private void recordPromotion(Change promoted) {
        FormerNames names =
                control.hosts().accounts().get(promoted.account()).remote().formerNames();
        Set<String> candidates = new HashSet<>(Failover.names(promoted.config()));
        candidates.addAll(names.promotedHere(Failover.firstName(promoted.config())));
        boolean done = own.sure();
        for (String name : candidates) {
            StreamConfig stream = own.get(promoted.account(), name);
            Supersession record = stream == null ? null : names.supersessionOf(stream);
            if (record != null && !record.recordIn(stream).equals(stream)) {
                done = false;
                HostedAccount account = served(promoted.account());
                if (account != null && others.inSync(record.by().region())) {
                    update(account, record.recordIn(stream), Supersession.REPLY);
                }
            }
        }
        if (done) {
            others.recorded(promoted);
        }
    }

    private void resume(Change origin) {
        Successor successor = Successor.of(origin.config());
        HostedAccount account = served(origin.account());
        if (account == null || !successor.region().equals(control.options().region())) {
            return;
        }
        StreamConfig standby = own.get(account.name(), successor.stream());
        if (standby != null
                && StreamRole.of(standby).isStandby()
                && !account.context().remote().formerNames().isTaken(origin.config())
                && !announcer.isClaimed(account.name(), standby.name())
                && resuming.add(origin.key())) {
            RegionCalls.Request promote = RegionCalls.Request.about("PROMOTE", standby.name(), Headers.NONE);
            calls.ask(account, successor.region(), promote, REQUEST_NANOS, _ -> resuming.remove(origin.key()));
        }
    }

    /** Only a read of the successor's region that began after the decision can show that the successor is gone. */
    private void withdrawIfDeleted(Change.Key origin) {
        Successor missing = missingSuccessor(origin);
        if (missing != null) {
            others.sync(missing.region(), () -> {
                if (missing.equals(missingSuccessor(origin))) {
                    write(served(origin.account()), own.get(origin.account(), origin.name()), null);
                }
            });
        }
    }

    /** The origin's successor if its region answers and does not have it; else null. */
    private Successor missingSuccessor(Change.Key key) {
        HostedAccount account = served(key.account());
        StreamConfig origin = account == null ? null : own.get(key.account(), key.name());
        Successor successor = origin == null || Supersession.of(origin) != null ? null : Successor.of(origin);
        if (successor == null || !others.inSync(successor.region())) {
            return null;
        }
        boolean exists = account.context().remote().named(successor.stream()).stream()
                .anyMatch(stream -> is(stream, successor) && follows(stream.config(), origin));
        return exists ? null : successor;
    }

    private static boolean follows(StreamConfig stream, StreamConfig origin) {
        return stream.mirror() == null
                ? Promotion.of(stream).supersedes(Promotion.of(origin))
                : Failover.names(origin).contains(stream.mirror().name());
    }
}
