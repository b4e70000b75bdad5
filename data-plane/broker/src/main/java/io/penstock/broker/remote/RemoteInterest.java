package io.penstock.broker.remote;

import io.penstock.broker.Account;
import io.penstock.broker.Connection;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.account.LocalRegistry;
import io.penstock.broker.route.RoutePermissions;
import io.penstock.broker.route.RouteSnapshot.RouteInterest;
import io.penstock.broker.routing.Interest;
import io.penstock.broker.routing.RemoteServer;
import io.penstock.broker.routing.SubscriptionEntry;
import io.penstock.broker.routing.SubscriptionTarget;
import io.penstock.protocol.Subjects;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * What the node at the other end of a connection wants: subscriptions in the graphs of its accounts. On its loop, but
 * for the count.
 */
public final class RemoteInterest {
    /** Every account has the same two dozen patterns of the system and of JetStream's API. Few of them share a slot. */
    private static final int PATTERN_SLOTS = 509;

    /** Longer patterns are not shared, which bounds what the slots keep after their subscriptions have ended. */
    private static final int SHARED_PATTERN_CHARS = 64;

    /** More than a client's turn would hold, because messages for a lost node are lost until its interest is gone. */
    static final int REMOVED_IN_A_TURN = 5_000;

    private final LocalRegistry registry;
    private final Supplier<RoutePermissions> permissions;
    private final Function<Interest, SubscriptionTarget.Remote> targets;
    private final Map<String, Map<Interest, SubscriptionEntry>> byAccount = new HashMap<>();

    /** What is not exported, with its weight: a reload may allow it, and the other node will not say it again. */
    private final Map<Interest, Integer> refused = new HashMap<>();

    private final AtomicInteger count = new AtomicInteger();
    private final RecentValues<String> patterns = new RecentValues<>(PATTERN_SLOTS);
    private final RecentValues<SubscriptionTarget.Remote> lastTarget = new RecentValues<>(1);

    /** @param targets says where the messages for an interest go */
    public RemoteInterest(
            LocalRegistry registry,
            Supplier<RoutePermissions> permissions,
            Function<Interest, SubscriptionTarget.Remote> targets) {
        this.registry = registry;
        this.permissions = permissions;
        this.targets = targets;
    }

    /** @param weight 0 for no longer */
    public void set(Interest interest, int weight) {
        if (weight == 0 || !Subjects.isValidPattern(interest.pattern())) {
            refused.remove(interest);
            remove(interest);
        } else if (permissions().isExported(interest.pattern())) {
            refused.remove(interest);
            put(interest, weight);
        } else {
            refused.put(interest, weight);
            remove(interest);
        }
    }

    private RoutePermissions permissions() {
        return permissions.get();
    }

    private void put(Interest interest, int weight) {
        Map<Interest, SubscriptionEntry> subs = byAccount.computeIfAbsent(interest.account(), key -> new HashMap<>());
        SubscriptionEntry known = subs.get(interest);
        // Interest that is passed on was counted with its weight, so it is replaced to change that.
        if (known != null && !known.isPassedOn()) {
            known.setFilter(permissions().keptBack(interest.pattern()));
            known.reweigh(weight);
            return;
        }
        LocalAccount account = registry.getOrCreate(interest.account());
        Interest kept = withSharedTexts(interest, account);
        subs.put(kept, subscribe(account, kept, weight));
        if (known == null) {
            count.incrementAndGet();
        } else {
            known.remove();
        }
    }

    private Interest withSharedTexts(Interest heard, LocalAccount account) {
        String pattern = heard.pattern();
        return new Interest(
                account.name(),
                pattern.length() <= SHARED_PATTERN_CHARS ? patterns.share(pattern) : pattern,
                heard.queue(),
                heard.leafCluster(),
                heard.region());
    }

