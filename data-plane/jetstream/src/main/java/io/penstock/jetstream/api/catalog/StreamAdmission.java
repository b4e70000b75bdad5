package io.penstock.jetstream.api.catalog;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.account.LimitErrors;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.account.Restrictions;
import io.penstock.jetstream.api.request.AccountPolicy;
import io.penstock.jetstream.api.request.RequestBodies;
import io.penstock.jetstream.api.request.Trash;
import io.penstock.jetstream.assignment.Assignments;
import io.penstock.jetstream.config.Demotion;
import io.penstock.jetstream.config.ExternalSchedules;
import io.penstock.jetstream.config.ListRules;
import io.penstock.jetstream.config.ManagedFields;
import io.penstock.jetstream.config.MqttStreamConfigs;
import io.penstock.jetstream.config.ShareSubjects;
import io.penstock.jetstream.config.StreamConfigRules;
import io.penstock.jetstream.config.Successor;
import io.penstock.jetstream.config.Supersession;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.CallScope;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.quota.QuotaKey;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.state.source.ShownReplicas;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.HashSet;
import java.util.List;
import java.util.function.IntFunction;

/**
 * The checks of a stream's configuration that hold on a node alone and in a cluster alike. Each throws a {@link
 * JsException} to refuse.
 */
public final class StreamAdmission {
    private StreamAdmission() {}

    /** Reads the body of a request to create a stream. */
    public static RequestBodies.StreamRequest readCreate(ApiCall call, String name) throws InvalidJsonException {
        RequestBodies.StreamRequest request =
                RequestBodies.stream(call, name, call.account().host().options().strict());
        if (request.config().sealed()) {
            throw JsError.STREAM_INVALID_CONFIG.raise("stream configuration for create can not be sealed");
        }
        if (request.config().mirrorDirect() && request.config().mirror() == null) {
            throw JsError.STREAM_INVALID_CONFIG.raise("stream has no mirror but does have mirror direct");
        }
        return request;
    }

    /**
     * The configuration that a create asks for, with the account's policy and the defaults.
     *
     * @param existing that of the stream with this name, or null
     */
    public static StreamConfig forCreate(ApiCall call, StreamConfig existing, RequestBodies.StreamRequest request) {
        HostedAccount account = call.account();
        StreamConfig asked = request.config();
        Trash.checkNew(call, existing, asked);
        if (existing != null && StreamRole.of(existing).isPromoted() && declares(asked, existing)) {
            return existing;
        }
        if (existing == null && request.byFormerName()) {
            throw JsError.STREAM_NOT_FOUND.raise();
        }
        if (MqttStreams.isMqtt(asked.name())) {
            if (existing != null) {
                return existing;
            }
            if (account.context().remote().config(asked.name()) != null) {
                throw JsError.STREAM_NAME_EXIST.raise();
            }
            if (asked.name().equals(MqttStreams.DEAD_LETTERS)) {
                asked = asked.toBuilder().numReplicas(queueReplicas(account)).build();
            }
            Assignments assignments = account.host().assignments();
            asked = MqttStreamConfigs.create(
                    asked,
                    account.limits(),
                    assignments == null ? 1 : assignments.nodes(),
                    account.host().options().maxStorage());
        }
        StreamConfig wanted = AccountPolicy.create(call, existing, ManagedFields.keep(existing, asked));
        ArchiveChecks.check(account, wanted, existing);
        StreamConfig checked = rules(account, wanted, request.pedantic()).check(wanted, existing, ListRules.REQUEST);
        if (existing != null) {
            return checked;
        }
        RegionChecks.checkCreate(account, checked);
        return ExternalSchedules.forNew(checked, name -> configOf(account, name));
    }

    /** An application declares the stream that it once made, and cannot know the limits and placement of its successor. */
    private static boolean declares(StreamConfig asked, StreamConfig promoted) {
        List<String> subjects = asked.subjects().isEmpty() && asked.sources().isEmpty()
                ? List.of(Failover.firstName(promoted))
                : asked.subjects();
        return asked.mirror() == null
                && asked.retention() == promoted.retention()
                && new HashSet<>(subjects).equals(new HashSet<>(promoted.subjects()));
    }

