package io.penstock.broker.remote;

import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.account.LocalRegistry;
import io.penstock.broker.route.InterestOrder;
import io.penstock.broker.routing.Interest;
import io.penstock.broker.transport.SocketConnection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tells one connection what this node wants. Changes are only marked; what is told is the state at the moment of telling,
 * so that neither the order of changes nor their number matters. What a client subscribed to before it published is told
 * before its message leaves, since the marks of a lane are read before its bytes are taken.
 */
public abstract class InterestFeed {
    private final SocketConnection connection;
    private final LocalRegistry registry;
    private final Queue<Interest> changed = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** What the other side knows; the loop's thread. */
    private final Map<Interest, Integer> told = new HashMap<>();

    /** Changes that {@link #send} did not take. One that is undone meanwhile leaves the set, which bounds it. */
    private final Set<Interest> postponed = new HashSet<>();

    private boolean open;

    protected InterestFeed(SocketConnection connection, LocalRegistry registry) {
        this.connection = connection;
        this.registry = registry;
    }

    /** Whether the interest of this account takes this connection. */
    protected abstract boolean carries(String account);

    /** An interest as the other side knows it, or null when it is not told of it. */
    protected abstract Interest view(Interest marked);

    /** What the other side is to know of an interest in that view. */
    protected abstract int weight(LocalAccount account, Interest interest);

    /** Gathers one change; false when there is no room for it now. */
    protected abstract boolean send(Interest interest, int weight);

    /** Queues what was gathered. */
    protected abstract void flush();

    /** Marks a change; from any thread. */
    public final void mark(Interest interest) {
        changed.add(interest);
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            connection.lane.loop.execute(this::drain);
        }
    }

    /** Tells all that the other side does not know; on the loop, once the connection is open and is marked for changes. */
    public final void tellAll() {
        open = true;
        for (LocalAccount account : registry.locals()) {
            if (carries(account.name())) {
                account.graph().interest().all().forEach(this::tell);
            }
        }
        drain();
    }

    /** Tries the postponed changes again; on the loop. */
    public final void retry() {
        changed.addAll(postponed);
        drain();
    }

    /** On the loop. */
    public final void drain() {
        scheduled.set(false);
        if (!open || connection.isClosing()) {
            return;
        }
        if (!changed.isEmpty()) {
            InterestOrder.drain(changed, interest -> told.containsKey(view(interest)), this::tell);
        }
        flush();
    }

    /** Returns false if the other side already knows the present weight. */
    private boolean tell(Interest marked) {
        Interest interest = view(marked);
        if (interest == null) {
            return true;
        }
        LocalAccount account = registry.find(interest.account());
        int weight = account == null ? 0 : weight(account, interest);
        postponed.remove(interest);
        if (weight == told.getOrDefault(interest, 0)) {
            return false;
        }
        if (!send(interest, weight)) {
            postponed.add(interest);
        } else if (weight == 0) {
            told.remove(interest);
        } else {
            told.put(interest, weight);
        }
        return true;
    }
}
