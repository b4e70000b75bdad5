package io.penstock.broker.callout;

import io.penstock.broker.Account;
import io.penstock.broker.AuthResult;
import io.penstock.broker.Broker;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.RoutedMessage;
import io.penstock.broker.Subscription;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.memory.MemoryShare;
import io.penstock.claims.Claims;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.NKeySigner;
import io.penstock.claims.UserClaims;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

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

    private static final int MAX_REASON_LENGTH = 1024;
    private static final byte[] NO_HEADERS = {};

    /** Decides where the user of a verified answer goes. */
    @FunctionalInterface
    public interface Placement {
        CompletionStage<AuthResult.Accepted> place(UserClaims user, int answerBytes) throws CalloutException;
    }

    private final Broker broker;
    private final InstantSource clock;
    private final CalloutKeys keys;
    private final ExecutorService threads;
    private final AccountQueues queues;
    private final ConcurrentHashMap<String, Integer> pending = new ConcurrentHashMap<>();

    /** @param serverKey the key of the server's id, or null when the id has none */
    public Callouts(Broker broker, NKeySigner serverKey, InstantSource clock) {
        this.broker = broker;
        this.clock = clock;
        this.keys = new CalloutKeys(serverKey);
        this.threads = Executors.newFixedThreadPool(
                Math.max(1, Runtime.getRuntime().availableProcessors() / 2),
                Thread.ofPlatform().daemon().name("penstock-callout-", 0).factory());
        this.queues = new AccountQueues(threads);
    }

    /** Asks the service, and answers exactly once within the authentication timeout. */
    public void ask(CalloutService service, Login login, Placement placement, Consumer<AuthResult> answer) {
        Account account = service.account();
        MemoryShare memory = account.memory().subscriptions();
        if (pending.merge(account.name(), 1, Integer::sum) > MAX_PENDING || !memory.tryCharge(PENDING_BYTES)) {
            leave(account);
            answer.accept(refusal(account, "Too many auth callouts are pending"));
            return;
        }
        Call call = new Call(service, login, placement, broker.options().authTimeout());
        var _ = call.result
                .orTimeout(call.timeout.toNanos(), TimeUnit.NANOSECONDS)
                .whenComplete((accepted, failure) -> {
                    memory.release(PENDING_BYTES);
                    leave(account);
                    answer.accept(failure == null ? accepted : refusal(account, reason(failure)));
                });
        call.later(call::send, () -> {});
    }

    private void leave(Account account) {
        pending.compute(account.name(), (_, count) -> count == 1 ? null : count - 1);
    }

    /** Refuses a connection and tells the account of the callout why. */
    public static AuthResult.Rejected refusal(Account account, String reason) {
        // A service chooses a part of the text, which also goes to the log.
        String line = reason.substring(0, Math.min(reason.length(), MAX_REASON_LENGTH))
                .replaceAll("\\p{Cntrl}", " ");
        return AuthResult.violation(line).reportedTo(account);
    }

    private static String reason(Throwable failure) {
        return switch (failure) {
            case CompletionException wrapped when wrapped.getCause() != null -> reason(wrapped.getCause());
            case CalloutException refused -> refused.getMessage();
            case TimeoutException _ -> "Authorization callout response not received in time";
            default -> "Auth callout failed: " + failure;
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
        void later(Step step, Runnable cleanup) {
            try {
                queues.execute(service.account().name(), () -> {
                    try {
                        if (!result.isDone()) {
                            step.run();
                        }
                    } catch (CalloutException | RuntimeException e) {
                        result.completeExceptionally(e);
                    } finally {
                        cleanup.run();
                    }
                });
            } catch (RejectedExecutionException _) {
                cleanup.run();
                result.completeExceptionally(new CalloutException("The server is stopping"));
            }
        }

        void send() throws CalloutException {
            NKeySigner signer = keys.signer();
            Box box = service.xkey().isEmpty() ? null : keys.curve().boxWith(service.xkey());
            String xkey = box == null ? null : keys.curve().publicKey();
            Expectation expected = new Expectation(service, signer.publicKey(), keys.newUserKey(), box);
            Instant now = clock.instant();
            Claims claims = RequestClaims.of(
                    RequestClaims.server(broker, signer.publicKey(), xkey),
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
            if (box == null) {
                client.publish(SUBJECT, reply, NO_HEADERS, jwt);
            } else {
                byte[] headers =
                        ("NATS/1.0\r\nNats-Server-Xkey: " + xkey + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII);
                client.publish(SUBJECT, reply, headers, box.seal(jwt, keys.random()));
            }
            client.flush();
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
            byte[] answer = message.payload();
            later(() -> place(expected.read(answer, clock.instant()), size), () -> memory.release(size));
            return 1;
        }

        private void place(UserClaims user, int size) throws CalloutException {
            var _ = placement.place(user, size).whenComplete((accepted, failure) -> {
                if (failure == null) {
                    result.complete(accepted);
                } else {
                    result.completeExceptionally(failure);
                }
            });
        }
    }
}