    /** An update under a former name leaves alone where and how the promoted stream is stored. */
    private static StreamConfig keepingStorage(StreamConfig before, StreamConfig asked, String formerName) {
        return asked.toBuilder()
                .subjects(
                        asked.subjects().isEmpty() && asked.sources().isEmpty()
                                ? List.of(formerName)
                                : asked.subjects())
                .placement(before.placement())
                .numReplicas(before.numReplicas())
                .storage(before.storage())
                .persistMode(before.persistMode())
                .build();
    }

    /** Refuses without a queue, so that a late dead letter does not outlive the deletion of the MQTT streams. */
    private static int queueReplicas(HostedAccount account) {
        StreamConfig queue = account.streamConfig(MqttStreams.QUEUE);
        if (queue == null) {
            throw JsError.STREAM_NOT_FOUND.raise();
        }
        return queue.numReplicas();
    }

    public static StreamConfig forUpdate(ApiCall call, StreamConfig before, RequestBodies.StreamRequest request) {
        StreamConfig asked = request.config();
        if (Successor.REPLY.equals(call.reply())) {
            return Successor.decide(before, asked);
        }
        if (Supersession.REPLY.equals(call.reply())) {
            Supersession record = Supersession.of(asked);
            return record == null ? before : record.recordIn(before);
        }
        if (call.scope() == CallScope.NEW_ROLE) {
            return asked.mirror() == null ? Supersession.revive(before, asked) : demoted(call.account(), before, asked);
        }
        if (request.byFormerName()) {
            asked = keepingStorage(before, asked, call.formerName());
        }
        if (MqttStreamConfigs.RESIZE_REPLY.equals(call.reply())) {
            // The queue's leader may not have seen the tenant's latest settings.
            asked = MqttStreamConfigs.hasDefaultSize(before)
                    ? MqttStreamConfigs.withDefaultSize(before, asked.maxBytes())
                    : before;
        }
        StreamConfig wanted = AccountPolicy.update(call, before, ManagedFields.keep(before, asked));
        if (request.byFormerName() && !call.trusted() && ShownReplicas.of(wanted) != ShownReplicas.NONE) {
            wanted = ShownReplicas.set(wanted, Math.clamp(request.config().numReplicas(), 1, before.numReplicas()));
        }
        ArchiveChecks.check(call.account(), wanted, before);
        StreamConfig checked = rules(call.account(), wanted, request.pedantic()).checkUpdate(before, wanted);
        if (before.retention() == RetentionPolicy.LIMITS
                && checked.retention() == RetentionPolicy.INTEREST
                && !StreamRole.of(before).isStandby()
                && isShared(call.account(), before)) {
            throw JsError.STREAM_INVALID_CONFIG.raise(
                    "a shared stream needs limits retention; revoke its shares first");
        }
        return ExternalSchedules.checkUpdate(before, checked, name -> configOf(call.account(), name));
    }

    /** The rules for updates do not apply, because they forbid a new mirror and another retention. */
    private static StreamConfig demoted(HostedAccount account, StreamConfig before, StreamConfig asked) {
        StreamConfig standby = Demotion.again(before, asked);
        ArchiveChecks.check(account, standby, before);
        return rules(account, standby, false).check(standby, before, ListRules.BACKUP);
    }

    /** The mirrors of a share acknowledge nothing, so an interest stream would delete what they lack. */
    private static boolean isShared(HostedAccount account, StreamConfig config) {
        return Failover.names(config).stream()
                .map(name -> ShareSubjects.requestPrefix(Subjects.fromUtf8(name)))
                .flatMap(prefix -> account.context().client().exportsBelow(prefix).stream())
                .anyMatch(
                        description -> ShareSubjects.covers(description, config, account.streamCreated(config.name())));
    }

    /** An update of a stream that does not exist is told of a fault in its configuration first, as by nats-server. */
    public static void checkMissing(HostedAccount account, RequestBodies.StreamRequest request) {
        var _ = new StreamConfigRules(
                        account.host().options(), null, request.pedantic(), name -> account.streamConfig(name))
                .check(request.config());
    }

