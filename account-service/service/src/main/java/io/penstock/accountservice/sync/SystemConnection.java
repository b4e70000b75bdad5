package io.penstock.accountservice.sync;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nats.client.Connection;
import io.nats.client.ConnectionListener;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.penstock.accountservice.config.ServiceConfig;
import io.penstock.accountservice.operator.SystemUser;
import io.penstock.claims.ClaimsDigest;
import io.penstock.support.nats.NodeConnections;
import io.penstock.support.nats.NodeStores;
import io.penstock.support.nats.QuietErrors;
import io.penstock.support.tls.OutgoingTls;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.jboss.logging.Logger;

/** The connection to the system account in one region: claims go out on it, connection events come in. */
public final class SystemConnection implements NodeClaims {
    private static final Logger LOG = Logger.getLogger(SystemConnection.class);
    private static final Duration PING_LIMIT = Duration.ofSeconds(2);
    /** After an answer, how long another node may take to answer a ping. */
    private static final Duration PING_QUIET = Duration.ofMillis(300);

    private static final String AUDIT_EVENTS = "$SYS.ACCOUNT.*.JS.AUDIT";
    private static final int IDS_A_MESSAGE = 500;

    /** @param alone whether this is the only region */
    record Target(String region, List<String> urls, boolean alone) {}

    private final Target target;
    private final SystemUser user;
    private final ServiceConfig config;
    private final OutgoingTls tls;
    private final NodeReplies replies;
    /** The body of a question that only this region's nodes answer. */
    private final byte[] ownNodes;

    private volatile Connection connection;
    private volatile Dispatcher events;
    private volatile Set<String> nodes = Set.of();
    private final CountDownLatch closed = new CountDownLatch(1);

    SystemConnection(Target target, SystemUser user, ServiceConfig config, ObjectMapper json, OutgoingTls tls) {
        this.tls = tls;
        this.target = target;
        this.user = user;
        this.config = config;
        this.replies = new NodeReplies(json);
        this.ownNodes = target.alone() ? new byte[0] : NodeReplies.clusterFilter(json, target.region());
    }

    void start(Runnable onConnected, Consumer<Message> onEvent) {
        Thread.ofPlatform().daemon().name("system-connection").start(() -> keepConnected(onConnected, onEvent));
    }

