package io.penstock.jetstream.region;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.penstock.broker.internal.OpenRegions;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.RemoteStream;
import io.penstock.jetstream.account.SubjectTree;
import io.penstock.jetstream.api.catalog.RegionChecks;
import io.penstock.jetstream.api.catalog.StreamAdmission;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.DryRun;
import io.penstock.jetstream.api.request.RequestBodies;
import io.penstock.jetstream.config.Promotion;
import io.penstock.jetstream.config.Successor;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.CallScope;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.OwnStreams;
import io.penstock.jetstream.host.Redirects;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.OwnError;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Creates and updates streams so that connected regions never make a conflict. Owned by the control loop.
 *
 * <p>A region first claims the name and the subjects, then reads the others' streams and claims. Of two regions that do so
 * at once, at least one sees the other. The region with the later name then steps back.
 */
final class RegionChanges {
    static final String LOAD = "LOAD";

    private static final long RETRY_NANOS = 25_000_000L;

    /** So long a request waits for another region's claim to end, or for a region to load its account. */
    private static final long MAX_WAIT_NANOS = 3_000_000_000L;

    private record Restore(@JsonProperty("config") StreamConfig config) {}

    private final String region;
    private final OwnStreams own;
    private final OtherRegions others;
    private final RegionCalls calls;
    private final RegionRpc rpc;
    private final Announcer announcer;
    private final Decisions decisions;
    private final SupersededStreams superseded;

    RegionChanges(
            String region,
            OwnStreams own,
            OtherRegions others,
            RegionCalls calls,
            RegionRpc rpc,
            Announcer announcer,
            Decisions decisions) {
        this.decisions = decisions;
        this.region = region;
        this.own = own;
        this.others = others;
        this.calls = calls;
        this.rpc = rpc;
        this.announcer = announcer;
        this.superseded = new SupersededStreams(own, others, calls);
    }

    /** Ends the request if another region has a stream of this name. */
    boolean forwardToHolder(PendingCall pending, String name) {
        List<RemoteStream> named = pending.account().context().remote().named(name);
        // Lists leave the MQTT streams out, so the control plane finds all copies through the info of the first.
        if (named.size() > 1 && !MqttStreams.isMqtt(name)) {
            String regions = named.stream().map(RemoteStream::region).collect(Collectors.joining(" and "));
            throw JsError.STREAM_GENERAL_ERROR.raise("the regions " + regions + " each have a stream of this name:"
                    + " ask one of them with the API prefix $JS.region-<name>.API");
        }
        if (!named.isEmpty()) {
            pending.end();
            calls.forward(pending.call(), pending.type(), named.getFirst().region());
        }
        return !named.isEmpty();
    }

    // --- create and restore ---------------------------------------------------------------------------------------

    void create(PendingCall pending, String name, boolean restores) {
        StreamConfig config = read(pending.call(), name, restores);
        if (config == null) {
            pending.answerHere();
            return;
        }
        String target = target(pending, config);
        BooleanSupplier taken = () -> isTaken(pending, name);
        if (target.equals(region)) {
            claim(pending, config, taken, () -> createOnceWithdrawn(pending, config));
        } else {
            others.sync(pending.account(), pending.then(() -> {
                if (!taken.getAsBoolean()) {
                    createIn(pending, target);
                }
            }));
        }
    }

    /** An origin may still name a deleted stream as its successor. A new mirror of that name would be promoted unasked. */
    private void createOnceWithdrawn(PendingCall pending, StreamConfig config) {
        StreamConfig origin = config.mirror() == null || DryRun.asked(pending.call())
                ? null
                : pending.account().context().remote().current(config.mirror().name());
        if (origin == null || !new Successor(region, config.name()).equals(Successor.of(origin))) {
            pending.answerHere();
        } else if (pending.waitedNanos() > MAX_WAIT_NANOS) {
            throw JsError.CLUSTER_NOT_AVAIL.raise();
        } else {
            pending.later(RETRY_NANOS, () -> createOnceWithdrawn(pending, config));
        }
    }

