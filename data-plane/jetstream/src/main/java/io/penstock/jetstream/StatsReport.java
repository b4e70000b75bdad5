package io.penstock.jetstream;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.account.Account;
import io.penstock.jetstream.account.Accounts;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.account.StreamDirectory;
import io.penstock.jetstream.api.request.ConsumerViews;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.consumer.ConsumerLeader;
import io.penstock.jetstream.consumer.LedConsumers;
import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.sourcing.SourceViews;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.ConsumerInfo;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.storage.StreamState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Describes the streams of one loop for monitoring, in slices so that the loop goes on serving. Owned by the loop. */
final class StatsReport {
    private static final int INFOS_PER_STEP = 256;

    /** Metrics look at no more consumers than this on a loop: of one account, and in all. */
    private static final int METERED_PER_ACCOUNT = 256;

    private static final int METERED_PER_LOOP = 2_048;

    /** The scheduler's name for work of the server itself; no account has it. */
    private static final String SERVER = "";

    /** How much is described. */
    enum Detail {
        SUMS,
        STREAMS,
        CONSUMERS
    }

    private final Detail detail;
    private final ArrayDeque<StreamLeader> streams = new ArrayDeque<>();
    private final Map<String, List<JetStreamStats.StreamStats>> byAccount = new HashMap<>();
    private final CompletableFuture<StatsReport> done = new CompletableFuture<>();
    private final Map<String, Integer> meteredByAccount = new HashMap<>();
    private int metered;
    private long messages;
    private long bytes;

    /** The stream whose consumers are being described, and those that are left. */
    private StreamLeader current;

    private Iterator<ConsumerLeader> consumers = Collections.emptyIterator();
    private List<ConsumerInfo> described;
    private List<JetStreamStats.ConsumerActivity> activities;

    private StatsReport(Detail detail) {
        this.detail = detail;
    }

    /** The figures of all loops. Any thread. */
    static CompletableFuture<JetStreamStats> of(GroupHosts hosts, Detail detail) {
        List<CompletableFuture<StatsReport>> loops = hosts.all().stream()
                .map(host -> new StatsReport(detail).begin(host))
                .toList();
        return CompletableFuture.allOf(loops.toArray(CompletableFuture[]::new))
                .thenCompose(all -> hosts.control().ask(StatsReport::waitingRequests))
                .thenApplyAsync(waiting -> sum(
                        hosts.accounts(),
                        loops.stream().map(CompletableFuture::join).toList(),
                        waiting));
    }

    private static long waitingRequests(GroupHost control) {
        return control.accounts().stream()
                .mapToLong(account -> account.requests().waiting())
                .sum();
    }

    private CompletableFuture<StatsReport> begin(GroupHost host) {
        host.loop().execute(() -> {
            host.context().settle();
            host.accounts().forEach(account -> streams.addAll(account.streams().all()));
            host.context().scheduler().add(SERVER, this::step);
        });
        return done;
    }

    private boolean step() {
        try {
            for (int i = 0; i < INFOS_PER_STEP; i++) {
                if (consumers.hasNext() && stillLed(current)) {
                    // The iterator may have looked a consumer up in an earlier turn.
                    ConsumerLeader consumer = current.consumer(consumers.next().name());
                    if (consumer != null) {
                        describe(consumer);
                    }
                } else if (streams.isEmpty()) {
                    done.complete(this);
                    return false;
                } else {
                    describe(streams.remove());
                }
            }
            return true;
        } catch (RuntimeException e) {
            done.completeExceptionally(e);
            return false;
        }
    }

    private static boolean stillLed(StreamLeader stream) {
        StreamDirectory.Entry entry = stream.account().shared().directory().get(stream.name());
        return entry != null && entry.owner() == stream;
    }

    private void describe(ConsumerLeader consumer) {
        if (detail == Detail.CONSUMERS) {
            described.add(ConsumerViews.consumer(current, consumer, true));
        } else if (metered == METERED_PER_LOOP
                || meteredByAccount.merge(current.account().name(), 1, Integer::sum) > METERED_PER_ACCOUNT) {
            consumers = Collections.emptyIterator();
        } else if (!consumer.config().durableName().isEmpty()) {
            metered++;
            activities.add(activity(consumer.name()));
        }
    }

    private JetStreamStats.ConsumerActivity activity(String name) {
        LedConsumers led = current.ledConsumers();
        ConsumerLeader counted = led.countedAtOnce(name, Allowance.ofRequest());
        ConsumerLeader consumer = counted == null ? led.get(name) : counted;
        long undelivered = counted == null ? -1 : counted.numPending();
        return new JetStreamStats.ConsumerActivity(
                led.status(consumer, undelivered, 0, 0),
                undelivered,
                consumer.live().ackPending());
    }

    private void describe(StreamLeader stream) {
        if (!stillLed(stream)) {
            return;
        }
        StreamState state = stream.machine().store().state();
        messages += state.messages();
        bytes += state.bytes();
        if (detail != Detail.SUMS) {
            current = stream;
            described = new ArrayList<>();
            activities = new ArrayList<>(0);
            boolean readable = detail == Detail.CONSUMERS || stream.machine().failure() == null;
            consumers = readable ? stream.ledConsumers().all().iterator() : Collections.emptyIterator();
            JetStreamStats.Activity activity = detail == Detail.STREAMS
                    ? new JetStreamStats.Activity(
                            stream.discardedMessages(),
                            stream.ledConsumers().losses().expired(),
                            stream.refusedWithoutReply(),
                            stream.schemaGate() == null
                                    ? null
                                    : stream.schemaGate().status(),
                            SourceViews.statuses(stream),
                            activities)
                    : null;
            byAccount
                    .computeIfAbsent(stream.account().name(), absent -> new ArrayList<>())
                    .add(new JetStreamStats.StreamStats(
                            Views.stream(stream, true, true, null, null), described, activity));
        }
    }

    private static JetStreamStats sum(Accounts node, List<StatsReport> loops, long waiting) {
        List<JetStreamStats.AccountStats> accounts = new ArrayList<>();
        Resources.Usage total = Resources.Usage.NONE;
        for (Account account : node.all()) {
            Resources.Usage used = account.usage();
            total = total.plus(used);
            JetStreamLimits limits = account.access().limits();
            boolean untiered = limits != null && limits.tiers().isEmpty();
            accounts.add(new JetStreamStats.AccountStats(
                    account.name(),
                    used.memory(),
                    used.storage(),
                    untiered ? limits.memoryBytes() : 0,
                    untiered ? limits.storageBytes() : 0,
                    account.apiTotal(),
                    account.apiErrors(),
                    account.access().client() != null,
                    loops.stream()
                            .flatMap(loop -> loop.byAccount.getOrDefault(account.name(), List.of()).stream())
                            .sorted(Comparator.comparing(
                                    stream -> stream.info().config().name()))
                            .toList()));
        }
        return new JetStreamStats(
                total.memory(),
                total.storage(),
                node.reserved(StorageType.MEMORY),
                node.reserved(StorageType.FILE),
                total.streams(),
                total.consumers(),
                loops.stream().mapToLong(loop -> loop.messages).sum(),
                loops.stream().mapToLong(loop -> loop.bytes).sum(),
                accounts.stream()
                        .mapToLong(JetStreamStats.AccountStats::apiTotal)
                        .sum(),
                accounts.stream()
                        .mapToLong(JetStreamStats.AccountStats::apiErrors)
                        .sum(),
                waiting,
                accounts);
    }
}