    private SubscriptionEntry subscribe(LocalAccount account, Interest interest, int weight) {
        SubscriptionTarget target = lastTarget.share(targets.apply(interest));
        SubscriptionEntry sub = new SubscriptionEntry(account, interest.pattern(), interest.queue(), target);
        sub.setFilter(permissions().keptBack(interest.pattern()));
        sub.reweigh(weight);
        account.graph().add(sub);
        return sub;
    }

    private void remove(Interest interest) {
        Map<Interest, SubscriptionEntry> subs = byAccount.get(interest.account());
        SubscriptionEntry known = subs == null ? null : subs.remove(interest);
        if (known == null) {
            return;
        }
        if (subs.isEmpty()) {
            byAccount.remove(interest.account());
        }
        count.decrementAndGet();
        known.remove();
        // A node that the other region has not dialled hears of its loss only in this way.
        if (interest.region() != null && interest.pattern().startsWith(Connection.PULL_PREFIX)) {
            reportLostLeaders(interest.account(), Map.of(interest, known));
        }
    }

    /** The permissions have changed. What is exported before and after is never out of its graph. */
    public void judgeAgain() {
        Map<Interest, Integer> wanted = new HashMap<>(refused);
        byAccount.values().forEach(subs -> subs.forEach((interest, sub) -> wanted.put(interest, sub.weight())));
        wanted.forEach(this::set);
    }

    /** An account was made anew: it must know what is wanted of it. */
    public void accountCreated(LocalAccount account) {
        Map<Interest, SubscriptionEntry> subs = byAccount.get(account.name());
        if (subs != null) {
            subs.replaceAll(
                    (interest, sub) -> sub.account() == account ? sub : subscribe(account, interest, sub.weight()));
        }
    }

    /**
     * Forgets everything at once. The subscriptions leave their graphs in slices, those of small accounts first.
     *
     * @param nextTurn runs a task on the loop after its other work
     */
    public void clear(Executor nextTurn) {
        Deque<Leaving> accounts = byAccount.entrySet().stream()
                .sorted(Comparator.comparingInt(account -> account.getValue().size()))
                .map(account -> new Leaving(
                        account.getKey(),
                        account.getValue(),
                        account.getValue().values().iterator()))
                .collect(Collectors.toCollection(ArrayDeque::new));
        byAccount.clear();
        refused.clear();
        count.set(0);
        removeSlice(accounts, nextTurn);
    }

    private record Leaving(String account, Map<Interest, SubscriptionEntry> subs, Iterator<SubscriptionEntry> left) {}

    private void removeSlice(Deque<Leaving> accounts, Executor nextTurn) {
        for (int i = 0; i < REMOVED_IN_A_TURN && !accounts.isEmpty(); i++) {
            Leaving first = accounts.getFirst();
            if (first.left.hasNext()) {
                first.left.next().remove();
            } else {
                reportLostLeaders(accounts.removeFirst().account, first.subs);
            }
        }
        if (!accounts.isEmpty()) {
            nextTurn.execute(() -> removeSlice(accounts, nextTurn));
        }
    }

    private void reportLostLeaders(String name, Map<Interest, SubscriptionEntry> subs) {
        Account account = registry.find(name);
        if (account == null) {
            return;
        }
        Map<RemoteServer, Set<String>> byServer = subs.keySet().stream()
                .filter(interest -> interest.pattern().startsWith(Connection.PULL_PREFIX))
                .collect(Collectors.groupingBy(
                        interest -> targets.apply(interest).server(),
                        Collectors.mapping(Interest::pattern, Collectors.toUnmodifiableSet())));
        byServer.forEach((server, patterns) -> {
            String node = server.kind() == ConnectionKind.ROUTER ? server.serverName() : null;
            account.connections().forEach(connection -> connection.leadersLost(patterns, node));
        });
    }

    public int count() {
        return count.get();
    }

    public List<RouteInterest> list() {
        List<RouteInterest> all = new ArrayList<>();
        byAccount.forEach((account, subs) -> subs.forEach((interest, sub) ->
                all.add(new RouteInterest(account, interest.pattern(), interest.queue(), sub.weight()))));
        return all;
    }
}
