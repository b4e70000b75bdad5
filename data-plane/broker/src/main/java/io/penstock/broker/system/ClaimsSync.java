package io.penstock.broker.system;

import io.penstock.broker.Account;
import io.penstock.broker.Broker;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.region.GatewaySnapshot;
import io.penstock.broker.resolver.AccountDirectory;
import io.penstock.broker.resolver.AccountResolver;
import io.penstock.broker.resolver.ClaimsException;
import io.penstock.broker.route.ClusterView;
import io.penstock.broker.route.NodeDescription;
import io.penstock.claims.ClaimsDigest;
import io.penstock.claims.DeviceRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes nodes hold the same account JWTs again after one was away: each asks each node that comes for what it has, and
 * takes what is newer. Only the JWTs of buckets whose digests differ are sent. On the directory's thread.
 */
final class ClaimsSync implements ClusterView.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(ClaimsSync.class);
    private static final byte[] EMPTY = {};
    /** JWTs that are read in one task, so that logins and pushes do not wait for all of them. */
    private static final int ACCOUNTS_PER_TASK = 128;

    private static final int ATTEMPTS = 50;
    private static final long ATTEMPT_MILLIS = 200;
    private static final long REPEAT_SECONDS = 120;

    private final Broker broker;
    private final AccountDirectory directory;
    private final AccountResolver resolver;
    private final Account system;
    private final ReplySender replies;
    private final SystemServices services;
    private final ScheduledExecutorService executor;
    private final InternalClient client;

    ClaimsSync(
            Broker broker,
            AccountDirectory directory,
            Account system,
            ReplySender replies,
            SystemServices services,
            ScheduledExecutorService executor) {
        this.broker = broker;
        this.directory = directory;
        this.resolver = directory.resolver();
        this.system = system;
        this.replies = replies;
        this.services = services;
        this.executor = executor;
        this.client = system.internalClient(ConnectionKind.SYSTEM);
    }

    void start() {
        if (broker.options().cluster() == null && broker.regions().own() == null) {
            return;
        }
        String self = broker.identity().id();
        var _ = system.subscribe(packSubject(self), null, services.target(question -> pack(question, true), executor));
        var _ = system.subscribe(answersSubject(self), null, services.target(this::receive, executor));
        broker.cluster().addListener(this);
        broker.regions().addListener(() -> regionNodes().forEach(this::askSoon));
        var _ = executor.scheduleAtFixedRate(this::askAll, REPEAT_SECONDS, REPEAT_SECONDS, TimeUnit.SECONDS);
    }

    private static String packSubject(String server) {
        return "$SYS.REQ.SERVER." + server + ".CLAIMS.PACK";
    }

    private static String answersSubject(String server) {
        return "$SYS.SERVER." + server + ".CLAIMS.ANSWER";
    }

    @Override
    public void nodeUp(NodeDescription node) {
        askSoon(node.serverId());
    }

    private void askSoon(String server) {
        try {
            executor.execute(() -> withDigest((_, own) -> ask(server, own, ATTEMPTS)));
        } catch (RejectedExecutionException _) {
            // The server stops.
            return;
        }
    }

    @Override
    public void nodeDown(String name, boolean refused) {
        // What it had is asked for when it comes again.
    }

    private void askAll() {
        withDigest((_, own) -> {
            broker.cluster().nodes().values().forEach(node -> ask(node.serverId(), own, 1));
            regionNodes().forEach(server -> ask(server, own, 1));
        });
    }

    /** The server ids of the nodes that this one has dialled in other regions. */
    private List<String> regionNodes() {
        return broker.regions().connections(false).stream()
                .filter(GatewaySnapshot::outbound)
                .map(GatewaySnapshot::remoteId)
                .toList();
    }

    private void ask(String server, ClaimsDigest own, int attempts) {
        try {
            String answers = answersSubject(broker.identity().id());
            boolean asked = client.publish(Authority.COMMAND, packSubject(server), answers, EMPTY, own.encode());
            client.flush();
            // Its interest in the question may still be on its way.
            if (!asked && attempts > 1) {
                var _ = executor.schedule(() -> ask(server, own, attempts - 1), ATTEMPT_MILLIS, TimeUnit.MILLISECONDS);
            }
        } catch (RuntimeException e) {
            LOG.error("asking another node for account JWTs failed", e);
        }
    }

    /** Reads the stored JWTs, and gives their accounts and digest to {@code then}. */
    void withDigest(BiConsumer<List<String>, ClaimsDigest> then) {
        try {
            List<String> accounts = resolver.accounts();
            ClaimsDigest digest = new ClaimsDigest();
            List<String> unread = new ArrayList<>();
            for (String account : accounts) {
                if (!directory.devices().addTo(digest, account)) {
                    unread.add(account);
                }
            }
            read(unread.iterator(), digest::add, () -> then.accept(accounts, digest));
        } catch (IOException e) {
            LOG.error("listing account JWTs failed", e);
        }
    }

    private void read(Iterator<String> accounts, BiConsumer<String, String> each, Runnable done) {
        try {
            for (int i = 0; i < ACCOUNTS_PER_TASK && accounts.hasNext(); i++) {
                String account = accounts.next();
                resolver.fetch(account).ifPresent(jwt -> each.accept(account, jwt));
            }
        } catch (IOException e) {
            LOG.error("reading account JWTs failed", e);
            return;
        }
        if (accounts.hasNext()) {
            executor.execute(() -> read(accounts, each, done));
        } else {
            done.run();
        }
    }

    /**
     * Sends the JWTs that the asker may lack, one a message, then an empty message. The question holds the asker's digest, or only
     * the total of it.
     *
     * @param withDeletions whether the asker understands deletions
     */
    void pack(Question question, boolean withDeletions) {
        Optional<ClaimsDigest> theirs = ClaimsDigest.decode(question.body());
        withDigest((accounts, own) -> {
            boolean sameTotal = Arrays.equals(own.total(), question.body());
            Predicate<String> differs = account ->
                    !theirs.map(digest -> digest.agreesOn(account, own)).orElse(sameTotal);
            // Accounts go first, so that their revocations do not wait for device records.
            read(
                    accounts.stream()
                            .filter(differs)
                            .sorted(Comparator.comparing(DeviceRecord::isKey))
                            .iterator(),
                    (account, jwt) -> send(question, account + "|" + jwt),
                    () -> {
                        if (withDeletions) {
                            sendDeletions(question, differs);
                        }
                        replies.raw(question, EMPTY);
                    });
        });
    }

    private void sendDeletions(Question question, Predicate<String> wanted) {
        try {
            resolver.deletions().forEach((account, issuedAt) -> {
                if (wanted.test(account)) {
                    send(question, "-" + account + "|" + issuedAt);
                }
            });
        } catch (IOException e) {
            LOG.error("listing deleted accounts failed", e);
        }
    }

    private void send(Question question, String line) {
        replies.raw(question, line.getBytes(StandardCharsets.US_ASCII));
    }

    private void receive(Question question) {
        String line = new String(question.body(), StandardCharsets.US_ASCII);
        int bar = line.indexOf('|');
        if (question.connection() != null || bar < 0) {
            return;
        }
        String account = line.substring(0, bar);
        String jwt = line.substring(bar + 1);
        try {
            if (account.startsWith("-")) {
                String gone = account.substring(1);
                if (directory.mergeDeletion(gone, Long.parseLong(line.substring(bar + 1)))) {
                    LOG.info("Account {} was deleted on another node", gone);
                }
            } else if (!resolver.fetch(account).equals(Optional.of(jwt)) && directory.merge(jwt)) {
                LOG.info("JWT of account {} taken from another node", account);
            }
        } catch (ClaimsException | IOException | NumberFormatException e) {
            LOG.warn("another node's copy of account {} is unusable: {}", account, e.getMessage());
        }
    }
}