    public static StreamConfig forRestore(HostedAccount account, StreamConfig given, ListRules lists) {
        ArchiveChecks.check(account, given, null);
        return rules(account, given, false).check(given, null, lists);
    }

    private static StreamConfigRules rules(HostedAccount account, StreamConfig config, boolean pedantic) {
        return new StreamConfigRules(
                account.host().options(),
                limits(account, Math.max(1, config.numReplicas())),
                pedantic,
                name -> configOf(account, name));
    }

    private static StreamConfig configOf(HostedAccount account, String name) {
        return account.streamConfig(account.context().remote().formerNames().resolve(name));
    }

    private static JetStreamLimits limits(HostedAccount account, int replicas) {
        JetStreamLimits limits = Resources.limits(account.context(), replicas);
        if (limits == null) {
            throw JsError.NO_LIMITS.raise();
        }
        return limits;
    }

    /** @param taken whether another stream of the account has a subject that overlaps with one of the stream's */
    public static void checkOverlap(boolean taken) {
        if (taken) {
            throw JsError.STREAM_SUBJECT_OVERLAP.raise();
        }
    }

    /**
     * Checks a stream against the account's other regions, restriction and limits, and a new one against this node's memory.
     *
     * @param before its configuration so far, null for a new one
     * @param others number and reservations of the account's other streams, by tier; 0 stands for all
     */
    public static void checkLimits(
            HostedAccount account, StreamConfig config, StreamConfig before, IntFunction<Resources.Usage> others) {
        RegionChecks.check(account, config, before);
        if (before == null && MqttStreams.isMqtt(config.name())) {
            // Devices must be able to connect to an account that is full. Their messages meet the limits.
            return;
        }
        Restrictions.checkStream(account.context(), config, before);
        JetStreamLimits limits = limits(account, config.numReplicas());
        boolean tiered = !account.limits().tiers().isEmpty();
        int tier = tiered ? config.numReplicas() : 0;
        Resources.Usage reserved =
                others.apply(tier).plus(account.context().remote().usage(tier));
        // A stream that is scaled is a new one to the other tier.
        boolean enters = !MqttStreams.isMqtt(config.name())
                && (before == null || (tiered && before.numReplicas() != config.numReplicas()));
        if (enters && limits.streams() > 0 && reserved.streams() >= limits.streams()) {
            throw new JsException(LimitErrors.streams(account.limits(), limits.streams()));
        }
        if (!account.limits().bindsUse() && limits.consumers() > 0 && config.maxConsumers() > limits.consumers()) {
            throw new JsException(LimitErrors.consumers(account.limits(), limits.consumers()));
        }
        boolean memory = config.storage() == StorageType.MEMORY;
        long most = memory ? limits.memoryBytes() : limits.storageBytes();
        long wanted = config.reservedBytes() > 0 ? reservation(config, tiered) : enters ? 1 : 0;
        // An account above a limit that was lowered may still make changes that reserve no more.
        boolean grows = enters || wanted > reservation(before, tiered);
        long left = most - (memory ? reserved.reservedMemory() : reserved.reservedStorage());
        if (grows && most >= 0 && wanted > left) {
            throw new JsException(LimitErrors.bytes(account.limits(), config, wanted, left));
        }
        ApiError noMemory = before == null ? account.context().memoryRefusal(0) : null;
        if (noMemory != null) {
            throw new JsException(noMemory);
        }
    }

    static JsException noRoom(StreamConfig config) {
        return (config.storage() == StorageType.MEMORY
                        ? JsError.MEMORY_RESOURCES_EXCEEDED
                        : JsError.STORAGE_RESOURCES_EXCEEDED)
                .raise();
    }

    /** The limits of a tier count one replica; without tiers every replica counts. */
    private static long reservation(StreamConfig config, boolean tiered) {
        return QuotaKey.times(config.reservedBytes(), tiered ? 1 : config.numReplicas());
    }
}
