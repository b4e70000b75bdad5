package io.penstock.broker.cluster;

import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.route.WireName;
import io.penstock.broker.routing.Interest;
import io.penstock.broker.routing.LocalInterest;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tells one route what this node wants. Changes are only marked; what is told is the state at the moment of telling, so
 * that neither the order of changes nor their number matters. What a client subscribed to before it published is told
 * before its message leaves, since the marks of a lane are read before its bytes are taken.
 */
final class InterestFeed {

    private final RouteConnection route;
    private final Queue<Interest> changed = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** What the other side knows; the loop's thread. */
    private final Map<Interest, Integer> told = new HashMap<>();

    private boolean open;

    /** Whether what comes is news. */
    private boolean begun;

    InterestFeed(RouteConnection route) {
        this.route = route;
    }

    /** Marks a change; from any thread. */
    void mark(Interest interest) {
        changed.add(interest);
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            route.lane.loop.execute(this::drain);
        }
    }

    /** Tells all there is; on the loop, when the route has opened and is marked for changes. */
    void begin() {
        open = true;
        tellAll();
        begun = true;
    }

    /** Tells all that the other side does not know, as after a change of the permissions; on the loop. */
    void tellAll() {
        StringBuilder out = null;
        for (LocalAccount account : route.context.registry().locals()) {
            if (route.carries(account.name())) {
                for (Interest interest : account.graph().interest().all()) {
                    out = tell(interest, out);
                }
            }
        }
        pass(out);
        drain();
    }

    /** On the loop. */
    void drain() {
        scheduled.set(false);
        if (!open || route.isClosing()) {
            return;
        }
        StringBuilder out = null;
        Interest interest;
        while ((interest = changed.poll()) != null) {
            out = tell(interest, out);
        }
        pass(out);
    }

    private StringBuilder tell(Interest marked, StringBuilder before) {
        boolean tags = route.knowsLeaves();
        Interest interest = tags ? marked : marked.untagged();
        LocalAccount account = route.context.registry().find(interest.account());
        boolean wanted = account != null && route.options().permissions().isImported(interest.pattern());
        int weight = 0;
        if (wanted) {
            LocalInterest local = account.graph().interest();
            weight = tags ? local.weight(interest) : local.totalWeight(interest);
        }
        Integer known = weight == 0 ? told.remove(interest) : told.put(interest, weight);
        if (weight == (known == null ? 0 : known)) {
            return before;
        }
        StringBuilder out = before == null ? new StringBuilder() : before;
        StringBuilder line =
                new StringBuilder(interest.leafCluster() == null ? "RS" : "LS").append(weight == 0 ? "- " : "+ ");
        if (interest.leafCluster() != null) {
            line.append(interest.leafCluster()).append(' ');
        }
        if (!route.isDedicated()) {
            line.append(WireName.encode(interest.account())).append(' ');
        }
        line.append(interest.pattern());
        if (interest.queue() != null) {
            line.append(' ').append(interest.queue());
            if (weight > 0) {
                line.append(' ').append(weight);
            }
        }
        if (begun && route.trace != null) {
            route.trace.told(line.toString());
        }
        return out.append(line).append("\r\n");
    }

    private void pass(StringBuilder lines) {
        if (lines != null) {
            route.outbound.add(lines.toString().getBytes(StandardCharsets.ISO_8859_1));
        }
    }
}
