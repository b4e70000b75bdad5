package io.penstock.jetstream.api.catalog;

import io.penstock.jetstream.account.LimitErrors;
import io.penstock.jetstream.account.RemoteStreams;
import io.penstock.jetstream.api.request.AccountPolicy;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Holds a stream's configuration against the account's other regions. Each check throws a {@link JsException} to refuse. */
public final class RegionChecks {
    private RegionChecks() {}

    /** @param before its configuration so far, null for a new one */
    static void check(HostedAccount account, StreamConfig config, StreamConfig before) {
        if (StreamRole.of(config).isStandby()
                && (before == null || !StreamRole.of(before).isStandby())) {
            // A restored mirror may lie beside the stream that has taken over its origin's name.
            checkFailover(account, before == null ? config.mirror().name() : originOf(account, config));
            if (before != null) {
                checkIsNoStandby(account, originOf(account, config));
            }
        }
        String own = account.host().options().region();
        if (own.isEmpty()) {
            return;
        }
        RemoteStreams remote = account.context().remote();
        String placed = placedIn(config);
        boolean elsewhere = !placed.isEmpty() && !placed.equals(own);
        if (before == null) {
            checkOpen(account, own);
            if (elsewhere) {
                throw noPeers("");
            }
            // MQTT streams cannot be renamed, so a restore brings back those of each region.
            if (!MqttStreams.isMqtt(config.name()) && remote.config(config.name()) != null) {
                throw JsError.STREAM_NAME_EXIST.raise();
            }
            if (account.context().isReplaced(config)) {
                // A restored origin is superseded from the start, and leaves its subjects to its successor.
                List<String> kept = remote.standing(config).subjects();
                StreamAdmission.checkOverlap(remote.overlaps(config, kept, true));
                return;
            }
            AccountPolicy.checkFormerName(account, config);
        } else if (elsewhere && !placed.equals(placedIn(before))) {
            throw JsError.STREAM_INVALID_CONFIG.raise("stream configuration update can not move a stream from region \""
                    + own + "\" to \"" + placed + "\": mirror it there and promote the mirror");
        }
        if (before != null && account.context().role(config) == StreamRole.SUPERSEDED) {
            // It listens on none of its subjects, so it can get back those that a deletion took away.
            return;
        }
        // A stream that has a conflict, or has lost some subjects to a plain mirror, can still be changed.
        Set<String> had = new HashSet<>(before == null ? List.of() : before.subjects());
        List<String> added = config.subjects().stream()
                .filter(subject -> !had.contains(subject))
                .toList();
        StreamAdmission.checkOverlap(remote.overlaps(config, added, true));
    }

    /** Refuses what only a restore may bring back. */
    static void checkCreate(HostedAccount account, StreamConfig config) {
        AccountPolicy.checkFormerName(account, config);
        if (StreamRole.of(config).isStandby()) {
            String origin = originOf(account, config);
            checkFailover(account, origin);
            checkIsNoStandby(account, origin);
        }
    }

    private static void checkIsNoStandby(HostedAccount account, String origin) {
        StreamConfig config = account.context().remote().config(origin);
        if (config != null && StreamRole.of(config).isStandby()) {
            throw JsError.STREAM_INVALID_CONFIG.raise(StreamRole.notAnOrigin(origin));
        }
    }

    private static String originOf(HostedAccount account, StreamConfig mirror) {
        return account.context().remote().formerNames().resolve(mirror.mirror().name());
    }

    private static void checkFailover(HostedAccount account, String name) {
        RemoteStreams remote = account.context().remote();
        if (!account.context().spansRegions() || (remote.config(name) == null && account.streamConfig(name) != null)) {
            throw JsError.STREAM_INVALID_CONFIG.raise("a failover mirror needs an origin in another region");
        }
    }

    /** The region that a configuration asks for; empty for any. */
    public static String placedIn(StreamConfig config) {
        return config.placement() == null ? "" : config.placement().cluster();
    }

    public static void checkOpen(HostedAccount account, String region) {
        if (account.limits() != null && !account.limits().regions().allows(region)) {
            throw noPeers(", the account is not open in region \"" + region + "\"");
        }
    }

    /** For {@code STREAM.PROMOTE} in an account without other regions. */
    public static JsException noPromotion() {
        return JsError.STREAM_INVALID_CONFIG.raise(
                "promotion is for mirrors of another region: update the stream without its mirror");
    }

    /** Refuses a placement in an unknown cluster, and tells a tenant of the service which ones it can use. */
    public static JsException unknownRegion(HostedAccount account, String placed, Stream<String> regions) {
        String open =
                regions.filter(account.limits().regions()::allows).sorted().collect(Collectors.joining(", "));
        return noPeers(
                account.limits().managed()
                        ? ", \"" + placed + "\" is no region of this account: remove placement.cluster"
                                + (open.isEmpty() ? "" : ", or choose from " + open)
                        : "");
    }

    /** Runs a search for nodes, and adds to its refusal what the account's settings have to do with it. */
    public static <T> T placing(
            HostedAccount account, StreamConfig config, ToIntFunction<StreamConfig> mostReplicas, Supplier<T> search) {
        try {
            return search.get();
        } catch (JsException e) {
            if (e.error().errCode() != JsError.CLUSTER_NO_PEERS.code() || account.limits() == null) {
                throw e;
            }
            String placed = placedIn(config);
            String own = account.host().options().clusterName();
            throw account.limits().managed() && !placed.isEmpty() && !placed.equals(own)
                    ? unknownRegion(account, placed, Stream.of(own))
                    : new JsException(LimitErrors.placement(
                            account.limits(), config, mostReplicas.applyAsInt(config), e.error()));
        }
    }

    /** nats-server's error for a placement that no server fits. */
    public static JsException noPeers(String why) {
        return JsError.CLUSTER_NO_PEERS.raise("no suitable peers for placement" + why);
    }
}
