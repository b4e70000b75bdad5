package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.accountservice.AccountService.ManagementCredential;
import io.penstock.controlplane.clients.broker.Broker.Node;
import io.penstock.controlplane.clients.region.BrokerAddresses;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.egress.RawHeaders;
import io.penstock.egress.RawHeadersPort;
import io.penstock.support.nats.ClientCrypto;
import io.penstock.support.nats.NodeConnections;
import io.penstock.support.nats.QuietErrors;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.tls.OutgoingTls;
import io.quarkus.scheduler.Scheduled;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;

/**
 * Calls an account over a pooled connection, with a credential of ten minutes that account-service gives for this purpose. A
 * call leaves a node that does not answer a ping: a read while it waits, and any other call before it sends anything. All
 * connections run on virtual threads. Thread-safe.
 */
@ApplicationScoped
public class NatsBroker implements Broker {
    private static final Logger LOG = Logger.getLogger(NatsBroker.class);
    private static final int CREDENTIAL_SECONDS = 600;
    private static final int BUFFER_BYTES = 16 * 1024;
    private static final int TIMER_THREADS = 4;
    private static final Duration CONNECT = Duration.ofSeconds(3);
    private static final Duration ANSWER = Duration.ofSeconds(5);
    private static final Duration REQUEST_EXPIRY = Duration.ofMinutes(1);
    /** A host that vanishes closes no connection; by the client's default it would be missed after six minutes. */
    private static final Duration PING_INTERVAL = Duration.ofSeconds(2);

    private static final int PINGS_UNANSWERED = 3;

    /** How long a read waits for its answer before each ping. */
    private static final Duration READ_PATIENCE = Duration.ofMillis(500);

    /** A node passes an API request to the leader only once. A silent leader has been replaced after this time. */
    private static final Duration RESEND_READ_AFTER = Duration.ofSeconds(2);

    /** How often a read moves to another connection. */
    private static final int MAX_REPEATS = 2;

    private static final Duration FIRST_NODE = Duration.ofMillis(700);
    private static final Duration NEXT_NODE = Duration.ofMillis(100);

    private static final int NOBODY_ATTEMPTS = 10;
    private static final Duration NOBODY_GAP = Duration.ofMillis(200);

    private static final String CONNECTION = "penstock-control-plane";

    /** The broker exempts a management connection of this name from the account's payload limit. */
    private static final String SCHEMAS_CONNECTION = "penstock-schemas";

    private static final Pattern SET_SCHEMAS =
            Pattern.compile("\\$JS\\.(region-[^.]+\\.)?API\\.STREAM\\.SCHEMAS\\.SET\\.[^.]+");

    /** The requests that change nothing, so that they can be repeated while the first may still arrive. */
    private static final Pattern READ = Pattern.compile("\\$JS\\.(region-[^.]+\\.)?API\\.(INFO|STREAM\\.(LIST|NAMES)"
            + "|STREAM\\.(INFO|STATUS|SUBJECTS|SCHEDULES|MSG\\.GET|SCHEMAS\\.GET|CHECK_[A-Z]+)\\..+"
            + "|CONSUMER\\.(INFO|LIST|NAMES|STATUS)\\..+|DIRECT\\.GET\\..+)");

    private final AccountService accountService;
    private final Ids ids;
    private final BrokerAddresses addresses;
    private final OutgoingTls tls;
    private final FirstSync firstSync;

