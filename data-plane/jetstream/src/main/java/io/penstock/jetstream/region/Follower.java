package io.penstock.jetstream.region;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.Standing;
import io.penstock.jetstream.loop.Slices;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads another region's {@link ChangeLog}, and knows whether that region answers. Owned by the control loop. */
final class Follower {
    private static final Logger LOG = LoggerFactory.getLogger(Follower.class);

    /** So long a request waits for another region's latest changes. */
    static final long SYNC_NANOS = 1_000_000_000L;

    private static final long READ_NANOS = 2_000_000_000L;

    /** Silence is counted in ticks, so that a pause of this process does not count. */
    private static final int MAX_SILENT_TICKS = 16;
    /** A silence can begin a second before the region stops, because it broadcasts once a second. */
    private static final int LONG_SILENT_TICKS = MAX_SILENT_TICKS + 6;

    /** A region that is running is heard within 1.5 s. */
    private static final int USUAL_SILENT_TICKS = 6;

    /** Origins wait at most 15 s for a region that is heard but cannot be read. */
    private static final int MAX_AWAITED_TICKS = 60;

    /** Hears when origins must begin to wait for the region's log, and when they may stop. */
    interface Listener {
        void awaited(Standing.Doubt why);

        void noLongerAwaited();
    }

    private final String region;
    private final RegionCopy copy;
    private final RegionRpc rpc;
    private final GroupLoop loop;
    private final Listener listener;
    private ChangeLog.Position read = ChangeLog.Position.NONE;
    private ChangeLog.Position head = ChangeLog.Position.NONE;

    /** While the log is read from its start: the entries that it has not shown yet. */
    private Set<Change.Key> unseen = new HashSet<>();

    /** Those who wait for a read that begins after they asked, and those whose read is under way. */
    private final List<Runnable> waiting = new ArrayList<>();

    private final List<Runnable> served = new ArrayList<>();
    private boolean reading;
    private boolean connected;

    /** How much longer origins wait for the region's log; 0 while they do not wait. */
    private int awaitedTicks;

    /** Whether the last page was asked for after the region last became reachable. */
    private boolean askedSinceReturn;

    private int silentTicks;
    private boolean inSync;
    private boolean readSinceStart;
    private volatile boolean reachable;

    Follower(String region, RegionCopy copy, RegionRpc rpc, GroupLoop loop, Listener listener) {
        this.listener = listener;
        this.region = region;
        this.copy = copy;
        this.rpc = rpc;
        this.loop = loop;
    }

    String region() {
        return region;
    }

    RegionCopy copy() {
        return copy;
    }

    /** Any thread. */
    boolean reachable() {
        return reachable;
    }

    /** Whether the region has answered every read since this node last had all of its log. */
    boolean inSync() {
        return inSync;
    }

    /** Whether the region has been silent for 4 s. A gateway that has just closed, or not opened yet, is not enough. */
    boolean isSilent() {
        return silentTicks >= MAX_SILENT_TICKS;
    }

    /** Whether the region has stopped answering so recently that its origins would go on without checking for a promotion. */
    boolean mayResumeUnchecked() {
        return connected && silentTicks < LONG_SILENT_TICKS && (!inSync || silentTicks > USUAL_SILENT_TICKS);
    }

    /** Whether this process has read the whole log. Until then the copy comes from a file of any age. */
    boolean readSinceStart() {
        return readSinceStart;
    }

    boolean isAwaited() {
        return awaitedTicks > 0;
    }

    /** Whether the copy shows which of the region's standbys have been promoted. */
    boolean isCurrent() {
        return inSync && !isAwaited();
    }

    /** Makes origins wait until the region's log is read, or the region turns out to be silent. */
    void await(Standing.Doubt why) {
        askedSinceReturn = false;
        if (awaitedTicks == 0) {
            awaitedTicks = MAX_AWAITED_TICKS;
            listener.awaited(why);
        }
    }

    private void stopAwaiting() {
        if (awaitedTicks > 0) {
            awaitedTicks = 0;
            listener.noLongerAwaited();
        }
    }

