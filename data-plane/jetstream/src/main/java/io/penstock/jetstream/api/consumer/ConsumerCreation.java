package io.penstock.jetstream.api.consumer;

import io.penstock.broker.account.ConnectorSubjects;
import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.account.AccountQuotas;
import io.penstock.jetstream.account.MemoryLedger;
import io.penstock.jetstream.api.request.AuditEvents;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.ClusterViews;
import io.penstock.jetstream.api.request.DryRun;
import io.penstock.jetstream.api.request.LargeBodies;
import io.penstock.jetstream.api.request.Requests;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.Trash;
import io.penstock.jetstream.config.ConsumerConfigRules;
import io.penstock.jetstream.config.DeadLetterRights;
import io.penstock.jetstream.config.DeliverRights;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.config.ListBound;
import io.penstock.jetstream.config.ListRules;
import io.penstock.jetstream.config.ManagedFields;
import io.penstock.jetstream.config.StreamConfigRules;
import io.penstock.jetstream.consumer.ConsumerLeader;
import io.penstock.jetstream.group.DeferredCleanup;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.Redirects;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerCopy;
import io.penstock.jetstream.state.consumer.ConsumerFeatures;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.DeadLetterState;
import io.penstock.jetstream.state.consumer.Replacement;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerAction;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.text.WorkerSettings;
import io.penstock.storage.StorageException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;

/** Requests that create or update a consumer. */
public final class ConsumerCreation {
    private static final String NAME_LETTERS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    private static final String CREATED = "consumer_create_response";

    /** Beyond so many of an account at a time, a check for loops leaves other consumers out. */
    private static final int MOST_LOOP_CHECKS = 256;

    /** With more waiting dead letters, a change of filters is refused without a look at their subjects. */
    private static final int MOST_CHECKED_LETTERS = 1_000;

    private final JetStreamOptions options;
    private final ComingHaAssets coming = new ComingHaAssets();
    private final UserConsumers ofUsers = new UserConsumers();

    /** By account, the loop checks that wait for other streams. */
    private final Map<String, Integer> loopChecks = new HashMap<>();

    /** By managed consumer, the changes that are proposed and not yet applied. */
    private final Map<Named, Integer> changing = new HashMap<>();

    private record Named(StreamLeader stream, String consumer) {}

    private final SourcingConsumers sourcing = new SourcingConsumers();

    public ConsumerCreation(JetStreamOptions options) {
        this.options = options;
    }

    /** Three forms: legacy ephemeral (stream only), legacy durable, and named with an optional filter. */
    public void create(ApiCall call, String[] tokens) throws InvalidJsonException {
        byte[] body = call.body().length == 0 ? new byte[] {'{', '}'} : call.body();
        Requests.ConsumerCreate request = LargeBodies.consumer(call, tokens, body, options.strict());
        ConsumerConfig asked =
                request.config() == null ? ConsumerConfig.builder().build() : request.config();
        boolean durableForm = tokens[3].equals("DURABLE");
        if (durableForm && tokens.length != 7) {
            throw JsError.CONSUMER_DURABLE_NAME_NOT_IN_SUBJECT.raise();
        }
        int streamAt = durableForm ? 5 : 4;
        String streamName = tokens.length > streamAt ? Subjects.toUtf8(tokens[streamAt]) : "";
        if (!call.askedName(streamName).equals(request.streamName() == null ? "" : request.streamName())) {
            throw JsError.STREAM_MISMATCH.raise();
        }
        boolean named = !durableForm && tokens.length > 5;
        String name = durableForm ? Subjects.toUtf8(tokens[6]) : named ? Subjects.toUtf8(tokens[5]) : asked.name();
        if (name.contains("/") || name.contains("\\")) {
            throw JsError.CONSUMER_NAME_CONTAINS_PATH_SEPARATORS.raise();
        }
        checkNames(asked, name, durableForm, named);
        checkFilter(asked, tokens, named);
        if (durableForm || named) {
            asked = asked.toBuilder().name(name).build();
        }
        if (asked.numReplicas() > 1 && options.clusterName().isEmpty()) {
            throw JsError.STREAM_REPLICAS_NOT_SUPPORTED.raise();
        }
        StreamLeader stream = Calls.stream(call, streamName);
        if (!ConsumerRules.counts(asked)) {
            SourcingConsumers.checkIdentity(call, stream);
            SourcingConsumers.skipMirrored(call, stream);
            asked = SourcingConsumers.adapt(
                    asked,
                    stream.machine(),
                    () -> freeName(stream, call.account().host().random()));
            name = asked.name();
        }
        createAfterChange(call, stream, name, asked, request);
    }

