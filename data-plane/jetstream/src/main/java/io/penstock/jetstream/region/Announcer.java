package io.penstock.jetstream.region;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.region.RegionView;
import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.account.Account;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.FormerNames;
import io.penstock.jetstream.account.RemoteStreams;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.config.Promotion;
import io.penstock.jetstream.config.Successor;
import io.penstock.jetstream.config.Supersession;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.OwnStreams;
import io.penstock.jetstream.loop.Countdown;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.loop.Slices;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.state.source.PromotionNote;
import io.penstock.jetstream.state.source.SkippedSequences;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.text.StreamBirth;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Keeps this region's {@link ChangeLog}. Every node has one, and the node that answers for the catalog serves it. Owned by the
 * control loop.
 */
final class Announcer implements OwnStreams.Watcher {
    static final String HEAD = "HEAD";
    static final String READ = "READ";

    /** A claim whose request got no answer ends after this time. */
    private static final long CLAIM_NANOS = 10_000_000_000L;

    private static final int ACCOUNTS_PER_TURN = 100;

    /**
     * Sent once a second and after each change.
     *
     * @param recordsSupersession always true; 0.6.0 reads it
     * @param safeDefaults whether the region supports {@link ClusterFeature#SAFE_DEFAULTS}
     */
    record Head(String region, ChangeLog.Position end, boolean recordsSupersession, boolean safeDefaults) {}

    /** Tells other regions of a change that is under way, so that they do not make one that conflicts with it. */
    final class Claim {
        private final Change change;
        private final Change.Key stream;
        private final GroupLoop.Timer expiry = control.loop().schedule(CLAIM_NANOS, this::release);

        private Claim(String account, StreamConfig config) {
            this.change = new Change(Change.Kind.CLAIM, account, Long.toString(++claimed), config, null);
            this.stream = new Change.Key(Change.Kind.STREAM, account, config.name());
        }

        /** May be called more than once. */
        void release() {
            expiry.cancel();
            open.remove(this);
            proposed.computeIfPresent(stream, (_, claims) -> claims.remove(this) && claims.isEmpty() ? null : claims);
            put(change.key().removed());
        }

        /** The change goes to the catalog. The claim ends once the log has the stream's next version. */
        void propose() {
            proposed.computeIfAbsent(stream, _ -> new ArrayList<>(1)).add(this);
        }
    }

    private final GroupHost control;
    private final OwnStreams streams;
    private final RegionRpc rpc;
    private final RegionView view;
    private final ChangeLog log;
    private final Map<Change.Key, List<Claim>> proposed = new HashMap<>();
    private final Set<Claim> open = new HashSet<>();
    /** The streams that have a {@link Successor} and have not seen it promoted. */
    private final Set<Change.Key> handedOver = new LinkedHashSet<>();

    private Consumer<Change.Key> changeListener = _ -> {};
    private long claimed;
    private boolean headDue;
    private boolean measuring;
    private boolean stopped;

    /** While this is above zero the log is incomplete, and is not served. */
    private int rebuilds;

    Announcer(GroupHost control, OwnStreams streams, RegionRpc rpc, RegionView view) {
        this.view = view;
        this.control = control;
        this.streams = streams;
        this.rpc = rpc;
        this.log = new ChangeLog(1 + control.random().nextLong(1L << 52));
    }

    void start() {
        streams.watch(this);
        replaced();
        rpc.serve(READ, ChangeLog.Position.class, (read, reply) -> {
            if (serves()) {
                // A stream's leader may have applied and answered a change before this node has.
                control.hosts().catalog().catchUp(current -> {
                    if (current && serves()) {
                        reply.accept(log.after(read));
                    }
                });
            }
        });
    }

    /** The listener hears of each new version of a stream of this region. */
    void onChange(Consumer<Change.Key> listener) {
        changeListener = listener;
    }

    void stop() {
        stopped = true;
    }

    private boolean serves() {
        return !stopped && rebuilds == 0 && streams.sure();
    }

