package io.penstock.jetstream.api.request;

import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.account.RemoteStreams;
import io.penstock.jetstream.assignment.Assignments;
import io.penstock.jetstream.config.DeclaredReplicas;
import io.penstock.jetstream.config.FollowingMirrors;
import io.penstock.jetstream.config.MetadataFlag;
import io.penstock.jetstream.config.Promotion;
import io.penstock.jetstream.config.ReplicaCount;
import io.penstock.jetstream.config.StreamConfigRules;
import io.penstock.jetstream.config.Successor;
import io.penstock.jetstream.config.Supersession;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.state.RestoredStream;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.state.source.PromotionNote;
import io.penstock.jetstream.state.source.ShownReplicas;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.jetstream.ArchivePolicy;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.ServerNotes;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.List;

/** Adjusts a requested stream configuration to the account's settings, before the general rules check it. */
public final class AccountPolicy {
    private AccountPolicy() {}

    /**
     * For a create or a restore. A repeated create need not name the settings that the control plane has set since.
     *
     * @param existing the stream of that name, or null
     */
    public static StreamConfig create(ApiCall call, StreamConfig existing, StreamConfig asked) {
        HostedAccount account = call.account();
        MetadataFlag.check(asked);
        StreamConfig sized = existing != null && ReplicaCount.repeats(account.limits(), existing, asked)
                ? asked.toBuilder().numReplicas(existing.numReplicas()).build()
                : withReplicas(account, existing, asked);
        StreamConfig config = FollowingMirrors.mark(
                keepingPromotion(account, existing, sized),
                existing == null ? FollowingMirrors.isAskedFor(asked) : FollowingMirrors.isMarked(existing));
        if (existing != null) {
            for (MetadataFlag flag : MetadataFlag.values()) {
                config = flag.inherit(existing, config);
            }
            config = MetadataFlag.inherit(RestoredStream.RESTORED_FROM, existing, config);
            config = MetadataFlag.inherit(ServerNotes.MIRRORED_EXTERNAL, existing, config);
            config = ShownReplicas.set(config, ShownReplicas.of(existing));
            return DeclaredReplicas.set(withArchive(existing, config), DeclaredReplicas.of(existing));
        }
        return withDeclared(account, withShown(call, config, asked), Math.max(1, asked.numReplicas()));
    }

    /**
     * Management can restore the streams of a failover, the latest first. A promoted stream gets its former names back
     * if no other stream answers to them, or if its successor does.
     */
    public static StreamConfig restore(ApiCall call, StreamConfig given) {
        HostedAccount account = call.account();
        Trash.checkNew(call, account.streamConfig(given.name()), given);
        // A backup has the raised number, so only its own record counts.
        int declared = given.numReplicas() <= 1 ? 1 : DeclaredReplicas.of(given);
        StreamConfig config = withDeclared(account, create(call, null, given), declared);
        if (ShownReplicas.of(given) != ShownReplicas.NONE && (call.trusted() || given.numReplicas() > 1)) {
            config = ShownReplicas.set(config, ShownReplicas.of(given));
        }
        config = FollowingMirrors.mark(config, FollowingMirrors.isMarked(given));
        if (!call.management()) {
            checkFormerName(account, config);
            return config;
        }
        List<String> names = Failover.formerNames(given);
        boolean keepsNames = StreamRole.of(given).isPromoted()
                && account.context().spansRegions()
                && names.stream().allMatch(StreamConfigRules::isName)
                && (account.context().isReplaced(given) || names.stream().noneMatch(name -> isUsed(account, name)));
        StreamConfig restored = keepsNames
                ? PromotionNote.copy(given, Promotion.of(given).withNames(names).setIn(config))
                : config;
        // The streams that its line has left behind must not supersede it.
        restored = keepsNames ? PromotionNote.LINE.set(restored, "") : restored;
        restored = PromotionNote.BORN.set(restored, PromotionNote.BORN.of(given));
        Supersession record = account.context().remote().formerNames().supersessionOf(restored);
        return record == null ? restored : record.recordIn(restored);
    }

    /** The mirror for a failback has a former name, and may be restored first. */
    private static boolean isUsed(HostedAccount account, String name) {
        StreamConfig stream = account.streamConfig(name);
        return (stream != null && stream.mirror() == null)
                || account.context().remote().formerNames().holder(name) != null;
    }

    /** Refuses a new stream under a former name, unless it is the mirror for a failback. */
    public static void checkFormerName(HostedAccount account, StreamConfig config) {
        boolean taken = account.context().remote().formerNames().holder(config.name()) != null
                || account.context().isReplaced(config);
        if (taken && !StreamRole.of(config).isStandby()) {
            throw JsError.STREAM_NAME_EXIST.raise();
        }
    }

