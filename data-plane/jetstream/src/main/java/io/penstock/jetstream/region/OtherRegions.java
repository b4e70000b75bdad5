package io.penstock.jetstream.region;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.region.RegionView;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.RemoteStreams;
import io.penstock.jetstream.account.Standing;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.OwnStreams;
import io.penstock.jetstream.loop.Countdown;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The regions that this node knows besides its own, from its gateways or from before its restart. Owned by the control loop. */
final class OtherRegions implements Follower.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(OtherRegions.class);

    /** After its start, a node has 4 s to discover regions that its gateway settings do not list. */
    private static final int MAX_DISCOVERY_TICKS = 16;

    /** The operator's request to drop what is known of a region that will not return. */
    record Forget(String region) {}

    private final GroupHosts hosts;
    private final GroupHost control;
    private final OwnStreams own;
    private final RegionView view;
    private final RegionRpc rpc;
    private final RegionFile file;
    private final Map<String, Follower> followers = new ConcurrentSkipListMap<>();
    private final WaitingOrigins waiting;
    private boolean unsaved;
    private boolean saving;
    private int discoveryTicks;
    private Runnable promotionListener = () -> {};

    /** Whether the file lacks a standby or a promotion. */
    private boolean urgent;

    private boolean reviewDue;

    /** Whether this node's own catalog has been current since the start. Until then it may lack an origin. */
    private boolean catalogLoaded;

    OtherRegions(GroupHosts hosts, OwnStreams own, RegionView view, RegionRpc rpc, RegionFile file) {
        this.hosts = hosts;
        this.control = hosts.control();
        this.own = own;
        this.view = view;
        this.rpc = rpc;
        this.file = file;
        this.waiting = new WaitingOrigins(hosts);
    }

    /** @param saved the entries by region, from the file */
    void start(Map<String, List<Change>> saved) {
        saved.forEach((region, entries) -> {
            if (!region.equals(control.options().region())) {
                RegionCopy copy = follower(region).copy();
                entries.forEach(copy::apply);
                copy.flush();
            }
        });
        rpc.listen(Announcer.HEAD, Announcer.Head.class, (head, _) -> {
            if (!head.region().equals(control.options().region())) {
                hosts.accounts().regionUpgraded(head.region(), head.safeDefaults());
                look();
                Follower follower = followers.get(head.region());
                if (follower != null) {
                    follower.heard(head);
                }
            }
        });
        rpc.listen("FORGET", Forget.class, this::forget);
        view.others().keySet().forEach(this::follower);
        followers.values().forEach(follower -> follower.await(Standing.Doubt.STARTED));
        look();
    }

    private Follower follower(String region) {
        return followers.computeIfAbsent(
                region,
                _ -> new Follower(
                        region,
                        new RegionCopy(region, hosts, own, () -> catalogLoaded, this::failoverChanged),
                        rpc,
                        control.loop(),
                        this));
    }

    /** A standby that this node has not heard of lately may have been promoted, and replaced from any other region. */
    @Override
    public void awaited(Standing.Doubt why) {
        List<WaitingOrigins.Standby> doubtful = followers.values().stream()
                .filter(follower -> !follower.isCurrent())
                .flatMap(follower -> follower.copy().standbys())
                .toList();
        waiting.begin(
                followers.values().stream()
                        .filter(Follower::isAwaited)
                        .flatMap(follower ->
                                doubtful.stream().map(standby -> new WaitingOrigins.Wait(follower.region(), standby)))
                        .toList(),
                why);
    }

    /** An origin that has missed a promotion waits on until it has recorded that. */
    @Override
    public void noLongerAwaited() {
        Set<List<String>> replaced = new HashSet<>();
        for (MissedPromotion missed : missedPromotions()) {
            unrecorded(missed).stream()
                    .flatMap(stream -> Failover.names(stream).stream())
                    .forEach(name -> replaced.add(List.of(missed.account(), name)));
        }
        waiting.end(wait -> isOver(wait)
                && (catalogLoaded || own.get(wait.account(), wait.standby().origin()) != null)
                && !replaced.contains(List.of(wait.account(), wait.standby().origin())));
    }

    private boolean isOver(WaitingOrigins.Wait wait) {
        Follower awaited = followers.get(wait.awaited());
        Follower home = followers.get(wait.standby().region());
        return awaited == null
                || !awaited.isAwaited()
                || (home != null && home.isCurrent() && home.copy().hasStandby(wait.standby()));
    }

    /** The listener runs soon after a stream of another region was promoted. */
    void onPromotion(Runnable listener) {
        promotionListener = listener;
    }

    /** An origin that restarts checks for a promotion only if the file has its standby, so that is saved at once. */
    private void failoverChanged() {
        urgent = true;
        if (!reviewDue) {
            reviewDue = true;
            control.execute(() -> {
                reviewDue = false;
                save();
                promotionListener.run();
            });
        }
    }

    /** Follows the state of the gateways. */
    void look() {
        // After a pause, the loss of a gateway can be reported before the next tick.
        checkPause(control.loop().steady());
        Map<String, Boolean> gateways = view.others();
        gateways.keySet().forEach(this::follower);
        followers.forEach((region, follower) -> follower.connected(gateways.getOrDefault(region, false)));
        hosts.accounts().regionsInSync(followers.values().stream().allMatch(Follower::inSync));
    }

    /** Whether a stream of this region has yet to hear if its standby was promoted. */
    boolean isInDoubt(AccountContext account, StreamConfig stream) {
        checkPause(control.loop().steady());
        return account.remote().standing(stream).inDoubt();
    }

    private void checkPause(long now) {
        if (hosts.accounts().regionClock().isPaused(now)) {
            followers.values().forEach(Follower::paused);
        }
    }

    void tick() {
        long now = control.loop().steady();
        checkPause(now);
        hosts.accounts().regionClock().tick(now);
        if (!catalogLoaded) {
            hosts.catalog().catchUp(current -> catalogLoaded |= current);
        }
        if (discoveryTicks == 0 && view.address() == null) {
            // A region's silence means nothing until this node has opened its gateways.
            return;
        }
        discoveryTicks = Math.min(MAX_DISCOVERY_TICKS, discoveryTicks + 1);
        followers.values().forEach(follower -> follower.copy().retryRemovals());
        followers.forEach((region, follower) -> follower.tick(follower.isAwaited() && view.hasConnection(region)));
        if (!waiting.isEmpty() && followers.values().stream().noneMatch(Follower::isAwaited)) {
            noLongerAwaited();
        }
        look();
    }

    private void forget(Forget request, Consumer<Object> reply) {
        Follower follower = request.region() == null ? null : followers.get(request.region());
        ObjectNode answer =
                JetStreamJson.object().put("server", control.options().serverName());
        if (follower == null || follower.reachable()) {
            reply.accept(answer.put("error", follower == null ? "unknown region" : "the region is reachable"));
            return;
        }
        follower.forget();
        followers.remove(follower.region());
        unsaved = true;
        LOG.warn("forgot the streams of region {}", follower.region());
        reply.accept(answer.put("success", true));
    }

    /** Writes the file in the background, if streams have changed. */
    void save() {
        followers.values().forEach(follower -> unsaved |= follower.copy().takeUnsaved());
        if (!unsaved || saving) {
            return;
        }
        unsaved = false;
        urgent = false;
        saving = true;
        Supplier<Void> write = () -> {
            Map<String, List<Change>> entries = new TreeMap<>();
            followers.forEach(
                    (region, follower) -> entries.put(region, follower.copy().lasting()));
            file.save(entries);
            return null;
        };
        control.context().background(write, (_, failure) -> {
            saving = false;
            if (failure != null) {
                unsaved = true;
                LOG.warn("saving the streams of other regions failed, it is tried again: {}", failure.getMessage());
            } else if (urgent) {
                save();
            }
        });
    }

    /** The streams that have decided on a successor, in the regions that answer. */
    List<Change> handedOver() {
        return followers.values().stream()
                .filter(Follower::inSync)
                .flatMap(follower -> follower.copy().handedOver())
                .toList();
    }

    /** The promoted streams of the regions that answer, until they are {@link #recorded}. */
    List<Change> newPromotions() {
        return followers.values().stream()
                .filter(Follower::inSync)
                .flatMap(follower -> follower.copy().newPromotions())
                .toList();
    }

    void recorded(Change promoted) {
        followers.values().forEach(follower -> follower.copy().recorded(promoted));
    }

    /** Those that the regions' entries show, until they are {@link #recorded}. */
    List<MissedPromotion> missedPromotions() {
        return followers.values().stream()
                .flatMap(follower -> follower.copy().missedPromotions())
                .toList();
    }

    List<StreamConfig> unrecorded(MissedPromotion missed) {
        return missed.unrecorded(
                own, hosts.accounts().get(missed.account()).remote().formerNames());
    }

    void recorded(MissedPromotion missed) {
        followers.values().forEach(follower -> follower.copy().recorded(missed));
    }

    /** See {@link Follower#mayResumeUnchecked}. */
    boolean mayResumeUnchecked(String region) {
        Follower follower = followers.get(region);
        return follower != null && follower.mayResumeUnchecked();
    }

    /** As {@link Follower#sync}, for a known region. */
    void sync(String region, Runnable done) {
        followers.get(region).sync(done);
    }

    /** Sorted. */
    Set<String> names() {
        return followers.keySet();
    }

    /** Any thread. */
    boolean reachable(String region) {
        Follower follower = followers.get(region);
        return follower != null && follower.reachable();
    }

    boolean inSync(String region) {
        Follower follower = followers.get(region);
        return follower != null && follower.inSync();
    }

    /** The regions in which an account has streams or may make some. */
    List<String> of(HostedAccount account) {
        JetStreamLimits limits = account.limits();
        RemoteStreams remote = account.context().remote();
        return names().stream()
                .filter(region -> limits == null || limits.regions().allows(region) || remote.hasStreamsIn(region))
                .toList();
    }

    /**
     * As {@link #sync}, and tells whether every region answered. A silent region counts with its last known streams, so
     * that its loss does not stop the others. If the account uses that region, this process must have read its log once.
     */
    void catchUp(HostedAccount account, Consumer<Boolean> done) {
        if (account.limits() == null) {
            done.accept(false);
            return;
        }
        List<String> named = account.limits().regions().names();
        // Claims can still name a retired region, which will never answer.
        boolean[] current = {
            discoveryTicks == MAX_DISCOVERY_TICKS || named.stream().allMatch(this::isKnown)
        };
        Countdown all = new Countdown(() -> done.accept(current[0]));
        for (String region : of(account)) {
            Follower follower = followers.get(region);
            boolean used = !named.isEmpty() || account.context().remote().hasStreamsIn(region);
            if (!follower.isSilent() || (used && !follower.readSinceStart())) {
                Runnable part = all.part();
                follower.sync(() -> {
                    current[0] &= follower.inSync();
                    part.run();
                });
            }
        }
        all.start();
    }

    private boolean isKnown(String region) {
        return region.equalsIgnoreCase(control.options().region())
                || names().stream().anyMatch(region::equalsIgnoreCase);
    }

    /** As {@link Follower#sync}, for all regions of an account. {@code done} may run before this returns. */
    void sync(HostedAccount account, Runnable done) {
        Countdown all = new Countdown(done);
        of(account).forEach(region -> followers.get(region).sync(all.part()));
        all.start();
    }
}
