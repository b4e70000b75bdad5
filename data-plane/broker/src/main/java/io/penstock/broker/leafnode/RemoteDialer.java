package io.penstock.broker.leafnode;

import io.netty.channel.Channel;
import io.penstock.broker.Account;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectionType;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.leaf.LeafRemote;
import io.penstock.broker.leaf.LeafUrl;
import io.penstock.broker.transport.ChannelSettings;
import io.penstock.broker.transport.Connector;
import io.penstock.broker.transport.LoopLane;
import io.penstock.claims.InvalidTokenException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps one remote connected: one attempt or link at a time, through its URLs in turn. */
final class RemoteDialer {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteDialer.class);

    /** Failures between two lines in the log. */
    private static final int REPORT_EVERY = 60;

    private static final int MAX_DISCOVERED = 64;
    private static final int JITTER_MILLIS = 100;
    private static final long ACCOUNT_SECONDS = 10;

    /** A link that lasted this long is dialled again at once. */
    private static final Duration STEADY = Duration.ofSeconds(5);

    private final LeafContext context;
    private final LeafRemote remote;
    private final LoopLane lane;
    private final WebSocketUpgrader upgrader;
    private final Function<String, CompletionStage<Account>> accounts;

    // The rest belongs to the lane's loop.
    private final List<LeafUrl> configured;
    private List<LeafUrl> discovered = List.of();
    private int next;
    private int failures;
    private boolean stopped;

    /** Both are null between attempts. */
    private Channel channel;

    private LeafConnection link;

    RemoteDialer(
            LeafContext context,
            LeafRemote remote,
            LoopLane lane,
            WebSocketUpgrader upgrader,
            Function<String, CompletionStage<Account>> accounts) {
        this.context = context;
        this.remote = remote;
        this.lane = lane;
        this.upgrader = upgrader;
        this.accounts = accounts;
        this.configured = new ArrayList<>(remote.urls());
        if (!remote.has(LeafRemote.Flag.NO_RANDOMIZE)) {
            Collections.shuffle(configured);
        }
    }

    void start() {
        lane.loop.execute(this::dial);
    }

    void stop(ClosedReason reason) {
        lane.loop.execute(() -> {
            stopped = true;
            if (link != null) {
                link.close(reason);
            } else if (channel != null) {
                var _ = channel.close();
            }
        });
    }

    private void dial() {
        assert lane.checkCurrent();
        if (!stopped) {
            int index = Math.floorMod(next++, configured.size() + discovered.size());
            LeafUrl url = index < configured.size() ? configured.get(index) : discovered.get(index - configured.size());
            // Finding the account, reading files and looking a name up may all block.
            Thread.startVirtualThread(() -> connect(url));
        }
    }

    private void connect(LeafUrl url) {
        DialAttempt attempt;
        try {
            Account account =
                    accounts.apply(remote.account()).toCompletableFuture().get(ACCOUNT_SECONDS, TimeUnit.SECONDS);
            attempt = new DialAttempt(remote, url, (LocalAccount) account);
        } catch (IOException
                | InvalidTokenException
                | ExecutionException
                | TimeoutException
                | InterruptedException
                | IllegalArgumentException e) {
            failedEarly(url, e.toString());
            return;
        }
        Connector.connect(
                context.vertx(),
                lane,
                InetSocketAddress.createUnresolved(
                        url.address().host(), url.address().port()),
                remote.dialTimeout(),
                opened -> connected(attempt, opened),
                cause -> failedEarly(url, cause.getMessage()));
    }

    private void failedEarly(LeafUrl url, String detail) {
        if (!lane.loop.isShuttingDown()) {
            lane.loop.execute(() -> {
                report(url, detail);
                again(context.leaves().reconnect());
            });
        }
    }

    private void connected(DialAttempt attempt, Channel opened) {
        channel = opened;
        opened.closeFuture().addListener(_ -> ended(attempt));
        if (stopped) {
            var _ = opened.close();
            return;
        }
        ChannelSettings.apply(opened, lane);
        Runnable proceed = () -> {
            if (attempt.url.webSocket()) {
                upgrader.upgrade(
                        opened, attempt.url, remote, () -> begin(attempt, opened), why -> attempt.failure = why);
            } else {
                begin(attempt, opened);
            }
        };
        if (attempt.isTlsFirst()) {
            attempt.encrypt(opened, proceed);
        } else {
            proceed.run();
        }
    }

    private LeafConnection begin(DialAttempt attempt, Channel opened) {
        ConnectionType type = attempt.url.webSocket() ? ConnectionType.LEAFNODE_WS : ConnectionType.LEAFNODE;
        InetSocketAddress hub = (InetSocketAddress) opened.remoteAddress();
        link = LeafConnection.attach(context, lane, opened, type, hub, new DialHandshake(context, attempt));
        link.session.start();
        return link;
    }

    private void ended(DialAttempt attempt) {
        channel = null;
        link = null;
        if (attempt.discovered != null) {
            Set<String> known = configured.stream().map(LeafUrl::toString).collect(Collectors.toSet());
            discovered = attempt.discovered.stream()
                    .limit(MAX_DISCOVERED)
                    .map(attempt.url::discovered)
                    .filter(url -> url != null && known.add(url.toString()))
                    .toList();
        }
        Duration pause = context.leaves().reconnect();
        if (attempt.opened == null) {
            report(attempt.url, Objects.requireNonNullElse(attempt.failure, "the connection ended in the handshake"));
        } else {
            failures = 0;
            // The address that worked is the likeliest to work again.
            next--;
            if (attempt.failure == null && attempt.opened.plus(STEADY).isBefore(Instant.now())) {
                pause = Duration.ZERO;
            }
        }
        again(pause.compareTo(attempt.delay) < 0 ? attempt.delay : pause);
    }

    private void report(LeafUrl url, String detail) {
        if (!stopped && failures++ % REPORT_EVERY == 0) {
            LOG.error(
                    "Error trying to connect as leafnode to remote server \"{}\" (attempt {}): {}",
                    url,
                    failures,
                    detail);
        }
    }

    private void again(Duration pause) {
        if (!stopped) {
            var _ = lane.loop.schedule(
                    this::dial, pause.toMillis() + lane.random(JITTER_MILLIS), TimeUnit.MILLISECONDS);
        }
    }
}