    /** A declaration waits for a proposed change. Merged with the older settings, it would undo that change. */
    private void createAfterChange(
            ApiCall call, StreamLeader stream, String name, ConsumerConfig asked, Requests.ConsumerCreate request) {
        if (asked.metadata().containsKey(WorkerSettings.MANAGED_FIELDS_KEY)
                || !changing.containsKey(new Named(stream, name))) {
            create(call, stream, name, asked, request);
            return;
        }
        Runnable again = () -> resume(call, stream, () -> createAfterChange(call, stream, name, asked, request));
        stream.group()
                .afterPending(call.account().name(), () -> stream.group().loop().execute(again));
    }

    /** Continues a create after a wait. */
    private static void resume(ApiCall call, StreamLeader stream, Runnable step) {
        if (Calls.stillLed(call, CREATED, stream)) {
            try {
                step.run();
            } catch (JsException | StorageException e) {
                Responder.failed(call, CREATED, e);
            }
        }
    }

    /** A stored mirror or source asks anew for its filters, which an earlier release may have accepted. */
    private static ListRules listRules(ConsumerConfig config) {
        boolean ofCopy = !ConsumerRules.counts(config)
                && config.backoff().isEmpty()
                && config.filterSubjects().size() <= ListBound.TRANSFORMS.most();
        return ofCopy ? ListRules.BACKUP : ListRules.REQUEST;
    }

    private static void checkNames(ConsumerConfig asked, String name, boolean durableForm, boolean named) {
        if (durableForm && asked.durableName().isEmpty()) {
            throw JsError.CONSUMER_DURABLE_NAME_NOT_SET.raise();
        }
        if ((durableForm || named)
                && !asked.durableName().isEmpty()
                && !asked.durableName().equals(name)) {
            throw JsError.CONSUMER_DURABLE_NAME_NOT_MATCH_SUBJECT.raise();
        }
        if (!durableForm && !named && !asked.durableName().isEmpty()) {
            throw JsError.CONSUMER_EPHEMERAL_WITH_DURABLE_NAME.raise();
        }
        // The client's node guards only the names in subjects.
        if (!durableForm && !named && ConnectorSubjects.isConsumer(name)) {
            throw JsError.CONSUMER_CREATE.raise(ConnectorSubjects.REASON);
        }
    }

    private static void checkFilter(ConsumerConfig asked, String[] tokens, boolean named) {
        if (!named || tokens.length <= 6) {
            return;
        }
        if (!asked.filterSubjects().isEmpty()) {
            throw JsError.CONSUMER_MULTIPLE_FILTERS_NOT_ALLOWED.raise();
        }
        String filter = String.join(".", Arrays.copyOfRange(tokens, 6, tokens.length));
        if (!Subjects.fromUtf8(asked.filterSubject()).equals(filter)) {
            throw JsError.CONSUMER_CREATE_FILTER_SUBJECT_MISMATCH.raise();
        }
    }

