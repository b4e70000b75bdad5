package io.penstock.broker.resolver;

import io.penstock.broker.Account;
import io.penstock.broker.Broker;
import io.penstock.broker.route.NodeDescription;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Delays the logins of an account that was just loaded until every JetStream node of the cluster has subscribed to its API.
 * An earlier request could miss the one node that must answer it. Safe from any thread.
 */
public final class NewAccounts {
    /** The last of the API's subjects to which a node subscribes. */
    private static final String API_SUBJECT = "$JS.API.INFO";
    /** A node that hangs must not keep clients out, and they give up after 2 s by default. */
    private static final long MAX_WAIT_MILLIS = 1500;

    private static final long POLL_MILLIS = 10;

    private final Broker broker;
    private final ScheduledExecutorService timer;
    private final Map<String, Wait> waits = new ConcurrentHashMap<>();

    /** @param polling whether a login waits; accounts that are loaded without one are not polled */
    private record Wait(CompletableFuture<Void> over, AtomicBoolean polling) {}

    public NewAccounts(Broker broker, ScheduledExecutorService timer) {
        this.broker = broker;
        this.timer = timer;
    }

    /** JetStream is about to be enabled for the account on this node. */
    void add(String account) {
        if (broker.options().cluster() == null) {
            return;
        }
        long millis = Math.min(MAX_WAIT_MILLIS, broker.options().authTimeout().toMillis() * 3 / 4);
        Wait wait = new Wait(new CompletableFuture<>(), new AtomicBoolean());
        waits.put(account, wait);
        var _ = wait.over()
                .completeOnTimeout(null, millis, TimeUnit.MILLISECONDS)
                .thenRun(() -> waits.remove(account, wait));
    }

    /** Completes when the account's clients may log in. */
    CompletableFuture<Void> ready(Account account) {
        Wait wait = waits.get(account.name());
        if (wait == null) {
            return CompletableFuture.completedFuture(null);
        }
        if (wait.polling().compareAndSet(false, true)) {
            poll(account, wait.over());
        }
        return wait.over();
    }

    private void poll(Account account, CompletableFuture<Void> over) {
        long others = broker.cluster().nodes().values().stream()
                .filter(NodeDescription::jetStream)
                .count();
        // A node without JetStream has no way to make the others load an account.
        if (!broker.options().jetStream() || others == 0 || account.subscribedNodes(API_SUBJECT) > others) {
            over.complete(null);
        } else if (!over.isDone()) {
            var _ = timer.schedule(() -> poll(account, over), POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
