package io.penstock.broker.callout;

import io.penstock.broker.Account;
import io.penstock.broker.AuthResult;
import io.penstock.broker.Broker;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.Identity;
import io.penstock.broker.RoutedMessage;
import io.penstock.broker.Subscription;
import io.penstock.broker.auth.login.FairShares;
import io.penstock.broker.auth.login.LoginQueue;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.memory.MemoryShare;
import io.penstock.broker.sharing.HeaderBlock;
import io.penstock.claims.Claims;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.NKeySigner;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The callouts of a node. Signing and verifying run on threads of their own, on which accounts take turns; no thread
 * waits for a service. Every failure refuses the connection. Thread-safe.
 */
public final class Callouts implements AutoCloseable {
    /** Where requests are published. */
    public static final String SUBJECT = "$SYS.REQ.USER.AUTH";

    /** The beginning of the reply subjects. */
    public static final String INBOX_PREFIX = "$SYS._INBOX.";

    /** Callouts of one account that may be pending on a node. */
    public static final int MAX_PENDING = 4096;

    /** The largest answer that is read. */
    public static final int MAX_ANSWER_BYTES = 256 * 1024;

    /** Heap bytes of a pending callout with its subscription and timer. */
    private static final int PENDING_BYTES = 1024;

    /** For all accounts of a node together. */
    static final long MAX_PENDING_BYTES = 64L * 1024 * 1024;

    static final int MAX_REASON_LENGTH = 1024;

    private static final Logger LOG = LoggerFactory.getLogger(Callouts.class);
    private static final String TOO_MANY = "Too many auth callouts are pending";
    private static final String NO_SERVICE = "No auth callout service is listening on " + SUBJECT;
    private static final String TOO_LATE = "Authorization callout response not received in time";
    private static final String SERVICE_ERROR = "Nats-Service-Error";
    private static final byte[] NO_HEADERS = {};

    /** Decides where the user of a verified answer goes. */
    @FunctionalInterface
    public interface Placement {
        CompletionStage<AuthResult.Accepted> place(Identity.Grant grant) throws CalloutException;
    }

    private final Broker broker;
    private final InstantSource clock;
    private final CalloutKeys keys;
    private final ExecutorService threads;
    private final LoginQueue queue;
    private final FairShares pending = new FairShares(MAX_PENDING);
    private final FairShares pendingBytes = new FairShares(MAX_PENDING_BYTES);

    /** @param serverKey the key of the server's id, or null when the id has none */
    public Callouts(Broker broker, NKeySigner serverKey, InstantSource clock) {
        this.broker = broker;
        this.clock = clock;
        this.keys = new CalloutKeys(serverKey);
        this.threads = Executors.newFixedThreadPool(
                Math.max(1, Runtime.getRuntime().availableProcessors() / 2),
                Thread.ofPlatform().daemon().name("penstock-callout-", 0).factory());
        this.queue = new LoginQueue(threads);
    }

    /** Asks the service, and answers exactly once within the authentication timeout. */
    public void ask(CalloutService service, Login login, Placement placement, Consumer<AuthResult> answer) {
        Account account = service.account();
        if (service.managed() && !account.hasInterest(SUBJECT)) {
            answer.accept(unavailable(account, NO_SERVICE));
            return;
        }
        long bytes = PENDING_BYTES + Login.bytesOf(login.request());
        if (!enter(service, bytes)) {
            answer.accept(unavailable(account, TOO_MANY));
            return;
        }
        Call call = new Call(service, login, placement, broker.options().authTimeout());
        var _ = call.result
                .orTimeout(call.timeout.toNanos(), TimeUnit.NANOSECONDS)
                .whenComplete((accepted, failure) -> {
                    leave(account, bytes);
                    answer.accept(failure == null ? accepted : failed(service, failure));
                });
        call.later(account.name(), bytes, call::send, () -> {});
    }

    private boolean enter(CalloutService service, long bytes) {
        Account account = service.account();
        // A waiting login holds one of the node's connections. Tenants' callouts may hold a quarter of them.
        int connections = broker.options().maxConnections();
        long places = service.managed() && connections >= 0 ? Math.max(2, connections / 4) : Long.MAX_VALUE;
        if (!pending.tryTake(account.name(), 1, places)) {
            return false;
        }
        if (pendingBytes.tryTake(account.name(), bytes, MAX_PENDING_BYTES)) {
            if (account.memory().subscriptions().tryCharge(bytes)) {
                return true;
            }
            pendingBytes.release(account.name(), bytes);
        }
        pending.release(account.name(), 1);
        return false;
    }

    private void leave(Account account, long bytes) {
        account.memory().subscriptions().release(bytes);
        pendingBytes.release(account.name(), bytes);
        pending.release(account.name(), 1);
    }

    /** Refuses a connection and tells the account of the callout why. */
    public static AuthResult.Rejected refusal(Account account, String reason) {
        // A service chooses a part of the text, which also goes to the log.
        String line = reason.substring(0, Math.min(reason.length(), MAX_REASON_LENGTH))
                .replaceAll("\\p{Cntrl}", " ");
        return AuthResult.violation(line).reportedTo(account);
    }

