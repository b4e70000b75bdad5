package io.penstock.admin.backup.streams;

import io.penstock.admin.backup.service.Installation.Account;
import io.penstock.claims.Import;
import io.penstock.claims.ShareKind;
import io.penstock.support.snapshot.CopyOrder.Route;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The imports between accounts, by which a message can pass from one's stream to another's. Pure. */
final class Imports {
    /** For each account, the first of those that imports join it to. */
    private final Map<String, String> groups = new HashMap<>();

    private final Map<String, List<Route>> byGroup = new HashMap<>();

    Imports(List<Account> accounts) {
        Map<String, String> ids = new HashMap<>();
        accounts.forEach(account -> ids.put(account.publicKey(), account.id()));
        List<Route> routes = new ArrayList<>();
        Map<String, List<String>> neighbours = new HashMap<>();
        for (Account account : accounts) {
            for (Import taken : account.imports()) {
                String exporter = ids.get(taken.account());
                if (exporter != null) {
                    routes.add(route(account.id(), taken, exporter));
                    neighbours.computeIfAbsent(exporter, _ -> new ArrayList<>()).add(account.id());
                    neighbours
                            .computeIfAbsent(account.id(), _ -> new ArrayList<>())
                            .add(exporter);
                }
            }
        }
        for (Account first : accounts) {
            for (Deque<String> open = new ArrayDeque<>(List.of(first.id())); !open.isEmpty(); ) {
                String next = open.remove();
                if (groups.putIfAbsent(next, first.id()) == null) {
                    open.addAll(neighbours.getOrDefault(next, List.of()));
                }
            }
        }
        routes.stream()
                .distinct()
                .forEach(route -> byGroup.computeIfAbsent(groupOf(route.from()), _ -> new ArrayList<>())
                        .add(route));
    }

    /** A service's messages go to the exporter. */
    private static Route route(String importer, Import taken, String exporter) {
        String local = taken.localSubject().isEmpty() ? taken.subject() : taken.localSubject();
        return taken.kind() == ShareKind.SERVICE
                ? new Route(importer, local, exporter, taken.subject())
                : new Route(exporter, taken.subject(), importer, local);
    }

    String groupOf(String account) {
        return groups.get(account);
    }

    /** All routes of the account's group. */
    List<Route> around(String account) {
        return byGroup.getOrDefault(groupOf(account), List.of());
    }
}
