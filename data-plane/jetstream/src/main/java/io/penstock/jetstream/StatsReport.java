package io.penstock.jetstream;

import io.penstock.jetstream.account.Account;
import io.penstock.jetstream.account.Accounts;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.account.StreamDirectory;
import io.penstock.jetstream.api.request.ConsumerViews;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.consumer.ConsumerLeader;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.GroupHosts;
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
    private long messages;
    private long bytes;

    /** The stream whose consumers are being described, and those that are left. */
    private StreamLeader current;

    private Iterator<ConsumerLeader> consumers = Collections.emptyIterator();
    private List<ConsumerInfo> described;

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
                    described.add(ConsumerViews.consumer(current, consumers.next(), true));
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
            consumers =
                    detail == Detail.CONSUMERS ? stream.ledConsumers().all().iterator() : Collections.emptyIterator();
            byAccount
                    .computeIfAbsent(stream.account().name(), absent -> new ArrayList<>())
                    .add(new JetStreamStats.StreamStats(Views.stream(stream, true, true, null, null), described));
        }
    }

    private static JetStreamStats sum(Accounts node, List<StatsReport> loops, long waiting) {
        List<JetStreamStats.AccountStats> accounts = new ArrayList<>();
        Resources.Usage total = Resources.Usage.NONE;
        for (Account account : node.all()) {
            Resources.Usage used = account.usage();
            total = total.plus(used);
            accounts.add(new JetStreamStats.AccountStats(
                    account.name(),
                    used.memory(),
                    used.storage(),
                    used.reservedMemory(),
                    used.reservedStorage(),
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