    /** What a request asks for, with the default subject; null when the catalog is going to refuse it. */
    private static StreamConfig read(ApiCall call, String name, boolean restores) {
        try {
            StreamConfig config = restores
                    ? JetStreamJson.read(
                                    call.body(),
                                    Restore.class,
                                    false,
                                    RequestBodies.restoreRules(call).maxBytes())
                            .config()
                    : StreamAdmission.readCreate(call, name).config();
            if (config == null) {
                return null;
            }
            boolean named = config.subjects().isEmpty()
                    && !MqttStreams.isMqtt(name)
                    && config.mirror() == null
                    && config.sources().isEmpty();
            StreamConfig claimed = config.toBuilder()
                    .name(name)
                    .subjects(named ? List.of(name) : config.subjects())
                    .build();
            return new Promotion(name, 0).setIn(claimed);
        } catch (InvalidJsonException | JsException e) {
            return null;
        }
    }

    private String target(PendingCall pending, StreamConfig config) {
        String placed = RegionChecks.placedIn(config);
        if (!placed.isEmpty()) {
            if (!placed.equals(region) && !others.names().contains(placed)) {
                throw RegionChecks.unknownRegion(
                        pending.account(), placed, Stream.concat(Stream.of(region), others.names().stream()));
            }
            RegionChecks.checkOpen(pending.account(), placed);
            return placed;
        }
        OpenRegions open = pending.account().limits().regions();
        if (MqttStreams.isMqtt(config.name())
                && !open.names().isEmpty()
                && pending.call().scope() == CallScope.ACCOUNT) {
            // The first region of an account's claims is its home.
            return others.names().stream()
                    .filter(open.names().getFirst()::equalsIgnoreCase)
                    .findFirst()
                    .orElse(region);
        }
        boolean stays = open.allows(region) || pending.call().scope() != CallScope.ACCOUNT;
        return stays
                ? region
                : others.names().stream().filter(open::allows).findFirst().orElse(region);
    }

    /** The region that has the name answers a client, so that repeating a create works from anywhere. */
    private boolean isTaken(PendingCall pending, String name) {
        if (own.get(pending.account().name(), name) != null) {
            pending.answerHere();
            return true;
        }
        if (pending.call().scope() == CallScope.ACCOUNT) {
            return forwardToHolder(pending, name);
        }
        for (RemoteStream stream : pending.account().context().remote().named(name)) {
            if (!others.reachable(stream.region())) {
                throw new JsException(RegionCalls.unreachable(stream.region()));
            }
        }
        return false;
    }

    /** A region hears an account's requests only once it has loaded the account. */
    private void createIn(PendingCall pending, String target) {
        if (!others.reachable(target)) {
            throw unreachable(target);
        }
        rpc.ask(
                target,
                LOAD,
                pending.account().name(),
                Boolean.class,
                MAX_WAIT_NANOS,
                loaded -> pending.run(() -> {
                    if (loaded == null) {
                        throw unreachable(target);
                    }
                    if (!loaded) {
                        throw RegionChecks.noPeers(", the account has no JetStream in region \"" + target + "\"");
                    }
                    forwardOnceHeard(pending, target);
                }));
    }

    private void forwardOnceHeard(PendingCall pending, String target) {
        if (calls.isHeard(pending.account(), target) || pending.waitedNanos() > MAX_WAIT_NANOS) {
            pending.end();
            calls.forward(pending.call(), pending.type(), target);
        } else {
            pending.later(RETRY_NANOS, () -> forwardOnceHeard(pending, target));
        }
    }

    private static JsException unreachable(String target) {
        return RegionChecks.noPeers(", region \"" + target + "\" is unreachable");
    }

    // --- update and promote ---------------------------------------------------------------------------------------

