package io.penstock.broker.cluster;

import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.route.RoutePermissions;
import io.penstock.broker.route.RouteSnapshot.RouteInterest;
import io.penstock.broker.routing.Interest;
import io.penstock.broker.routing.SubscriptionEntry;
import io.penstock.broker.routing.SubscriptionTarget;
import io.penstock.protocol.Subjects;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * What the node at the other end of a route wants: subscriptions in the graphs of its accounts. On the route's loop, but
 * for the count.
 */
final class RemoteInterest {
    private final RouteConnection route;
    private final SubscriptionTarget target;
    private final Map<String, Map<Interest, SubscriptionEntry>> byAccount = new HashMap<>();

    /** What is not exported, with its weight: a reload may allow it, and the other node will not say it again. */
    private final Map<Interest, Integer> refused = new HashMap<>();

    private final AtomicInteger count = new AtomicInteger();

    RemoteInterest(RouteConnection route) {
        this.route = route;
        this.target = new SubscriptionTarget.Remote(route, null);
    }

    /** @param weight 0 for no longer */
    void set(Interest interest, int weight) {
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
        return route.options().permissions();
    }

    private void put(Interest interest, int weight) {
        Map<Interest, SubscriptionEntry> subs = byAccount.computeIfAbsent(interest.account(), key -> new HashMap<>());
        SubscriptionEntry known = subs.get(interest);
        if (known != null) {
            known.setFilter(permissions().keptBack(interest.pattern()));
            known.reweigh(weight);
            return;
        }
        LocalAccount account = route.context.registry().getOrCreate(interest.account());
        count.incrementAndGet();
        subs.put(interest, subscribe(account, interest, weight));
    }

    private SubscriptionEntry subscribe(LocalAccount account, Interest interest, int weight) {
        SubscriptionTarget to =
                interest.leafCluster() == null ? target : new SubscriptionTarget.Remote(route, interest.leafCluster());
        SubscriptionEntry sub = new SubscriptionEntry(account, interest.pattern(), interest.queue(), to);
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
    }

    /** The permissions have changed. What is exported before and after is never out of its graph. */
    void judgeAgain() {
        Map<Interest, Integer> wanted = new HashMap<>(refused);
        byAccount.values().forEach(subs -> subs.forEach((interest, sub) -> wanted.put(interest, sub.weight())));
        wanted.forEach(this::set);
    }

    /** An account was made anew: it must know what is wanted of it. */
    void accountCreated(LocalAccount account) {
        Map<Interest, SubscriptionEntry> subs = byAccount.get(account.name());
        if (subs != null) {
            subs.replaceAll(
                    (interest, sub) -> sub.account() == account ? sub : subscribe(account, interest, sub.weight()));
        }
    }

    void clear() {
        byAccount.values().forEach(subs -> subs.values().forEach(SubscriptionEntry::remove));
        byAccount.clear();
        refused.clear();
        count.set(0);
    }

    int count() {
        return count.get();
    }

    List<RouteInterest> list() {
        List<RouteInterest> all = new ArrayList<>();
        byAccount.forEach((account, subs) -> subs.forEach((interest, sub) ->
                all.add(new RouteInterest(account, interest.pattern(), interest.queue(), sub.weight()))));
        return all;
    }
}