    private void create(
            ApiCall call, StreamLeader stream, String name, ConsumerConfig asked, Requests.ConsumerCreate request) {
        HostedAccount account = call.account();
        StreamConfig parent = ClusterViews.config(stream.group(), stream.machine());
        ConsumerTiers tiers = new ConsumerTiers(options, account, parent);
        ConsumerState existing = stream.machine().consumer(name);
        if (ConsumerCopy.waits(stream.machine().config(), existing)) {
            throw JsError.CONSUMER_CREATE.raise(
                    "this consumer is a copy for failover: change it on the mirror's origin");
        }
        ConsumerConfig stored = existing == null ? null : existing.config();
        if (stored != null) {
            BucketReaders.checkExisting(call, stream.name(), name, stored);
        } else {
            Trash.checkNewConsumer(call, stream.machine().config(), asked);
        }
        ConsumerConfig merged = ManagedFields.keep(stored, asked);
        ConsumerConfigRules rules =
                new ConsumerConfigRules(options, account.limits(), tiers.limits(merged), parent, request.pedantic());
        ConsumerConfig checked = rules.check(merged, stored, listRules(merged));
        ConsumerConfig wanted = account.context().isManaged()
                ? DeliverRights.apply(call.origin(), account.client(), call.askedName(stream.name()), stored, checked)
                : checked;
        String id = name.isEmpty() ? freeName(stream, account.host().random()) : name;
        if (id.getBytes(StandardCharsets.UTF_8).length > StreamConfigRules.MAX_NAME) {
            throw JsError.CONSUMER_NAME_TOO_LONG.raise(StreamConfigRules.MAX_NAME);
        }
        ConsumerConfig config = UserConsumers.mark(
                call, EndUsers.admit(call, parent, id, stored, BucketReaders.admit(call, stream.name(), id, wanted)));
        ConsumerAction action = request.action() == null ? ConsumerAction.CREATE_OR_UPDATE : request.action();
        boolean unchanged = isUnchanged(existing, config);
        if (!unchanged) {
            rules.checkMetadata(config, stored);
            if (hasOlderNodes(stream)) {
                ConsumerFeatures.checkForOlderNodes(config, stored == null ? Map.of() : stored.metadata());
            }
        }
        if (unchanged || !ConsumerFeatures.of(config).hasDeadLetters() || inheritsDeadLetters(stored, asked, config)) {
            admit(call, stream, id, config, action);
        } else {
            DeadLetterRights.checkSubject(call.origin(), account.name(), config);
            admitUnlessLoop(call, stream, id, config, action);
        }
    }

    /** Whether a node of 0.6.0 may come to lead the consumer, here or after a failover. */
    private static boolean hasOlderNodes(StreamLeader stream) {
        return !stream.group().supports(ClusterFeature.SAFE_DEFAULTS)
                || stream.account().spansOlderRegion();
    }

    private static boolean isUnchanged(ConsumerState existing, ConsumerConfig next) {
        return existing != null && existing.config().equals(ConsumerRules.keepingPause(existing.config(), next));
    }

    /** A declaration that keeps the dead-letter subject and the filters needs no right to that subject. */
    private static boolean inheritsDeadLetters(ConsumerConfig stored, ConsumerConfig asked, ConsumerConfig next) {
        return stored != null
                && ManagedFields.isDeclaration(stored.metadata(), asked.metadata())
                && ConsumerFeatures.of(stored)
                        .deadLetterSubject()
                        .equals(ConsumerFeatures.of(next).deadLetterSubject())
                && ConsumerState.filterOf(stored)
                        .patterns()
                        .equals(ConsumerState.filterOf(next).patterns());
    }

    private void admitUnlessLoop(
            ApiCall call, StreamLeader stream, String id, ConsumerConfig config, ConsumerAction action) {
        String account = call.account().name();
        boolean asks = loopChecks.merge(account, 1, Integer::sum) <= MOST_LOOP_CHECKS;
        LoopCheck.run(stream, id, config, asks, refusal -> {
            loopChecks.computeIfPresent(account, (_, count) -> count == 1 ? null : count - 1);
            if (refusal != null) {
                Responder.error(call, CREATED, refusal);
            } else {
                resume(call, stream, () -> admit(call, stream, id, config, action));
            }
        });
    }

    /** Holds a checked configuration against the other consumers and the limits. */
    private void admit(ApiCall call, StreamLeader stream, String id, ConsumerConfig config, ConsumerAction action) {
        HostedAccount account = call.account();
        StreamConfig parent = ClusterViews.config(stream.group(), stream.machine());
        int limit = new ConsumerTiers(options, account, parent).mostWith(stream.machine(), config);
        if (ofUsers.evict(call, stream, id, config)
                || (evictsFirst(stream, id, config, limit)
                        && stream.ledConsumers().evict(null))) {
            Runnable again = () -> resume(call, stream, () -> admit(call, stream, id, config, action, limit));
            stream.group()
                    .afterPending(account.name(), () -> stream.group().loop().execute(again));
        } else {
            admit(call, stream, id, config, action, limit);
        }
    }

