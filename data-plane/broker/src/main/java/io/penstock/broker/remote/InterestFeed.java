package io.penstock.broker.remote;

import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.account.LocalRegistry;
import io.penstock.broker.route.InterestOrder;
import io.penstock.broker.routing.Interest;
import io.penstock.broker.transport.SocketConnection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
    private final Map<Interest, Integer> told = new ConcurrentHashMap<>();

    /** Changes that {@link #send} did not take. One that is undone meanwhile leaves the set, which bounds it. */
    private final Set<Interest> postponed = new HashSet<>();

    /** Null until the first check. */
    private InterestCheck check;

    private boolean open;

    protected InterestFeed(SocketConnection connection, LocalRegistry registry) {
        this.connection = connection;
        this.registry = registry;
    }

    /** Whether the interest of this account takes this connection. */
    protected abstract boolean carries(String account);

    /** Whether the other side is told of such an interest at all. */
    protected abstract boolean tells(Interest interest);

    /** What the other side is to know of an interest. */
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
            InterestOrder.drain(changed, this::isTold, this::tell);
        }
        flush();
    }

    private boolean isTold(Interest interest) {
        return tells(interest) && told.containsKey(interest);
    }

    /** Compares a slice of the interest with what the other side knows. Tells and returns the changes that were missed. On the loop. */
    public final List<Interest> check() {
        if (check == null) {
            check = new InterestCheck(this::allInterest, this::differs);
        }
        drain();
        List<Interest> missed = check.next();
        changed.addAll(missed);
        drain();
        return missed;
    }

    private Iterator<Set<Interest>> allInterest() {
        Iterator<LocalAccount> accounts = registry.locals().iterator();
        return new Iterator<>() {
            private boolean gaveTold;

            @Override
            public boolean hasNext() {
                return !gaveTold;
            }

            @Override
            public Set<Interest> next() {
                if (!accounts.hasNext()) {
                    gaveTold = true;
                    return told.keySet();
                }
                LocalAccount account = accounts.next();
                return carries(account.name()) ? account.graph().interest().all() : Set.of();
            }
        };
    }

    private boolean differs(Interest interest) {
        return tells(interest) && presentWeight(interest) != told.getOrDefault(interest, 0);
    }

    private int presentWeight(Interest interest) {
        LocalAccount account = registry.find(interest.account());
        return account == null ? 0 : weight(account, interest);
    }

    /** Returns false if the other side already knows the present weight. */
    private boolean tell(Interest interest) {
        if (!tells(interest)) {
            return true;
        }
        int weight = presentWeight(interest);
        if (check != null) {
            check.told(interest);
        }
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