    @Override
    public void changed(String account, String stream) {
        StreamConfig config = control.account(account).context().spansRegions() ? streams.get(account, stream) : null;
        Account shared = control.account(account).context().shared();
        if ((config != null && StreamRole.of(config).isPromoted())
                || !shared.remote().formerNames().isEmpty()) {
            FormerNames names = shared.remoteToChange().formerNames();
            StreamConfig before = names.holder(stream);
            names.set(FormerNames.HERE, stream, config);
            boolean unplanned =
                    config != null && !SkippedSequences.of(config).isEmpty() && Supersession.of(config) == null;
            if (unplanned && (before == null || Promotion.outranks(config, before))) {
                // An origin that is silent cannot tell its workers, and its gateway may stay open for long.
                view.pullsLost(
                        account,
                        Failover.names(config).stream().map(Subjects::fromUtf8).toList());
            }
        }
        Change change = new Change(Change.Kind.STREAM, account, stream, withBirth(account, config), null);
        put(change);
        changeListener.accept(change.key());
        if (config != null && Successor.of(config) != null && Supersession.of(config) == null) {
            handedOver.add(change.key());
        } else {
            handedOver.remove(change.key());
        }
        if (config != null) {
            List.copyOf(proposed.getOrDefault(change.key(), List.of())).forEach(Claim::release);
        }
    }

    /** A standby that is promoted before its first cut has only this to keep the stream's shares. */
    private StreamConfig withBirth(String account, StreamConfig config) {
        return config == null
                ? null
                : PromotionNote.BORN.set(
                        config, StreamBirth.of(config.metadata(), streams.created(account, config.name())));
    }

    @Override
    public void replaced() {
        rebuilds++;
        Countdown all = new Countdown(() -> rebuilds--);
        Consumer<Change.Key> again = key -> {
            if (key.kind() == Change.Kind.STREAM) {
                changed(key.account(), key.name());
            }
        };
        Slices.forEach(control.loop(), log.keys().iterator(), again, all.part());
        Consumer<String> add = account -> announce(account, all.part());
        Slices.forEach(control.loop(), streams.accounts(), 1, add, all.part());
        all.start();
    }

    /** Brings the entries of an account's streams up to date. */
    void announce(String account, Runnable done) {
        Slices.forEach(control.loop(), streams.of(account), config -> changed(account, config.name()), done);
    }

    Claim claim(String account, StreamConfig config) {
        Claim claim = new Claim(account, config);
        put(claim.change);
        open.add(claim);
        return claim;
    }

    boolean isClaimed(String account, String stream) {
        Change.Key key = new Change.Key(Change.Kind.STREAM, account, stream);
        return open.stream().anyMatch(claim -> claim.stream.equals(key));
    }

    List<Change.Key> handedOver() {
        return List.copyOf(handedOver);
    }

    private void put(Change change) {
        if (log.put(change) && !headDue) {
            headDue = true;
            control.execute(this::sendHead);
        }
    }

    private void sendHead() {
        assert OnLoop.check(control.loop());
        headDue = false;
        if (serves()) {
            boolean safe = !control.clustered() || control.assignments().supports(ClusterFeature.SAFE_DEFAULTS);
            rpc.broadcast(HEAD, new Head(control.options().region(), log.end(), true, safe));
        }
    }

    /** Once a second. */
    void beat() {
        sendHead();
        if (serves() && !measuring) {
            measuring = true;
            Iterator<HostedAccount> accounts = control.accounts().iterator();
            Slices.forEach(control.loop(), accounts, ACCOUNTS_PER_TURN, this::measure, () -> measuring = false);
        }
    }

    /** Only an account with limits has its usage announced. */
    private void measure(HostedAccount account) {
        JetStreamLimits limits = account.limits();
        Map<Integer, Resources.Usage> byTier = new TreeMap<>();
        if (limits != null && account.context().spansRegions() && isLimited(limits)) {
            for (int tier = 0; tier <= RemoteStreams.MAX_TIER; tier++) {
                if (tier == 0 ? limits.tiers().isEmpty() : limits.tiers().containsKey("R" + tier)) {
                    byTier.put(tier, usage(account.context(), tier));
                }
            }
            // The archive has no tiers.
            long archived = Resources.archivedInRegion(account.context());
            byTier.merge(0, new Resources.Usage(0, 0, 0, 0, 0, 0, archived), Resources.Usage::plus);
            byTier.values().removeIf(Resources.Usage.NONE::equals);
        }
        put(new Change(Change.Kind.USAGE, account.name(), "", null, byTier.isEmpty() ? null : byTier));
    }

    private static boolean isLimited(JetStreamLimits limits) {
        return !limits.tiers().isEmpty()
                || limits.memoryBytes() > 0
                || limits.storageBytes() > 0
                || limits.archiveBytes() > 0
                || limits.consumers() > 0;
    }

    private static Resources.Usage usage(AccountContext account, int tier) {
        return new Resources.Usage(
                Resources.usedInRegion(account, StorageType.MEMORY, tier),
                Resources.usedInRegion(account, StorageType.FILE, tier),
                0,
                0,
                0,
                account.shared().ledger().consumers()
                        + account.node().elsewhere().of(account.name(), tier).consumers());
    }
}