    /**
     * Whether the stream is so full that abandoned readers give way. Its own maximum evicts only for a resuming watcher, or
     * once such watchers have taken the stream above it.
     */
    private static boolean evictsFirst(StreamLeader stream, String id, ConsumerConfig config, int limit) {
        StreamMachine machine = stream.machine();
        if (limit <= 0 || machine.consumer(id) != null) {
            return false;
        }
        long counted = machine.consumerTable().counted(machine.config(), _ -> true);
        boolean ofService = stream.account().limits().bindsUse()
                && limit != machine.config().maxConsumers();
        return counted > limit || (counted == limit && (ofService || ConsumerRules.isResumingWatcher(config)));
    }

    /** nats.go closes a resuming watcher for good if it gets 10026, but asks again after 10023. */
    private static ApiError refusal(ConsumerConfig config, ApiError error) {
        JsError retried = JsError.INSUFFICIENT_RESOURCES;
        return error.errCode() == JsError.MAXIMUM_CONSUMERS_LIMIT.code() && ConsumerRules.isResumingWatcher(config)
                ? new ApiError(retried.of().code(), retried.code(), error.description())
                : error;
    }

    private void admit(
            ApiCall call, StreamLeader stream, String id, ConsumerConfig config, ConsumerAction action, int limit) {
        HostedAccount account = call.account();
        StreamConfig parent = ClusterViews.config(stream.group(), stream.machine());
        if (action == ConsumerAction.REPLACE) {
            replace(call, stream, id, config, limit);
            return;
        }
        Runnable again = () -> resume(call, stream, () -> admit(call, stream, id, config, action));
        if (ofUsers.waits(call, stream, id, config, again)) {
            return;
        }
        boolean exists;
        try {
            ofUsers.check(call, stream, id, config);
            exists = precheck(stream, id, config, action, limit);
        } catch (JsException e) {
            throw new JsException(refusal(config, e.error()));
        }
        byte[] body = record(call, stream, id, config, action, limit);
        if (exists) {
            put(call, stream, id, config, body, new AccountQuotas.Reservation());
            return;
        }
        if (config.optStartTime() != null) {
            // The log's record cannot fail, so it would start the consumer too early in a missing segment.
            stream.machine().store().exactSequenceAt(GoTime.nanos(config.optStartTime()));
        }
        Runnable arrived = ConsumerRules.counts(config) ? () -> {} : sourcing.admit(stream, config, limit);
        Consumer<AccountQuotas.Reservation> granted = reservation -> {
            if (ofUsers.waits(call, stream, id, config, again)) {
                reservation.release();
            } else {
                put(call, stream, id, config, body, reservation);
            }
            stream.group().afterPending(account.name(), arrived);
        };
        if (!ConsumerRules.isPooled(config)) {
            granted.accept(new AccountQuotas.Reservation());
            return;
        }
        Consumer<ApiError> refused = error -> {
            arrived.run();
            // A request for the same consumer may have taken the last place meanwhile.
            if (stream.machine().consumer(id) != null) {
                put(call, stream, id, config, body, new AccountQuotas.Reservation());
            } else {
                Responder.error(call, CREATED, refusal(config, error));
            }
        };
        account.quotas().addConsumer(parent, config, granted, refused);
    }

    /** One record removes the old consumer and adds the new one, so no failure leaves the stream without either. */
    private void replace(ApiCall call, StreamLeader stream, String id, ConsumerConfig config, int limit) {
        if (!call.management()) {
            throw JsError.CONSUMER_CREATE.raise("only the REST API can replace a consumer");
        }
        StreamMachine machine = stream.machine();
        ConsumerState stored = machine.consumer(id);
        if (stored == null || ConsumerRules.obstacleToUpdate(stored.config(), config) == null) {
            admit(call, stream, id, config, ConsumerAction.UPDATE, limit);
            return;
        }
        if (!stream.group().supports(ClusterFeature.SAFE_DEFAULTS)) {
            throw JsError.CONSUMER_CREATE.raise("replacing a consumer needs release 0.7.0 on all nodes");
        }
        ConsumerLeader old = stream.consumer(id);
        if (old == null) {
            throw JsError.CONSUMER_CREATE.raise("the consumer still searches for its start; try again");
        }
        ConsumerRules.checkReplacement(machine.config(), machine.consumerTable(), old.live(), config);
        if (config.optStartTime() != null) {
            machine.store().exactSequenceAt(GoTime.nanos(config.optStartTime()));
        }
        ByteWriter record = head(id, config, ConsumerAction.REPLACE, limit);
        Replacement.of(old.live(), config, machine.config(), machine.store()).write(record);
        // Acknowledgements that follow the replacement in the log are ignored.
        old.logProgress();
        put(call, stream, id, config, record.toBytes(), new AccountQuotas.Reservation());
    }

