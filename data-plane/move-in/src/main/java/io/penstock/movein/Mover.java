package io.penstock.movein;

import io.penstock.movein.link.Link;
import io.penstock.movein.link.LinkSetup;
import io.penstock.movein.move.CutOver;
import io.penstock.movein.move.Mirror;
import io.penstock.movein.plan.Amounts;
import io.penstock.movein.plan.Marks;
import io.penstock.movein.plan.Republishes;
import io.penstock.movein.plan.Side;
import io.penstock.movein.plan.StreamMove;
import io.penstock.movein.server.Endpoint;
import io.penstock.movein.server.MoveException;
import io.penstock.movein.server.Server;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/** Carries a plan out: links the servers, mirrors all streams, then cuts them over one by one. */
final class Mover {
    private final CutOver.Setting setting;
    private final Report report;
    private final Map<String, Optional<Duration>> pauses = new LinkedHashMap<>();
    private final Map<String, Mirror> mirrors = new HashMap<>();

    /** Held during a cut-over. Ctrl-C waits for it, so that no stream is left without writes. */
    private final ReentrantLock cutting = new ReentrantLock(true);

    Mover(CutOver.Setting setting, Report report) {
        this.setting = setting;
        this.report = report;
    }

    void link(LinkSetup setup, Duration limit) {
        setup.apply();
        report.say("\nWaiting for the link ...");
        if (!setting.link().await(limit)) {
            throw new MoveException("the origin has not linked to the target. Its log says why; look for \"leafnode\"");
        }
        report.say("The origin is linked to the target.");
    }

    /** A server of the origin's cluster without a link of its own would leave its publishers without their streams. */
    void awaitMembers(Endpoint origin, Duration limit) {
        for (String address : setting.origin().nats().getServerInfo().getConnectURLs()) {
            boolean linked = true;
            try (Server member = Server.connect(
                    "origin", origin.at(address), setting.origin().timeout())) {
                if (!setting.link().awaitAt(member, Duration.ZERO)) {
                    report.say("Waiting for the link of the server at " + address + " ...");
                    linked = setting.link().awaitAt(member, limit);
                }
            } catch (MoveException e) {
                report.say("The link of one server is not checked: " + e.getMessage());
            }
            if (!linked) {
                throw new MoveException("the origin's server at " + address + " has not linked to the target");
            }
        }
    }

    void move(List<StreamMove> moves, Side origin, Side target, boolean mirrorOnly) {
        if (moves.stream().anyMatch(move -> move.isQueue() && move.awaitsCutOver())
                && setting.link().carriesAcks()) {
            throw new MoveException("the link carries acknowledgements to the origin, where they would remove messages"
                    + " of moved queues. Add deny_imports: [\"$JS.ACK.>\"] to its remote and restart the origin");
        }
        // Streams that an earlier run left half-way are finished first, whatever this run is to do.
        List<List<StreamMove>> groups = Republishes.groups(moves);
        List<List<StreamMove>> begun = groups.stream().filter(Mover::isBegun).toList();
        List<List<StreamMove>> later =
                groups.stream().filter(group -> !isBegun(group)).toList();
        List<StreamMove> rest = later.stream().flatMap(List::stream).toList();
        Thread hook = new Thread(this::awaitCutOver);
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            for (List<StreamMove> group : begun) {
                group.forEach(move -> startMirror(move, origin, target));
                cutOver(group);
            }
            rest.forEach(move -> startMirror(move, origin, target));
            for (StreamMove move : rest) {
                if (isMirrored(move)) {
                    mirrors.get(move.name()).catchUp();
                    report.say(move.name() + ": the mirror is current");
                }
            }
            if (!mirrorOnly) {
                later.forEach(this::cutOver);
            }
        } finally {
            report.pauses(pauses);
            removeHook(hook);
        }
        report.say(
                mirrorOnly
                        ? "\nRun the command without --mirror-only to cut over."
                        : "\n" + Amounts.count(moves.size(), "stream")
                                + " moved. Connect consumers and the clients of buckets to the target now. Publishers"
                                + " reach it over the link until you move them.");
    }

    private static boolean isMirrored(StreamMove move) {
        return move.method() == StreamMove.Method.MIRROR && move.awaitsCutOver();
    }

    private static boolean isBegun(List<StreamMove> group) {
        return group.stream().anyMatch(move -> Marks.isStopped(move.origin()));
    }

    private void startMirror(StreamMove move, Side origin, Side target) {
        if (isMirrored(move)) {
            String api = Link.apiFor(move, origin, target);
            setting.link().relay(api, move.origin());
            Mirror mirror = new Mirror(setting.origin(), setting.target(), move, api, report::say);
            mirrors.put(move.name(), mirror);
            mirror.start();
        }
    }

    private void cutOver(List<StreamMove> group) {
        CutOver cutOver = new CutOver(setting, group, mirrors);
        cutOver.prepare();
        cutting.lock();
        try {
            cutOver.run(pauses);
        } finally {
            cutting.unlock();
        }
    }

    /** Keeps the lock, so that no further cut-over begins before the process ends. */
    @SuppressWarnings("LockNotBeforeTry")
    private void awaitCutOver() {
        if (cutting.isLocked()) {
            report.say("Finishing this stream first ...");
        }
        cutting.lock();
    }

    private static void removeHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The process is ending.
        }
    }
}
