package io.penstock.broker.userbound;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Counts the connections of one account's bounded users, here and on other nodes. It holds only users that are connected
 * somewhere. Thread-safe; connections and the listener are called outside the lock.
 */
public final class UserConnections {
    /** A little less than the login waits, because the two steps of a roll call may take different times to arrive. */
    private static final long SILENT_NANOS = TimeUnit.MILLISECONDS.toNanos(RollCall.ANSWER_MILLIS * 9 / 10);

    /** The last roll call that reached a connection, and when the connection had been heard before it. */
    private record Asked(long at, long heard) {}

    private static final class User {
        /** The oldest first. The value is null until a roll call asks. */
        final SequencedMap<CountedConnection, Asked> here = new LinkedHashMap<>(2);

        final Map<String, Integer> elsewhere = new HashMap<>(2);
        int most;

        /** The connections here and on the nodes whose names come before {@code end}; on all nodes if that is null. */
        int countBefore(String end) {
            int count = here.size();
            for (Map.Entry<String, Integer> other : elsewhere.entrySet()) {
                count += end == null || other.getKey().compareTo(end) < 0 ? other.getValue() : 0;
            }
            return count;
        }
    }

    private final String node;
    private final Consumer<String> changed;
    private final Map<String, User> users = new HashMap<>();

    /** @param changed gets each user whose count on this node the other nodes must be told */
    public UserConnections(String node, Consumer<String> changed) {
        this.node = node;
        this.changed = changed;
    }

    /** Counts a new connection; false if its user is at the bound. */
    public boolean admit(ConnectionBound bound, CountedConnection connection) {
        synchronized (this) {
            User user = users.get(bound.user());
            if (user != null && user.countBefore(null) >= bound.most()) {
                return false;
            }
            add(bound, connection);
        }
        changed.accept(bound.user());
        return true;
    }

    /** Counts an open connection under a changed bound, and closes what is above it. */
    public void rebind(ConnectionBound bound, CountedConnection connection) {
        synchronized (this) {
            add(bound, connection);
        }
        changed.accept(bound.user());
        closeExcess(bound.user());
    }

    private void add(ConnectionBound bound, CountedConnection connection) {
        User user = users.computeIfAbsent(bound.user(), _ -> new User());
        user.most = bound.most();
        user.here.putIfAbsent(connection, null);
    }

    public void release(String name, CountedConnection connection) {
        synchronized (this) {
            User user = users.get(name);
            if (user == null || !user.here.keySet().remove(connection)) {
                return;
            }
            forgetIfGone(name, user);
        }
        changed.accept(name);
    }

    private void forgetIfGone(String name, User user) {
        if (user.here.isEmpty() && user.elsewhere.isEmpty()) {
            users.remove(name);
        }
    }

    /** Takes another node's count. Logins on several nodes at once can have passed the bound. */
    public void setRemote(String other, String name, int count) {
        synchronized (this) {
            User user = users.computeIfAbsent(name, _ -> new User());
            user.elsewhere.compute(other, (_, _) -> count > 0 ? count : null);
            forgetIfGone(name, user);
        }
        closeExcess(name);
    }

    public synchronized void forgetNode(String other) {
        users.values().removeIf(user -> {
            user.elsewhere.remove(other);
            return user.here.isEmpty() && user.elsewhere.isEmpty();
        });
    }

    /** Nodes give way in the order of their names, the last first, and each closes its newest connections. */
    private void closeExcess(String name) {
        List<CountedConnection> excess = new ArrayList<>();
        int most;
        synchronized (this) {
            User user = users.get(name);
            if (user == null) {
                return;
            }
            most = user.most;
            while (!user.here.isEmpty() && user.countBefore(node) > most) {
                excess.add(user.here.pollLastEntry().getKey());
            }
            forgetIfGone(name, user);
        }
        if (!excess.isEmpty()) {
            changed.accept(name);
            excess.forEach(connection -> connection.giveWay(most));
        }
    }

    /** Does this node's part of a roll call. The node then tells its count, which also mends a count that was lost. */
    public void answer(RollCall call, long now) {
        List<Runnable> actions = new ArrayList<>();
        synchronized (this) {
            User user = users.get(call.user());
            if (user != null) {
                switch (call.step()) {
                    case ASK -> ask(user, call.session(), now, actions);
                    case CLOSE_SILENT -> closeSilent(user, now, actions);
                }
                forgetIfGone(call.user(), user);
            }
        }
        actions.forEach(Runnable::run);
        changed.accept(call.user());
    }

    private static void ask(User user, String session, long now, List<Runnable> actions) {
        for (CountedConnection connection : List.copyOf(user.here.keySet())) {
            Asked asked = user.here.get(connection);
            long heard = connection.lastHeard();
            if (!session.isEmpty() && session.equals(connection.session())) {
                user.here.remove(connection);
                actions.add(connection::handOver);
            } else if (asked == null || asked.heard() != heard) {
                user.here.put(connection, new Asked(now, heard));
                actions.add(connection::ping);
            }
        }
    }

    private static void closeSilent(User user, long now, List<Runnable> actions) {
        int most = user.most;
        user.here.entrySet().stream()
                .filter(one -> one.getValue() != null
                        && now - one.getValue().at() >= SILENT_NANOS
                        && one.getValue().heard() == one.getKey().lastHeard())
                .max(Comparator.comparingLong(one -> now - one.getValue().heard()))
                .map(Map.Entry::getKey)
                .ifPresent(silent -> {
                    user.here.remove(silent);
                    actions.add(() -> silent.giveWay(most));
                });
    }

    public synchronized int countHere(String name) {
        User user = users.get(name);
        return user == null ? 0 : user.here.size();
    }

    /** The users that have a connection on this node. */
    public synchronized List<String> usersHere() {
        return users.entrySet().stream()
                .filter(one -> !one.getValue().here.isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The connections of all bounded users that this node knows of, on any node. */
    public synchronized int total() {
        return users.values().stream().mapToInt(user -> user.countBefore(null)).sum();
    }
}
