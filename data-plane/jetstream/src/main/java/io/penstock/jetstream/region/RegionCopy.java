package io.penstock.jetstream.region;

import io.penstock.jetstream.account.Account;
import io.penstock.jetstream.account.RemoteStreams;
import io.penstock.jetstream.config.Promotion;
import io.penstock.jetstream.config.Successor;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.OwnStreams;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * This node's copy of another region's entries. It passes them on to the accounts, which are charged for them. Owned by the
 * control loop.
 */
final class RegionCopy {
    private final String region;
    private final GroupHosts hosts;
    private final OwnStreams own;

    /** The thread that saves them reads this too. */
    private final Map<Change.Key, Change> entries = new ConcurrentHashMap<>();

    /** Accounts whose streams in this node's region may be affected by the changes since the last {@link #flush}. */
    private final Set<String> affected = new TreeSet<>();

    /** The streams that have a {@link Successor}. */
    private final Map<Change.Key, Change> handedOver = new LinkedHashMap<>();

    private final Map<Change.Key, WaitingOrigins.Standby> standbys = new LinkedHashMap<>();

    /** The promoted streams whose predecessors in this node's region may not have recorded them yet. */
    private final Map<Change.Key, Change> newPromotions = new LinkedHashMap<>();

    /** The same by their line, which also works for a stream that is unreachable or only knows of a promotion. */
    private final Map<Change.Key, MissedPromotion> missedPromotions = new LinkedHashMap<>();

    private final Set<Change.Key> postponedRemovals = new LinkedHashSet<>();

    private final BooleanSupplier ownLoaded;
    private final Runnable failoverChanged;
    private boolean unsaved;

    /**
     * @param ownLoaded false while {@code own} may still lack streams after a start
     * @param failoverChanged runs when the region has a new standby, or has promoted one
     */
    RegionCopy(String region, GroupHosts hosts, OwnStreams own, BooleanSupplier ownLoaded, Runnable failoverChanged) {
        this.ownLoaded = ownLoaded;
        this.failoverChanged = failoverChanged;
        this.region = region;
        this.hosts = hosts;
        this.own = own;
    }

    /** An entry that proves a promotion is removed only when this region's streams have recorded that promotion. */
    void apply(Change change) {
        if (change.removes() && isNeededAsProof(change.key())) {
            postponedRemovals.add(change.key());
        } else {
            applyNow(change);
        }
    }

    private boolean isNeededAsProof(Change.Key key) {
        MissedPromotion missed = missedPromotions.get(key);
        if (missed != null && !ownLoaded.getAsBoolean()) {
            return true;
        }
        return missed != null
                && !missed.unrecorded(
                                own,
                                hosts.accounts().get(key.account()).remote().formerNames())
                        .isEmpty();
    }

    void retryRemovals() {
        if (!postponedRemovals.isEmpty()) {
            List.copyOf(postponedRemovals).forEach(key -> apply(key.removed()));
            flush();
        }
    }

    void clear() {
        keys().forEach(key -> applyNow(key.removed()));
    }

    private void applyNow(Change change) {
        postponedRemovals.remove(change.key());
        Change before = change.removes() ? entries.remove(change.key()) : entries.put(change.key(), change);
        if (before == null ? change.removes() : before.equals(change)) {
            return;
        }
        Account account = hosts.accounts().get(change.account());
        account.memory().charge(change.memoryBytes() - (before == null ? 0 : before.memoryBytes()));
        RemoteStreams remote = account.remoteToChange();
        StreamConfig old = before == null ? null : before.config();
        switch (change.kind()) {
            case STREAM -> remote.set(region, change.name(), change.config());
            case CLAIM -> remote.claim(region, old, change.config());
            case USAGE -> remote.report(region, change.removes() ? Map.of() : change.usage());
        }
        if (change.kind() == Change.Kind.STREAM) {
            handedOver.compute(
                    change.key(), (_, _) -> change.removes() || Successor.of(change.config()) == null ? null : change);
            trackRole(old, change);
        }
        unsaved |= change.kind() == Change.Kind.STREAM;
        if (affects(change.account(), old) || affects(change.account(), change.config())) {
            affected.add(change.account());
        }
    }

    private void trackRole(StreamConfig old, Change change) {
        StreamRole role = change.removes() ? StreamRole.ORDINARY : StreamRole.of(change.config());
        newPromotions.compute(change.key(), (_, _) -> role.isPromoted() ? change : null);
        boolean missed = missedPromotions.compute(change.key(), (_, _) -> MissedPromotion.of(region, change)) != null;
        WaitingOrigins.Standby standby = role.isStandby() ? standbyOf(change) : null;
        boolean newStandby = standby != null && !hasStandby(standby);
        standbys.compute(change.key(), (_, _) -> standby);
        boolean promoted =
                role.isPromoted() && (old == null || !Promotion.of(old).equals(Promotion.of(change.config())));
        if (promoted || newStandby || (missed && !role.isPromoted())) {
            failoverChanged.run();
        }
    }

    private WaitingOrigins.Standby standbyOf(Change change) {
        Promotion noted = Promotion.ofOrigin(change.config());
        return new WaitingOrigins.Standby(
                region, change.key(), change.config().mirror().name(), noted == null ? 0 : noted.count());
    }

    Stream<WaitingOrigins.Standby> standbys() {
        return standbys.values().stream();
    }

    boolean hasStandby(WaitingOrigins.Standby standby) {
        return standby.equals(standbys.get(standby.key()));
    }

    Stream<Change> newPromotions() {
        return newPromotions.values().stream();
    }

    Stream<MissedPromotion> missedPromotions() {
        return missedPromotions.values().stream();
    }

    void recorded(Change promoted) {
        newPromotions.remove(promoted.key(), promoted);
    }

    void recorded(MissedPromotion missed) {
        missedPromotions.remove(missed.witness().key(), missed);
    }

    private boolean affects(String account, StreamConfig remote) {
        return remote != null
                && (Promotion.of(remote).count() > 0
                        || own.get(account, remote.name()) != null
                        || remote.subjects().stream()
                                .anyMatch(subject -> hosts.catalog().streamFor(account, subject) != null));
    }

    /** Has the affected streams look at the other regions again. */
    void flush() {
        affected.forEach(account -> review(hosts, account));
        affected.clear();
    }

    static void review(GroupHosts hosts, String account) {
        hosts.withAccount(account)
                .forEach(host ->
                        host.execute(() -> host.account(account).streams().regionsChanged()));
    }

    Stream<Change> handedOver() {
        return handedOver.values().stream();
    }

    /** A copy. */
    Set<Change.Key> keys() {
        return new HashSet<>(entries.keySet());
    }

    /** Removes the claims; answers whether there were any. */
    boolean dropClaims() {
        List<Change.Key> claims = entries.keySet().stream()
                .filter(key -> key.kind() == Change.Kind.CLAIM)
                .toList();
        claims.forEach(key -> apply(key.removed()));
        flush();
        return !claims.isEmpty();
    }

    /** Whether streams have changed since the last call. */
    boolean takeUnsaved() {
        boolean was = unsaved;
        unsaved = false;
        return was;
    }

    /** What is worth keeping across a restart. Any thread. */
    List<Change> lasting() {
        return entries.values().stream()
                .filter(change -> change.kind() != Change.Kind.CLAIM)
                .toList();
    }
}