    void connected(boolean now) {
        silentTicks = now && !connected ? 0 : silentTicks;
        connected = now;
        review();
    }

    /** This process was paused, and the region may have promoted its standbys meanwhile. */
    void paused() {
        if (reachable) {
            silentTicks = 0;
            await(Standing.Doubt.RECONNECTED);
        }
    }

    /** @param hasConnection whether a gateway connection of the region is open; it matters only while origins wait */
    void tick(boolean hasConnection) {
        silentTicks = Math.min(LONG_SILENT_TICKS, silentTicks + 1);
        // A busy or starting node can take longer than a silence to set up its gateways, although the region is
        // running.
        boolean settingUp = hasConnection && !(connected && readSinceStart);
        if (awaitedTicks == 1 || (isSilent() && !settingUp)) {
            stopAwaiting();
        } else if (awaitedTicks > 0) {
            awaitedTicks--;
        }
        review();
    }

    void heard(Announcer.Head news) {
        head = news.end();
        silentTicks = 0;
        review();
    }

    private void review() {
        boolean was = reachable;
        reachable = connected && silentTicks < MAX_SILENT_TICKS;
        if (was && !reachable) {
            LOG.warn("JetStream of region {} is unreachable", region);
            inSync = false;
            // A promotion that was cut short must not keep its origin from taking publishes.
            read = copy.dropClaims() ? ChangeLog.Position.NONE : read;
        } else if (reachable && !was) {
            await(Standing.Doubt.RECONNECTED);
        }
        readOn();
    }

    /** Runs {@code done} once the copy has what the region had at this call, or that region has failed to answer. */
    void sync(Runnable done) {
        if (!reachable) {
            done.run();
            return;
        }
        boolean[] ended = {false};
        Runnable once = () -> {
            if (!ended[0]) {
                ended[0] = true;
                done.run();
            }
        };
        GroupLoop.Timer timeout = loop.schedule(SYNC_NANOS, () -> {
            inSync = false;
            once.run();
        });
        waiting.add(() -> {
            timeout.cancel();
            once.run();
        });
        readOn();
    }

    private void readOn() {
        boolean behind = head.epoch() != read.epoch() || head.sequence() > read.sequence();
        if (!reading && (!waiting.isEmpty() || (reachable && (behind || !inSync || !askedSinceReturn)))) {
            served.addAll(waiting);
            waiting.clear();
            readPage();
        }
    }

    private void readPage() {
        reading = true;
        askedSinceReturn = true;
        rpc.ask(region, Announcer.READ, read, ChangeLog.Page.class, READ_NANOS, page -> {
            if (page == null) {
                inSync = false;
                // Unless somebody waits, the next tick tries again.
                finish(false);
            } else {
                take(page);
            }
        });
    }

    private void take(ChangeLog.Page page) {
        silentTicks = 0;
        if (page.end().epoch() != read.epoch()) {
            unseen = copy.keys();
        }
        for (Change change : page.changes()) {
            unseen.remove(change.key());
            copy.apply(change);
        }
        copy.flush();
        read = page.end();
        if (page.more()) {
            readPage();
            return;
        }
        Iterator<Change.Key> gone = unseen.iterator();
        unseen = new HashSet<>();
        Slices.forEach(loop, gone, key -> copy.apply(key.removed()), () -> {
            copy.flush();
            if (!inSync && reachable) {
                LOG.info("JetStream received the stream list of region {}", region);
            }
            inSync = reachable;
            readSinceStart = true;
            if (askedSinceReturn) {
                stopAwaiting();
            }
            head = head.epoch() == read.epoch() ? head : read;
            finish(true);
        });
    }

    private void finish(boolean goOn) {
        reading = false;
        List<Runnable> done = List.copyOf(served);
        served.clear();
        done.forEach(Runnable::run);
        if (goOn || !waiting.isEmpty()) {
            readOn();
        }
    }

    /** Drops all that is known of the region. If it returns, it is read again. */
    void forget() {
        read = ChangeLog.Position.NONE;
        copy.clear();
        stopAwaiting();
    }
}