    private void keepConnected(Runnable onConnected, Consumer<Message> onEvent) {
        boolean complained = false;
        while (!stopsWithin(Duration.ZERO)) {
            try {
                if (connection == null || connection.getStatus() == Connection.Status.CLOSED) {
                    connect(onConnected, onEvent);
                    complained = false;
                }
            } catch (IOException | RuntimeException e) {
                if (!complained) {
                    LOG.warnf("no node reachable at %s, retrying: %s", target.urls(), e.getMessage());
                    complained = true;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
            if (stopsWithin(config.broker().reconnectWait())) {
                return;
            }
        }
    }

    private void connect(Runnable onConnected, Consumer<Message> onEvent) throws IOException, InterruptedException {
        Options options = tls.nats(NodeConnections.withQuickPings(Options.builder()), target.urls())
                .connectionName("penstock account-service")
                .authHandler(new SystemLogin(user))
                .maxReconnects(-1)
                .reconnectWait(config.broker().reconnectWait())
                .connectionTimeout(Duration.ofSeconds(5))
                .errorListener(new QuietErrors())
                .connectionListener((source, event) -> {
                    if (event == ConnectionListener.Events.RECONNECTED) {
                        announce(source, onConnected);
                    }
                })
                .build();
        Connection fresh = Nats.connect(options);
        var dispatcher = fresh.createDispatcher(onEvent::accept);
        subscribe(dispatcher, "$SYS.ACCOUNT.*.CONNECT");
        subscribe(dispatcher, "$SYS.ACCOUNT.*.DISCONNECT");
        subscribe(dispatcher, AUDIT_EVENTS);
        events = dispatcher;
        connection = fresh;
        LOG.infof("connected to node %s", fresh.getServerInfo().getServerName());
        String cluster = fresh.getServerInfo().getCluster();
        if (!target.alone() && !target.region().equals(cluster)) {
            LOG.errorf(
                    "region %s is configured with a node of the cluster %s; the names must be equal",
                    target.region(), cluster);
        }
        announce(fresh, onConnected);
    }

    /** With one queue group, one connection of one replica gets each event. */
    private static void subscribe(Dispatcher dispatcher, String subject) {
        dispatcher.subscribe(subject, "account-service");
    }

    private void announce(Connection source, Runnable onConnected) {
        // The nodes known so far may be gone; until the others have answered there is at least this one.
        nodes = Set.of(source.getServerInfo().getServerId());
        Thread.ofVirtual().name("system-connected").start(() -> {
            try {
                refreshNodes();
                onConnected.run();
            } catch (RuntimeException e) {
                LOG.warnf("a task failed after connecting to a node: %s", e.getMessage());
            }
        });
    }

    /** Subscribes again, since a node refuses the subscription until it has the current token of the system account. */
    synchronized void renewAuditSubscription() {
        Dispatcher current = events;
        current.unsubscribe(AUDIT_EVENTS);
        subscribe(current, AUDIT_EVENTS);
    }

    void confirmAuditEvents(String accountPublicKey, Collection<String> ids) {
        String subject = "$SYS.ACCOUNT." + accountPublicKey + ".JS.AUDIT.STORED";
        try {
            for (List<String> some :
                    ids.stream().gather(Gatherers.windowFixed(IDS_A_MESSAGE)).toList()) {
                open().publish(subject, String.join(" ", some).getBytes(StandardCharsets.UTF_8));
            }
        } catch (NoConnectionException | IllegalStateException e) {
            LOG.debugf("audit events are not confirmed to %s, whose nodes repeat them", target.urls());
        }
    }

    /** Asks again which nodes there are. */
    public void refreshNodes() {
        Set<String> found = new HashSet<>();
        Connection open = open();
        found.add(open.getServerInfo().getServerId());
        for (byte[] body :
                gather(open, "$SYS.REQ.SERVER.PING.IDZ", ownNodes, _ -> true, Integer.MAX_VALUE, PING_LIMIT)) {
            String id = replies.nodeId(body);
            if (id != null) {
                found.add(id);
            }
        }
        nodes = Set.copyOf(found);
    }

    /** The figures of the nodes that answer, sorted by name. */
    public List<NodeCapacity> capacities() {
        return gather(open(), "$SYS.REQ.SERVER.PING.STATSZ", ownNodes, _ -> true, Integer.MAX_VALUE, PING_LIMIT)
                .stream()
                .flatMap(body -> replies.capacity(body).stream())
                .sorted(Comparator.comparing(NodeCapacity::name))
                .toList();
    }

    @Override
    public String region() {
        return target.region();
    }

    @Override
    public boolean isConnected() {
        Connection current = connection;
        return current != null && current.getStatus() == Connection.Status.CONNECTED;
    }

    @Override
    public int nodes() {
        return nodes.size();
    }

    @Override
    public Outcome push(String jwt) {
        return change("$SYS.REQ.CLAIMS.UPDATE", jwt);
    }

    @Override
    public Outcome delete(String deletionJwt) {
        return change("$SYS.REQ.CLAIMS.DELETE", deletionJwt);
    }

    /** Sends a request to this region's balancer; empty if no metadata leader answers. */
    Optional<byte[]> askBalancer(String action, String node, Duration limit) {
        byte[] body = JsonNodeFactory.instance
                .objectNode()
                .put("cluster", target.alone() ? "" : target.region())
                .put("node", node)
                .toString()
                .getBytes(StandardCharsets.UTF_8);
        return gather(open(), "$JS.API.META.BALANCER." + action, body, _ -> true, 1, limit).stream()
                .findFirst();
    }

    NodeStores stores() {
        return new NodeStores(open(), target.alone() ? "" : target.region());
    }

    private Outcome change(String subject, String jwt) {
        Set<String> expected = nodes;
        byte[] body = jwt.getBytes(StandardCharsets.US_ASCII);
        Duration limit = config.sync().pushTimeout();
        // A change also reaches other regions through the gateways. Their own connections wait for their answers.
        Predicate<byte[]> own = target.alone() ? _ -> true : reply -> replies.isFromCluster(reply, target.region());
        Outcome outcome =
                replies.outcome(expected, gather(open(), subject, body, own, Math.max(1, expected.size()), limit));
        if (!outcome.complete()) {
            // A node that was silent may have left: the next attempt asks those that are there then.
            refreshNodes();
        }
        return outcome;
    }

    @Override
    public List<String> lookup(String accountPublicKey) {
        String subject = "$SYS.REQ.ACCOUNT." + accountPublicKey + ".CLAIMS.LOOKUP";
        int expected = Math.max(1, nodes.size());
        return gather(
                        open(),
                        subject,
                        ownNodes,
                        _ -> true,
                        expected,
                        config.sync().pushTimeout())
                .stream()
                .map(body -> new String(body, StandardCharsets.US_ASCII))
                .toList();
    }

    /** Each node's digest of its account JWTs; empty unless all answer. */
    Optional<List<ClaimsDigest>> digests() {
        int expected = Math.max(1, nodes.size());
        List<ClaimsDigest> digests =
                gather(
                                open(),
                                "$SYS.REQ.CLAIMS.DIGEST",
                                ownNodes,
                                _ -> true,
                                expected,
                                config.sync().pushTimeout())
                        .stream()
                        .flatMap(body -> ClaimsDigest.decode(body).stream())
                        .toList();
        return digests.size() == expected ? Optional.of(digests) : Optional.empty();
    }

    /**
     * The accounts that had traffic, or gained or lost a connection.
     *
     * @param complete whether every node answered
     */
    public record Activity(Set<String> publicKeys, boolean complete) {}

    public Activity activity(Duration within) {
        ObjectNode question = JsonNodeFactory.instance.objectNode().put("within_ms", within.toMillis());
        if (!target.alone()) {
            question.put("cluster", target.region()).put("exact_match", true);
        }
        int expected = Math.max(1, nodes.size());
        byte[] body = question.toString().getBytes(StandardCharsets.UTF_8);
        try {
            List<JsonNode> lists =
                    gather(open(), "$SYS.REQ.ACCOUNTS.ACTIVE", body, _ -> true, expected, PING_LIMIT).stream()
                            .map(replies::data)
                            .filter(JsonNode::isArray)
                            .toList();
            return new Activity(
                    lists.stream()
                            .flatMap(JsonNode::valueStream)
                            .map(JsonNode::asText)
                            .collect(Collectors.toSet()),
                    lists.size() == expected);
        } catch (NoConnectionException away) {
            return new Activity(Set.of(), false);
        }
    }

    /** All answers to a request, until enough have come or time is up; a ping without a number ends when it is quiet. */
    private static List<byte[]> gather(
            Connection open, String subject, byte[] body, Predicate<byte[]> counts, int expected, Duration limit) {
        List<byte[]> bodies = new ArrayList<>();
        long deadline = System.nanoTime() + limit.toNanos();
        String inbox = open.createInbox();
        Subscription subscription = open.subscribe(inbox);
        try {
            open.publish(subject, inbox, body);
            while (bodies.size() < expected) {
                Duration left = Duration.ofNanos(deadline - System.nanoTime());
                boolean openEnded = expected == Integer.MAX_VALUE && !bodies.isEmpty();
                Duration wait = openEnded && left.compareTo(PING_QUIET) > 0 ? PING_QUIET : left;
                Message message = wait.isPositive() ? subscription.nextMessage(wait) : null;
                boolean nobody = message != null && message.isStatusMessage();
                if (message == null || nobody) {
                    break;
                }
                if (counts.test(message.getData())) {
                    bodies.add(message.getData());
                }
            }
            return bodies;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return bodies;
        } finally {
            if (subscription.isActive()) {
                subscription.unsubscribe();
            }
        }
    }

    private Connection open() {
        Connection current = connection;
        if (current == null || current.getStatus() != Connection.Status.CONNECTED) {
            throw new NoConnectionException();
        }
        return current;
    }

    private boolean stopsWithin(Duration duration) {
        try {
            return closed.await(duration.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    void close() throws InterruptedException {
        closed.countDown();
        Connection current = connection;
        if (current != null) {
            current.close();
        }
    }
}