    private static ByteWriter head(String id, ConsumerConfig config, ConsumerAction action, int limit) {
        return new ByteWriter(512).text(id).text(action.wire()).varint(limit).block(JetStreamJson.write(config));
    }

    private static byte[] record(
            ApiCall call, StreamLeader stream, String id, ConsumerConfig config, ConsumerAction action, int limit) {
        ByteWriter record = head(id, config, action, limit);
        boolean promoted = StreamRole.of(stream.machine().config()).isPromoted();
        return (promoted ? record.text(call.askedName(stream.name())) : record).toBytes();
    }

    /** Proposes the consumer. This may run after a wait for room, so it throws nothing. */
    private void put(
            ApiCall call,
            StreamLeader stream,
            String id,
            ConsumerConfig config,
            byte[] body,
            AccountQuotas.Reservation reservation) {
        boolean exists = stream.machine().consumer(id) != null;
        if (DryRun.answered(call, CREATED, config)) {
            reservation.release();
            return;
        }
        long bytes = growth(stream.machine(), id, config);
        ApiError noMemory = bytes > 0 ? stream.account().stateRefusal(stream.machine(), bytes) : null;
        Runnable arrived;
        Runnable indexed = () -> {};
        Runnable placed = () -> {};
        try {
            if (noMemory != null) {
                throw new JsException(noMemory);
            }
            placed = ofUsers.admit(call, stream, id, config);
            indexed = FilterAdmission.admit(stream, id, config);
            arrived = coming.admit(stream, id, config);
        } catch (JsException e) {
            placed.run();
            indexed.run();
            reservation.release();
            Responder.error(call, CREATED, refusal(config, e.error()));
            return;
        }
        String action = exists ? "update" : "create";
        Waiter waiter = reservation.until(Calls.waiter(call, result -> {
            if (result instanceof ApplyResult.Refused refused) {
                if (refused == ApplyResult.GONE) {
                    Responder.refused(call, CREATED, refused);
                } else {
                    Responder.error(call, CREATED, refusal(config, refused.error()));
                }
                return;
            }
            if (exists && config.sourcing()) {
                rewind(stream, id, () -> created(call, stream, id, config, action));
            } else {
                created(call, stream, id, config, action);
            }
        }));
        waiter = AuditEvents.withConsumerEvent(call, action, stream.name(), config, waiter);
        Runnable release = reserve(stream, bytes);
        Named named = new Named(stream, id);
        boolean managed = config.metadata().containsKey(WorkerSettings.MANAGED_FIELDS_KEY)
                && !isUnchanged(stream.machine().consumer(id), config);
        if (managed) {
            changing.merge(named, 1, Integer::sum);
        }
        if (exists) {
            DeferredCleanup.propose(stream.group(), stream.machine(), RecordType.CONSUMER_PUT, body, waiter);
        } else {
            stream.group().propose(RecordType.CONSUMER_PUT, stream.id(), body, waiter);
        }
        stream.group().afterPending(stream.account().name(), indexed);
        stream.group().afterPending(stream.account().name(), placed);
        stream.group().afterPending(stream.account().name(), () -> {
            arrived.run();
            release.run();
            if (managed) {
                changing.computeIfPresent(named, (_, count) -> count == 1 ? null : count - 1);
            }
        });
    }