    public static StreamConfig update(ApiCall call, StreamConfig before, StreamConfig asked) {
        if (!call.trusted() && call.account().context().awaitsSuccessor(before)) {
            throw JsError.CLUSTER_NOT_AVAIL.raise();
        }
        Trash.checkFound(call, before);
        Trash.checkUnmarked(call, asked);
        MetadataFlag.check(asked);
        boolean ofClient = !call.trusted() && !Promotion.isMadeBy(before, asked);
        StreamConfig sized = ofClient && ReplicaCount.sendsBack(before, asked)
                ? asked.toBuilder().numReplicas(before.numReplicas()).build()
                : withReplicas(call.account(), before, asked);
        StreamConfig config = DeletionProtection.keep(call, before, sized);
        config = ofClient ? withShown(call, config, asked) : MetadataFlag.inherit(ShownReplicas.KEY, before, config);
        // An application that declares its stream at each start does not know what was set in the console.
        if (DeletionProtection.managed(call)
                && !call.management()
                && ArchivePolicy.of(before).enabled()) {
            config = withArchive(before, config);
        }
        config = MetadataFlag.FAILOVER.inherit(before, config);
        config = FollowingMirrors.mark(config, FollowingMirrors.staysMarked(before, asked));
        config = withDeclared(
                call.account(), config, DeclaredReplicas.afterUpdate(before, asked.numReplicas(), call.management()));
        return Promotion.isMadeBy(before, asked) && call.account().context().spansRegions()
                ? promoted(call, before, config)
                : keepingPromotion(call.account(), before, config);
    }

    private static StreamConfig withDeclared(HostedAccount account, StreamConfig config, int declared) {
        boolean noted = account.host().assignments() != null && isNoted(account, config);
        return DeclaredReplicas.set(config, noted ? declared : DeclaredReplicas.UNKNOWN);
    }

    private static StreamConfig withShown(ApiCall call, StreamConfig config, StreamConfig asked) {
        Assignments cluster = call.account().host().assignments();
        // A node of 0.6.0 would refuse a repeated create because of the key. A lone node's standby may have more
        // replicas.
        boolean noted = !call.trusted()
                && isNoted(call.account(), config)
                && (cluster == null
                        ? call.account().context().spansRegions()
                        : cluster.supports(ClusterFeature.SAFE_DEFAULTS));
        return ShownReplicas.set(config, noted ? Math.max(1, asked.numReplicas()) : ShownReplicas.NONE);
    }

    /** A failover mirror gets no record, because it will serve the clients that declared its origin. */
    private static boolean isNoted(HostedAccount account, StreamConfig config) {
        return ReplicaCount.mayRaise(account.limits())
                && !StreamRole.of(config).isStandby()
                && !MqttStreams.isMqtt(config.name());
    }

    private static StreamConfig withArchive(StreamConfig existing, StreamConfig asked) {
        StreamConfig config = MetadataFlag.inherit(ArchivePolicy.AFTER_KEY, existing, asked);
        return MetadataFlag.inherit(ArchivePolicy.LOCAL_BYTES_KEY, existing, config);
    }

    /** Only the server sets a promotion, because it takes subjects away from a stream of another region. */
    private static StreamConfig keepingPromotion(HostedAccount account, StreamConfig existing, StreamConfig given) {
        StreamConfig asked = Successor.set(given, existing == null ? null : Successor.of(existing));
        if (!account.context().spansRegions() && !StreamRole.of(asked).isPromoted()) {
            for (PromotionNote note : List.of(PromotionNote.SUPERSEDED, PromotionNote.LINE, PromotionNote.BORN)) {
                asked = note.set(asked, existing == null ? "" : note.of(existing));
            }
            return asked;
        }
        if (existing != null) {
            return PromotionNote.copy(existing, Promotion.of(existing).setIn(asked));
        }
        StreamConfig config = PromotionNote.removeAll(new Promotion(asked.name(), 0).setIn(asked));
        return StreamRole.of(config).isStandby()
                ? Promotion.noteOrigin(
                        config,
                        account.context().remote().current(config.mirror().name()))
                : config;
    }

    private static StreamConfig promoted(ApiCall call, StreamConfig mirror, StreamConfig given) {
        RemoteStreams remote = call.account().context().remote();
        String name = mirror.mirror().name();
        StreamConfig origin = remote.current(name);
        Promotion last = origin == null ? new Promotion(name, 0) : Promotion.of(origin);
        // A superseded origin shows other regions only the count of its successor, which is gone.
        Supersession lost = origin == null ? null : Supersession.of(origin);
        List<String> names = List.of();
        if (StreamRole.of(mirror).isStandby()) {
            StreamConfig holder = remote.formerNames().holder(name);
            if (holder != null && origin == null) {
                throw JsError.STREAM_INVALID_CONFIG.raise(
                        "stream " + holder.name() + " has already taken over from " + name + " in this region");
            }
            names = origin == null ? List.of(name) : Failover.names(origin);
            // The origin's region may have lost its disks. The hand-over puts the note of the last cut into the update.
            Promotion noted = Promotion.ofOrigin(call.scope().isChecked() ? given : mirror);
            if (noted != null
                    && noted.count() > last.count()
                    && (origin == null
                            || origin.mirror() != null
                            || lost != null
                            || noted.root().equals(last.root()))) {
                last = noted;
                names = noted.formerNames();
            }
        }
        int count = Math.max(last.count(), lost == null ? 0 : lost.count()) + 1;
        StreamConfig config = PromotionNote.ORIGIN_PROMOTION.set(given, "");
        config = PromotionNote.DEMOTED.set(config, "");
        return new Promotion(last.root(), count)
                .withNames(names)
                .setIn(Successor.set(PromotionNote.SUPERSEDED.set(config, ""), null));
    }

    private static StreamConfig withReplicas(HostedAccount account, StreamConfig existing, StreamConfig asked) {
        boolean applies = account.host().clustered() && account.limits() != null;
        return applies ? ReplicaCount.apply(account.limits(), existing, asked) : asked;
    }
}
