package io.penstock.broker.leafnode;

import io.penstock.broker.ClosedReason;
import io.penstock.broker.client.SubscriptionMemory;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.StreamLeaders;
import io.penstock.broker.route.InterestOrder;
import io.penstock.broker.routing.LeaderRouter;
import io.penstock.broker.routing.LeafInterest;
import io.penstock.protocol.time.ClusterTimeouts;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;

/**
 * Tells the other side of a link what the account wants. Changes are only marked, and their state at the moment of telling
 * is sent. A client's subscription is told before its later messages, since marks are read before a lane's bytes are taken.
 */
final class LeafFeed {
    /** Heap bytes of an entry of {@link #told}. */
    private static final int ENTRY_BYTES = 48;

    private static final Pattern WILDCARD = Pattern.compile("(?<![^.])[*>](?![^.])");

    /** How often the interest that is kept for a stream's next leader is checked. */
    private static final long KEPT_CHECK_MILLIS = 100;

    private final LeafConnection link;
    private final SubscriptionMemory memory;
    private final Queue<LeafInterest.Key> changed = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();

    // The rest belongs to the link's loop.

    /** nats-server counts a repeated LS+ as one more subscriber, so nothing is told twice. */
    private final Map<LeafInterest.Key, Integer> told = new HashMap<>();

    /** The interest that stays although nobody subscribes, and since when. */
    private final Map<LeafInterest.Key, Long> kept = new HashMap<>(0);

    private boolean checkScheduled;

    /** Null unless the link is open. */
    private LeafInterest interest;

    LeafFeed(LeafConnection link, SubscriptionMemory memory) {
        this.link = link;
        this.memory = memory;
    }

    /** From any thread. */
    void mark(LeafInterest.Key key) {
        changed.add(key);
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            link.lane.loop.execute(this::drain);
        }
    }

    void begin(LinkTerms terms) {
        if (!link.isClosing()) {
            interest = terms.account().leafInterest();
            pass(new StringBuilder("LS+ ").append(interest.loopSubject()).append("\r\n"));
            tellSome(interest.attach(link));
        }
    }

    private void tellSome(Iterator<LeafInterest.Key> left) {
        if (interest == null) {
            return;
        }
        StringBuilder lines = new StringBuilder();
        long start = System.nanoTime();
        while (left.hasNext()) {
            tell(left.next(), lines);
            if (link.lane.isTurnOver(start)) {
                break;
            }
        }
        pass(lines);
        if (left.hasNext()) {
            link.lane.nextTurn(() -> tellSome(left));
        }
    }

    void drain() {
        if (scheduled.get()) {
            scheduled.set(false);
        }
        if (interest == null || changed.isEmpty()) {
            return;
        }
        StringBuilder lines = new StringBuilder();
        InterestOrder.drain(changed, told::containsKey, key -> tell(key, lines));
        pass(lines);
    }

    /** Returns false if the other side already knows the present weight. */
    private boolean tell(LeafInterest.Key key, StringBuilder lines) {
        int weight = link.terms().rules().announces(key.pattern()) ? interest.weight(key, link) : 0;
        if (weight == 0 && told.containsKey(key) && keepsForNextLeader(key)) {
            return false;
        }
        kept.remove(key);
        Integer known = weight == 0 ? told.remove(key) : told.put(key, weight);
        if (weight == (known == null ? 0 : known)) {
            return false;
        }
        if (weight == 0) {
            memory.release(ENTRY_BYTES);
        } else if (known == null && !memory.tryCharge(ENTRY_BYTES)) {
            // A link that is told only a part would lose messages silently.
            told.remove(key);
            link.lane.loop.execute(() -> link.closeWithReason(ClosedReason.SUBSCRIPTION_MEMORY_EXCEEDED));
            return true;
        }
        lines.append(weight == 0 ? "LS- " : "LS+ ").append(key.pattern());
        if (key.queue() != null) {
            lines.append(' ').append(key.queue());
            if (weight > 0) {
                lines.append(' ').append(weight);
            }
        }
        lines.append("\r\n");
        return true;
    }

    /**
     * Whether the pattern belongs to a stream that may be between two leaders. This node keeps publishes for the next
     * leader, but the other side sends them only while it knows of interest.
     */
    private boolean keepsForNextLeader(LeafInterest.Key key) {
        LeaderRouter.Resender resender =
                link.context.clients().routers().of(link.lane).leaders().resender();
        String pattern = key.pattern();
        if (resender == null
                || link.isSpoke()
                || pattern.startsWith("$JS.")
                || pattern.startsWith(Authority.INBOX_PREFIX)
                || !link.terms().rules().announces(pattern)) {
            return false;
        }
        String subject = WILDCARD.matcher(pattern).replaceAll("_");
        StreamLeaders.Target stream =
                resender.leaders().find(link.terms().account().name(), subject);
        if (stream == null
                || !stream.keepsRequests()
                || stream.leader() == null
                || (key.queue() != null
                        && !key.queue().equals(new String(stream.queue(), StandardCharsets.ISO_8859_1)))) {
            return false;
        }
        if (!checkScheduled) {
            checkScheduled = true;
            var _ = link.lane.loop.schedule(this::checkKept, KEPT_CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
        long now = System.nanoTime();
        return now - kept.computeIfAbsent(key, _ -> now) < ClusterTimeouts.REQUEST_WAIT_NANOS;
    }

    private void checkKept() {
        checkScheduled = false;
        changed.addAll(kept.keySet());
        drain();
    }

    private void pass(StringBuilder lines) {
        if (!lines.isEmpty()) {
            link.outbound.add(lines.toString().getBytes(StandardCharsets.ISO_8859_1));
        }
    }

    void stop() {
        if (interest != null) {
            interest.detach(link);
            interest = null;
        }
    }
}