    private static void created(ApiCall call, StreamLeader stream, String id, ConsumerConfig config, String action) {
        ConsumerInfos.ofOne(call, CREATED, stream, id, info -> {
            if (Redirects.isOutdated(call)) {
                stream.ledConsumers().stopLateConsumers();
            }
            byte[] headers = ConsumerRules.counts(config) ? Headers.NONE : SourcingConsumers.identity(call, stream);
            Responder.ok(call, CREATED, headers, info);
            if (!config.direct() || !stream.group().clustered()) {
                stream.account().advisories().consumer("CREATED", stream.name(), id, action);
            }
        });
    }

    /** Sets a sourcing consumer back to its ack floor. */
    private static void rewind(StreamLeader stream, String name, Runnable then) {
        ConsumerLeader consumer = stream.consumer(name);
        if (consumer == null) {
            then.run();
        } else {
            ConsumerChanges.proposeReset(stream, consumer, 0, List.of(), _ -> then.run());
        }
    }

    /** By how much the stream's memory grows with this consumer, or with this update of it. */
    private static long growth(StreamMachine stream, String name, ConsumerConfig config) {
        ConsumerState existing = stream.consumer(name);
        return existing == null
                ? stream.memoryBytesOf(name, config)
                : ConsumerState.memoryBytes(name, config) - ConsumerState.memoryBytes(name, existing.config());
    }

    /**
     * Charges the account ahead of the stream, so that requests that come at once do not share the same room.
     *
     * @return to be run when the record has its outcome
     */
    private static Runnable reserve(StreamLeader stream, long bytes) {
        MemoryLedger.Share memory = stream.account().shared().memory();
        long reserved = Math.max(0, bytes);
        memory.charge(reserved);
        return () -> {
            if (!stream.machine().hasWork()) {
                memory.charge(-reserved);
                return;
            }
            // The search for the consumer's start is ahead in the account's queue.
            stream.account().inSlices(() -> {
                memory.charge(-reserved);
                return false;
            });
        };
    }

    /** Says at once what the log would say later; answers whether there is such a consumer. */
    private static boolean precheck(
            StreamLeader stream, String name, ConsumerConfig config, ConsumerAction action, int limit) {
        ConsumerState existing = stream.machine().consumer(name);
        FilterAdmission.admit(stream, name, config).run();
        if (existing == null) {
            ConsumerRules.checkNew(stream.machine().config(), stream.machine().consumerTable(), config, action, limit);
            return false;
        }
        ConsumerConfig next = ConsumerRules.keepingPause(existing.config(), config);
        ConsumerRules.checkUpdate(stream.machine().config(), stream.machine().consumerTable(), existing, next, action);
        String target = existing.config().deliverSubject();
        if (!target.equals(next.deliverSubject()) && stream.account().hasReceiver(existing.config())) {
            throw JsError.CONSUMER_NAME_EXIST.raise();
        }
        checkDeadLettersStay(stream, name, next);
        return true;
    }

    /** An interest stream removes the messages that no filter matches, also those that wait to become dead letters. */
    private static void checkDeadLettersStay(StreamLeader stream, String name, ConsumerConfig next) {
        ConsumerLeader consumer = stream.consumer(name);
        DeadLetterState letters = consumer == null ? null : consumer.live().deadLetters();
        SubjectFilter filter = ConsumerState.filterOf(next);
        if (letters == null
                || stream.machine().config().retention() != RetentionPolicy.INTEREST
                || filter.patterns().equals(consumer.live().filter().patterns())) {
            return;
        }
        if (letters.waiting().size() > MOST_CHECKED_LETTERS
                || letters.waiting().stream()
                        .map(letter -> stream.machine().store().subjectOf(letter.sequence()))
                        .anyMatch(subject -> subject != null && !filter.matches(subject))) {
            throw JsError.CONSUMER_CREATE.raise(
                    "the new filter would remove waiting dead letters; change it once they are stored");
        }
    }

    private static String freeName(StreamLeader stream, Random random) {
        while (true) {
            StringBuilder name = new StringBuilder(8);
            for (int i = 0; i < 8; i++) {
                name.append(NAME_LETTERS.charAt(random.nextInt(NAME_LETTERS.length())));
            }
            if (stream.machine().consumer(name.toString()) == null) {
                return name.toString();
            }
        }
    }
}