    /**
     * The broker hides requests with a reply subject of this prefix, and their answers, from the tenant's clients. It refuses the
     * prefix from any but a management connection.
     */
    String inboxPrefix = "_INBOX._penstock.";

    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("nats-", 0).factory());
    private final ScheduledExecutorService timers = timers();
    private final ConnectionPool pool;
    private final ObjectMapper json = new ObjectMapper();
    private volatile String version;

    NatsBroker(
            AccountService accountService,
            Ids ids,
            Clock clock,
            BrokerAddresses addresses,
            OutgoingTls tls,
            FirstSync firstSync) {
        this.accountService = accountService;
        this.ids = ids;
        this.addresses = addresses;
        this.tls = tls;
        this.firstSync = firstSync;
        this.pool = new ConnectionPool(
                this::credential,
                firstSync::await,
                (account, credential) -> connect(account, credential, CONNECTION, NatsBroker::withSlowPings),
                threads,
                clock);
    }

    private static ScheduledExecutorService timers() {
        ScheduledThreadPoolExecutor timers = new ScheduledThreadPoolExecutor(
                TIMER_THREADS, Thread.ofVirtual().name("nats-timer-", 0).factory());
        // A cancelled timer would keep its closed connection in memory until it is due.
        timers.setRemoveOnCancelPolicy(true);
        return timers;
    }

    /** Idle connections of the pool ping seldom, because a call finds a silent node by itself. */
    private static Options.Builder withSlowPings(Options.Builder builder) {
        return builder.pingInterval(PING_INTERVAL).maxPingsOut(PINGS_UNANSWERED);
    }

    @Override
    public Reply request(String accountId, String subject, byte[] payload) {
        return request(accountId, subject, Map.of(), payload);
    }

    @Override
    public Reply request(String accountId, String subject, Map<String, String> headers, byte[] payload) {
        Map<String, List<String>> values = new LinkedHashMap<>();
        headers.forEach((name, value) -> values.put(name, List.of(value)));
        Headers sent = new Utf8Headers(values);
        if (SET_SCHEMAS.matcher(subject).matches()
                && !withConnection(accountId, pooled -> fits(pooled, sent, payload))) {
            return sendLargeBundle(accountId, subject, sent, payload);
        }
        for (int attempt = 1; ; attempt++) {
            Optional<Reply> reply = READ.matcher(subject).matches()
                    ? read(accountId, subject, sent, payload)
                    : change(accountId, subject, sent, payload);
            if (reply.isPresent()) {
                return reply.get();
            }
            // Nobody took the request, so it can be sent again: an account is new to its node, or a leader is being
            // chosen.
            if (attempt == NOBODY_ATTEMPTS) {
                throw ProblemException.of(
                        ErrorCode.UNAVAILABLE,
                        "Nothing answers on the account: JetStream is off for it, or has no leader now.");
            }
            LockSupport.parkNanos(NOBODY_GAP.toNanos());
        }
    }

    private Optional<Reply> change(String accountId, String subject, Headers headers, byte[] payload) {
        try (SharedConnection shared = connectionFor(accountId, headers, payload)) {
            return ask(shared, subject, headers, payload);
        }
    }

    private Optional<Reply> read(String accountId, String subject, Headers headers, byte[] payload) {
        for (int repeats = 0; ; repeats++) {
            try (SharedConnection shared = fitting(pool.borrow(accountId), accountId, headers, payload)) {
                try {
                    return ask(shared, subject, headers, payload, /* read= */ true);
                } catch (ProblemException unanswered) {
                    if (shared.isUsable() || repeats == MAX_REPEATS) {
                        throw unanswered;
                    }
                }
            }
        }
    }

    private Reply sendLargeBundle(String accountId, String subject, Headers headers, byte[] payload) {
        try (SharedConnection own = new SharedConnection(
                connect(accountId, credential(accountId), SCHEMAS_CONNECTION, NatsBroker::withSlowPings))) {
            return ask(own, subject, headers, payload).orElseThrow(NatsBroker::lost);
        }
    }

    /** Management connections that are kept for accounts. */
    long openConnections() {
        return pool.size();
    }

    /** Runs {@code work} on the account's connection, which stays open until it returns. */
    public <T> T withConnection(String accountId, Function<Connection, T> work) {
        try (SharedConnection shared = borrowAnswering(accountId)) {
            return work.apply(shared.connection());
        }
    }

    /** The account's connection if its node answers a ping, or else a new one. */
    private SharedConnection borrowAnswering(String accountId) {
        try (SharedConnection pooled = pool.borrow(accountId)) {
            if (pooled.answersPing()) {
                return pooled.share();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw lost();
        }
        return pool.borrow(accountId);
    }

    /** A connection of its own for what the tenant's clients send, with {@link RawHeaders}. The caller closes it within ten minutes. */
    Connection connectApart(String accountId) {
        return connect(
                accountId,
                credential(accountId),
                CONNECTION,
                builder -> NodeConnections.withQuickPings(builder).dataPortType(RawHeadersPort.class.getName()));
    }

    @Override
    public void release(String accountId) {
        pool.forget(accountId);
    }

    /** A connection that takes this message, to a node that has just answered. */
    SharedConnection connectionFor(String accountId, Headers headers, byte[] payload) {
        return fitting(borrowAnswering(accountId), accountId, headers, payload);
    }

    /** Exchanges a borrowed connection that does not take the message. The account's limit may have been raised since. */
    private SharedConnection fitting(SharedConnection pooled, String accountId, Headers headers, byte[] payload) {
        try (pooled) {
            if (fits(pooled.connection(), headers, payload)) {
                return pooled.share();
            }
        }
        pool.disconnect(accountId);
        try (SharedConnection fresh = pool.borrow(accountId)) {
            requireFits(fresh.connection(), headers, payload);
            return fresh.share();
        }
    }

    /** Refuses a message above the account's payload limit. The headers may be null. */
    public static void requireFits(Connection connection, Headers headers, byte[] payload) {
        if (!fits(connection, headers, payload)) {
            long limit = connection.getMaxPayload();
            throw ProblemException.of(
                            ErrorCode.BROKER_REJECTED,
                            "This needs a message of " + size(headers, payload) + " bytes; the broker takes at most "
                                    + limit + " on this account. See its limit payload_bytes.")
                    .param("limit", limit);
        }
    }

    /** Whether {@link #requireFits} refused a message, which was therefore not sent. */
    public static boolean isTooLarge(ProblemException problem) {
        return problem.code() == ErrorCode.BROKER_REJECTED && problem.params().get("limit") instanceof Long;
    }

    private static boolean fits(Connection connection, Headers headers, byte[] payload) {
        long limit = connection.getMaxPayload();
        return limit <= 0 || size(headers, payload) <= limit;
    }

    private static long size(Headers headers, byte[] payload) {
        return payload.length + (headers == null || headers.isEmpty() ? 0L : headers.serializedLength());
    }

    /** Empty when nobody listens on the subject. */
    static Optional<Reply> ask(SharedConnection shared, String subject, Headers sent, byte[] payload) {
        return ask(shared, subject, sent, payload, /* read= */ false);
    }

    private static Optional<Reply> ask(
            SharedConnection shared, String subject, Headers sent, byte[] payload, boolean read) {
        Supplier<CompletableFuture<Message>> send = () -> send(shared, subject, sent, payload);
        return reply(shared, subject, () -> read ? awaitRead(send, shared) : await(send.get()));
    }

    /** Sends at once. The result waits for the reply as {@link #ask} does. */
    static Supplier<Optional<Reply>> askAhead(SharedConnection shared, String subject, Headers sent, byte[] payload) {
        CompletableFuture<Message> answer = send(shared, subject, sent, payload);
        return () -> reply(shared, subject, () -> await(answer));
    }

    /** The client cancels a request both when nobody listens and when it expires, so it must not expire here. */
    private static CompletableFuture<Message> send(
            SharedConnection shared, String subject, Headers sent, byte[] payload) {
        return shared.connection().requestWithTimeout(subject, sent, payload, REQUEST_EXPIRY);
    }

    private static Message await(CompletableFuture<Message> answer)
            throws ExecutionException, InterruptedException, TimeoutException {
        return answer.get(ANSWER.toMillis(), TimeUnit.MILLISECONDS);
    }

    private interface Exchange {
        Message answer() throws ExecutionException, InterruptedException, TimeoutException;
    }

    private static Optional<Reply> reply(SharedConnection shared, String subject, Exchange exchange) {
        Connection connection = shared.connection();
        try {
            Message answer = exchange.answer();
            if (answer.isStatusMessage() && answer.getStatus().getCode() == 503) {
                return Optional.empty();
            }
            byte[] data = answer.getData() == null ? new byte[0] : answer.getData();
            return Optional.of(new Reply(headers(answer.getHeaders()), data));
        } catch (IllegalArgumentException unsendable) {
            throw ProblemException.of(
                    ErrorCode.BROKER_REJECTED, "This cannot be sent to the broker: " + unsendable.getMessage() + ".");
        } catch (IllegalStateException closed) {
            if (closed instanceof CancellationException && connection.getStatus() == Connection.Status.CONNECTED) {
                return Optional.empty();
            }
            throw lost();
        } catch (TimeoutException late) {
            throw ProblemException.of(
                    ErrorCode.BROKER_TIMEOUT, "The broker did not answer within " + ANSWER.toSeconds() + " s.");
        } catch (ExecutionException failed) {
            LOG.warnf("request on %s failed: %s", subject, failed.toString());
            throw lost();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw lost();
        }
    }

    /** Fails early if the node is silent. Sends the read a second time if a silent leader may have got the first. */
    private static Message awaitRead(Supplier<CompletableFuture<Message>> send, SharedConnection shared)
            throws ExecutionException, InterruptedException, TimeoutException {
        long begin = System.nanoTime();
        CompletableFuture<Message> answer = send.get();
        boolean resent = false;
        while (true) {
            try {
                return answer.get(READ_PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException late) {
                long waited = System.nanoTime() - begin;
                if (waited >= ANSWER.toNanos()) {
                    throw late;
                }
                if (!shared.answersPing() && !answer.isDone()) {
                    throw lost();
                }
                if (!resent && waited >= RESEND_READ_AFTER.toNanos() && !answer.isDone()) {
                    resent = true;
                    var _ = send.get().thenAccept(answer::complete);
                }
            }
        }
    }

    @Override
    public Optional<Long> connections(String accountId) {
        try (SharedConnection shared = borrowAnswering(accountId)) {
            return Optional.of(count(shared.connection()));
        } catch (RuntimeException | IOException unknown) {
            LOG.debugf("connections of %s are unknown: %s", accountId, unknown.toString());
            return Optional.empty();
        }
    }

    private long count(Connection connection) throws IOException {
        long open = 0;
        boolean told = false;
        for (JsonNode answer : askNodes(connection)) {
            for (JsonNode account : answer.at("/data/account_statz")) {
                open += account.path("conns").asLong();
                told = true;
            }
        }
        if (!told) {
            throw new IOException("no node answered");
        }
        return open;
    }

    @Override
    public List<Node> nodes(String accountId) {
        try (SharedConnection shared = borrowAnswering(accountId)) {
            return askNodes(shared.connection()).stream()
                    .map(answer -> answer.path("server"))
                    .filter(server -> server.hasNonNull("name"))
                    .map(NatsBroker::node)
                    .toList();
        } catch (RuntimeException | IOException unknown) {
            LOG.debugf("nodes are unknown to %s: %s", accountId, unknown.toString());
            return List.of();
        }
    }

    private static Node node(JsonNode server) {
        List<String> tags = new ArrayList<>();
        server.path("tags").forEach(tag -> tags.add(tag.asText()));
        return new Node(
                server.path("name").asText(),
                server.path("ver").asText(),
                Optional.ofNullable(server.path("cluster").textValue()).filter(name -> !name.isEmpty()),
                List.copyOf(tags));
    }

    /** Asks every node; nobody says how many there are, so the answers end when it is quiet. */
    private List<JsonNode> askNodes(Connection connection) throws IOException {
        String inbox = connection.createInbox();
        Subscription answers = connection.subscribe(inbox);
        boolean alone = connection.getServerInfo().getCluster() == null;
        try {
            connection.publish("$SYS.REQ.ACCOUNT.PING.STATZ", inbox, "{}".getBytes(StandardCharsets.UTF_8));
            List<JsonNode> told = new ArrayList<>();
            Message answer = answers.nextMessage(FIRST_NODE);
            while (answer != null && !answer.isStatusMessage()) {
                told.add(json.readTree(answer.getData()));
                answer = alone ? null : answers.nextMessage(NEXT_NODE);
            }
            return told;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException(interrupted);
        } finally {
            answers.unsubscribe();
        }
    }

    @Override
    public Optional<String> serverVersion() {
        return Optional.ofNullable(version);
    }

    private ManagementCredential credential(String accountId) {
        if (!firstSync.await(accountId)) {
            throw notSetUp();
        }
        try {
            return accountService.managementCredential(
                    new AccountService.Reason("system:control-plane", "jetstream.manage", ids.next("req")),
                    accountId,
                    CREDENTIAL_SECONDS);
        } catch (ProblemException refused) {
            if (refused.code() != ErrorCode.DEPENDENCY_FAILED) {
                throw refused;
            }
            throw notSetUp();
        }
    }

    private static ProblemException notSetUp() {
        return ProblemException.of(
                        ErrorCode.UNAVAILABLE, "The account is not set up in the broker yet. Try again in a moment.")
                .param(UNKNOWN_ACCOUNT, true)
                .header("Retry-After", "1");
    }

    private Connection connect(
            String accountId, ManagementCredential credential, String name, UnaryOperator<Options.Builder> kind) {
        List<String> urls = addresses.of(accountId);
        ClientCrypto.load();
        Function<String, Options> options = url -> tls.nats(kind.apply(Options.builder()), url, urls)
                .noRandomize()
                .executor(threads)
                .connectExecutor(threads)
                .callbackExecutor(threads)
                .readerExecutor(threads)
                .writerExecutor(threads)
                .scheduledExecutor(timers)
                .bufferSize(BUFFER_BYTES)
                .authHandler(Nats.staticCredentials(
                        credential.jwt().toCharArray(), credential.seed().toCharArray()))
                .connectionName(name)
                .connectionTimeout(CONNECT)
                .noReconnect()
                .noEcho()
                .inboxPrefix(inboxPrefix)
                .supportUTF8Subjects()
                .errorListener(new QuietErrors())
                .build();
        try (SharedConnection opened = new SharedConnection(NodeConnections.connect(urls, options))) {
            // The account's payload limit comes in an INFO behind the handshake's PONG, so it precedes the next PONG.
            opened.connection().flush(ANSWER);
            version = opened.connection().getServerInfo().getVersion();
            return opened.share().connection();
        } catch (IOException | TimeoutException unreachable) {
            LOG.warnf("the broker cannot be reached at %s: %s", urls, unreachable.toString());
            throw ProblemException.of(
                            ErrorCode.UNAVAILABLE,
                            "The broker cannot be reached, or does not know the account yet. Try again in a moment.")
                    .header("Retry-After", "2");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw lost();
        }
    }

    @Scheduled(every = "30s", delayed = "30s")
    void closeIdle() {
        pool.closeIdle();
    }

    @PreDestroy
    void closeAll() {
        pool.closeAll();
    }

    private static Map<String, List<String>> headers(Headers headers) {
        Map<String, List<String>> out = new LinkedHashMap<>();
        if (headers != null) {
            headers.forEach((name, values) -> out.put(name, new ArrayList<>(values)));
        }
        return out;
    }

    static ProblemException lost() {
        return ProblemException.of(ErrorCode.UNAVAILABLE, "The connection to the broker was lost. Try again.");
    }
}