    /** Waits while the stream checks for a promotion, and refuses the update if there was one. */
    void update(PendingCall pending, ApiCall update, String name) {
        AccountContext account = pending.account().context();
        if (Redirects.isOutdated(update)) {
            throw JsError.CLUSTER_NOT_AVAIL.raise();
        }
        if (!others.isInDoubt(account, existing(pending, name))) {
            update(pending, update, name, PlannedPromotion.Mode.UNLESS_LOST, _ -> update);
            return;
        }
        pending.later(RETRY_NANOS, () -> {
            if (account.isReplaced(existing(pending, name))) {
                throw JsError.CLUSTER_NOT_AVAIL.raise();
            }
            update(pending, update, name);
        });
    }

    /**
     * @param update the pending request, or the update that it stands for
     * @param afterCut gives that update anew, from the configuration of a later cut or from null
     */
    private void update(
            PendingCall pending,
            ApiCall update,
            String name,
            PlannedPromotion.Mode mode,
            Function<StreamConfig, ApiCall> afterCut) {
        StreamConfig before = existing(pending, name);
        StreamConfig config = updated(update, before);
        Runnable proceed = () -> pending.answerHere(update);
        boolean failsOver = config != null && StreamRole.of(before).isStandby() && config.mirror() == null;
        if (config == null || (!failsOver && new HashSet<>(before.subjects()).containsAll(config.subjects()))) {
            proceed.run();
        } else if (Promotion.isMadeBy(before, config) && !DryRun.asked(update)) {
            claim(
                    pending,
                    config,
                    () -> false,
                    () -> new PlannedPromotion(pending, before, mode, afterCut, calls, decisions).begin(others));
        } else {
            claim(pending, config, () -> false, proceed);
        }
    }

    /** Null when the catalog is going to refuse the update. */
    private static StreamConfig updated(ApiCall update, StreamConfig before) {
        try {
            boolean strict = update.account().host().options().strict();
            return StreamAdmission.forUpdate(update, before, RequestBodies.update(update, before.name(), strict));
        } catch (InvalidJsonException | JsException e) {
            return null;
        }
    }

    void promote(PendingCall pending, String name) {
        StreamConfig mirror = existing(pending, name);
        PlannedPromotion.Mode asked = PromoteRequest.read(pending.call()).mode();
        boolean planned = asked == PlannedPromotion.Mode.PLANNED;
        if (pending.account().context().awaitsSuccessor(mirror)) {
            takeBack(pending, mirror, planned);
            return;
        }
        if (pending.account().context().role(mirror) == StreamRole.SUPERSEDED) {
            others.sync(pending.account(), pending.then(() -> revive(pending, name, planned)));
            return;
        }
        if (planned && StreamRole.of(mirror) == StreamRole.MIRROR) {
            throw OwnError.PROMOTION_ABORTED.raise("a planned promotion needs a failover mirror");
        }
        PlannedPromotion.Mode mode = pending.call().isPart() ? PlannedPromotion.Mode.RESUMED : asked;
        Function<StreamConfig, ApiCall> afterCut =
                ofCut -> PromoteRequest.asUpdate(pending.call(), existing(pending, name), ofCut);
        Runnable proceed = () -> PlannedPromotion.status(pending, mirror, status -> {
            if (mirror.mirror() != null && DryRun.asked(pending.call())) {
                PlannedPromotion.checkPlan(pending, mirror, asked, others, status);
            }
            update(pending, afterCut.apply(status == null ? null : status.promoted()), name, mode, afterCut);
        });
        if (mirror.mirror() != null
                && pending.account().context().remote().current(mirror.mirror().name()) == null) {
            others.sync(pending.account(), pending.then(proceed));
        } else {
            proceed.run();
        }
    }