    /** Client libraries give up after two authorization violations, but keep trying after this error. */
    private static AuthResult.Rejected unavailable(Account account, String cause) {
        ClosedReason reason = ClosedReason.AUTH_CALLOUT_UNAVAILABLE;
        return new AuthResult.Rejected(reason.text(), reason, cause, account);
    }

    private static AuthResult.Rejected failed(CalloutService service, Throwable failure) {
        Account account = service.account();
        return switch (failure) {
            case CompletionException wrapped when wrapped.getCause() != null -> failed(service, wrapped.getCause());
            case RejectedExecutionException unsent -> unavailable(account, unsent.getMessage());
            case CalloutException refused ->
                refusal(account, refused.getMessage()).of(refused.users());
            case TimeoutException _ ->
                service.managed() ? unavailable(account, TOO_LATE + service.xkeyHint()) : refusal(account, TOO_LATE);
            default -> {
                LOG.debug("an auth callout of account {} failed", account.name(), failure);
                yield refusal(
                        account,
                        "Auth callout failed: " + (service.managed() ? "the server could not process it" : failure));
            }
        };
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    /** A step of a callout. */
    private interface Step {
        void run() throws CalloutException;
    }

    /** One request and its answer. */
    private final class Call {
        private final CalloutService service;
        private final Login login;
        private final Placement placement;
        private final Duration timeout;
        private final CompletableFuture<AuthResult.Accepted> result = new CompletableFuture<>();
        private final AtomicBoolean answered = new AtomicBoolean();

        Call(CalloutService service, Login login, Placement placement, Duration timeout) {
            this.service = service;
            this.login = login;
            this.placement = placement;
            this.timeout = timeout;
        }

        /** Runs a step in the account's turn, unless the call has ended by then. */
        void later(String turn, long bytes, Step step, Runnable cleanup) {
            try {
                queue.add(turn, bytes, () -> run(step, cleanup), () -> abandon(TOO_MANY, cleanup));
            } catch (RejectedExecutionException _) {
                abandon("The server is stopping", cleanup);
            }
        }

        private void run(Step step, Runnable cleanup) {
            try {
                if (!result.isDone()) {
                    step.run();
                }
            } catch (CalloutException | RuntimeException e) {
                result.completeExceptionally(e);
            } finally {
                cleanup.run();
            }
        }

        private void abandon(String reason, Runnable cleanup) {
            cleanup.run();
            result.completeExceptionally(new RejectedExecutionException(reason));
        }

        void send() throws CalloutException {
            NKeySigner signer = keys.signer();
            Box box = service.xkey().isEmpty() ? null : keys.curve().boxWith(service.xkey());
            String xkey = box == null ? null : keys.curve().publicKey();
            Expectation expected = new Expectation(service, login, signer.publicKey(), keys.newUserKey(), box);
            Instant now = clock.instant();
            Claims claims = RequestClaims.of(
                    RequestClaims.server(broker, signer.publicKey(), xkey, service.managed()),
                    service.issuer(),
                    expected.userKey(),
                    login,
                    now.plus(timeout).getEpochSecond());
            byte[] jwt = JwtEncoder.encode(claims, signer, now.getEpochSecond()).getBytes(StandardCharsets.US_ASCII);

            String reply =
                    INBOX_PREFIX + "callout." + Long.toHexString(keys.random().nextLong());
            Subscription inbox = service.account().subscribe(reply, null, message -> receive(expected, message));
            var _ = result.whenComplete((_, _) -> inbox.remove());
            InternalClient client = service.account().internalClient(ConnectionKind.SYSTEM);
            boolean received;
            if (box == null) {
                received = client.publish(Authority.COMMAND, SUBJECT, reply, NO_HEADERS, jwt);
            } else {
                byte[] headers =
                        ("NATS/1.0\r\nNats-Server-Xkey: " + xkey + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII);
                received = client.publish(Authority.COMMAND, SUBJECT, reply, headers, box.seal(jwt, keys.random()));
            }
            client.flush();
            if (!received && service.managed()) {
                throw new RejectedExecutionException(NO_SERVICE);
            }
        }

        /** On the event loop of the service. The first answer counts. */
        private int receive(Expectation expected, RoutedMessage message) {
            if (answered.getAndSet(true)) {
                return 0;
            }
            MemoryShare memory = service.account().memory().subscriptions();
            int size = message.payloadLength();
            if (size > MAX_ANSWER_BYTES || !memory.tryCharge(size)) {
                result.completeExceptionally(
                        new CalloutException("Auth callout response of " + size + " bytes is too large"));
                return 1;
            }
            // NATS service frameworks report an error in a header, with an empty body.
            String error = size == 0 && service.managed() ? HeaderBlock.first(message.headers(), SERVICE_ERROR) : null;
            if (error != null) {
                result.completeExceptionally(expected.serviceError(error));
                return 1;
            }
            byte[] answer = message.payload();
            // Answers have their own turn, or a burst of new requests would make them time out.
            later(
                    service.account().name() + " answers",
                    size + Login.bytesOf(login.request()),
                    () -> place(expected.read(answer, clock.instant())),
                    () -> memory.release(size));
            return 1;
        }

        private void place(Identity.Grant grant) throws CalloutException {
            var _ = placement.place(grant).whenComplete((accepted, failure) -> {
                if (failure == null) {
                    result.complete(accepted);
                } else {
                    result.completeExceptionally(failure);
                }
            });
        }
    }
}