    /** Promotes an origin whose standby's region was lost in the middle of a hand-over. */
    private void takeBack(PendingCall pending, StreamConfig origin, boolean planned) {
        Successor successor = Successor.of(origin);
        if (planned || others.reachable(successor.region())) {
            throw OwnError.PROMOTION_ABORTED.raise("the stream is handing over to " + successor.stream()
                    + ": promote that one if it is still a mirror");
        }
        if (!DryRun.asked(pending.call())) {
            decisions.takeBack(pending.account(), origin);
        }
        // The catalog runs changes in order, so this one answers with the outcome.
        pending.answerHere(PromoteRequest.updateTo(pending.call(), origin));
    }

    /** Promotes a superseded stream whose successor is gone. */
    private void revive(PendingCall pending, String name, boolean planned) {
        StreamConfig stream = existing(pending, name);
        if (pending.account().context().role(stream) != StreamRole.SUPERSEDED) {
            promote(pending, name);
            return;
        }
        superseded.checkRevival(pending.account(), stream, planned);
        claim(pending, SupersededStreams.asNew(stream), () -> false, () -> {
            superseded.checkRevival(pending.account(), stream, planned);
            pending.answerHere(PromoteRequest.updateTo(pending.call(), stream).withNewRole());
        });
    }

    void demote(PendingCall pending, String name) {
        Calls.expectManagement(pending.call());
        Calls.expectEmpty(pending.call());
        // The successor may have been promoted a moment ago.
        others.sync(pending.account(), pending.then(() -> superseded.demote(pending, existing(pending, name))));
    }

    void deletePromoted(PendingCall pending, String name) {
        superseded.deleteSuccessor(pending, name);
    }

    private StreamConfig existing(PendingCall pending, String name) {
        StreamConfig config = own.get(pending.account().name(), name);
        if (config == null) {
            throw JsError.STREAM_NOT_FOUND.raise();
        }
        return config;
    }

    // --- claims ---------------------------------------------------------------------------------------------------

    /**
     * Goes on once no other region claims the name or the subjects. The catalog checks those that are in use.
     *
     * @param ended asked after each read of the other regions: whether it has ended the request
     */
    private void claim(PendingCall pending, StreamConfig config, BooleanSupplier ended, Runnable proceed) {
        if (!pending.holdsClaim() && !DryRun.asked(pending.call())) {
            pending.hold(announcer.claim(pending.account().name(), config));
        }
        others.sync(pending.account(), pending.then(() -> {
            if (ended.getAsBoolean()) {
                return;
            }
            String rival = rival(pending.account(), config);
            if (rival == null) {
                proceed.run();
                return;
            }
            if (pending.waitedNanos() > MAX_WAIT_NANOS) {
                throw JsError.CLUSTER_NOT_AVAIL.raise();
            }
            boolean stepsBack = rival.compareTo(region) < 0;
            if (stepsBack) {
                pending.hold(null);
            }
            pending.later(RETRY_NANOS, () -> afterRival(pending, config, ended, proceed));
        }));
    }

    /** A region that has stepped back claims again only when the earlier region's claim has ended. */
    private void afterRival(PendingCall pending, StreamConfig config, BooleanSupplier ended, Runnable proceed) {
        if (pending.holdsClaim()
                || rival(pending.account(), config) == null
                || pending.waitedNanos() > MAX_WAIT_NANOS) {
            claim(pending, config, ended, proceed);
        } else {
            pending.later(RETRY_NANOS, () -> afterRival(pending, config, ended, proceed));
        }
    }

    /** The first region, by name, that answers and has a claim that collides with this one; or null. */
    private String rival(HostedAccount account, StreamConfig config) {
        List<RemoteStream> claims = account.context().remote().claims();
        if (claims.isEmpty()) {
            return null;
        }
        SubjectTree subjects = new SubjectTree();
        config.subjects().forEach(subject -> subjects.add(subject, config.name()));
        return claims.stream()
                .filter(claim -> others.inSync(claim.region()))
                .filter(claim -> claim.name().equals(config.name())
                        || subjects.anyOverlapping(claim.config().subjects(), false, _ -> true))
                .map(RemoteStream::region)
                .min(Comparator.naturalOrder())
                .orElse(null);
    }
}
