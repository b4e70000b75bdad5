package io.penstock.accountservice.sync;

import io.penstock.accountservice.operator.OperatorKeys;
import io.penstock.accountservice.store.OperatorEntity;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Pushes that the operator asks for and waits for. */
@ApplicationScoped
public class Pushes {
    /** Accounts of one request. Few, so that tenants' revocations do not queue behind them for long. */
    public static final int SLICE = 20;

    private static final Duration LONGEST_WAIT = Duration.ofSeconds(40);

    private final SyncQueue queue;
    private final SystemConnections system;
    private final OperatorKeys operatorKeys;

    Pushes(SyncQueue queue, SystemConnections system, OperatorKeys operatorKeys) {
        this.queue = queue;
        this.system = system;
        this.operatorKeys = operatorKeys;
    }

    public record Failure(String accountId, String error) {}

    /** Signs the accounts where that is needed and pushes them. Returns those that failed, which the queue tries again. */
    public List<Failure> accounts(List<String> accountIds) {
        List<CompletableFuture<Void>> running = accountIds.stream()
                .map(id -> queue.request(id).copy().orTimeout(LONGEST_WAIT.toSeconds(), TimeUnit.SECONDS))
                .toList();
        List<Failure> failures = new ArrayList<>();
        for (int i = 0; i < running.size(); i++) {
            try {
                running.get(i).join();
            } catch (CompletionException e) {
                failures.add(new Failure(
                        accountIds.get(i),
                        e.getCause() instanceof TimeoutException
                                ? "the push has not ended yet"
                                : e.getCause().getMessage()));
            }
        }
        return failures;
    }

    /** Pushes the system account and the metering account; returns what went wrong. */
    public List<String> ownAccounts() {
        OperatorEntity operator = Transaction.call(operatorKeys::operator);
        return Stream.of(operator.systemAccountJwt, operator.meteringAccountJwt)
                .flatMap(jwt -> token(jwt).stream())
                .distinct()
                .toList();
    }

    /** Pushes one token to every region; returns what went wrong. */
    public List<String> token(String jwt) {
        List<String> errors = new ArrayList<>();
        for (SystemConnection region : system.all()) {
            try {
                NodeClaims.Outcome outcome = region.push(jwt);
                if (!outcome.complete()) {
                    errors.add("region " + region.region() + ": " + String.join("; ", outcome.errors()));
                }
            } catch (NoConnectionException e) {
                errors.add("region " + region.region() + ": " + e.getMessage());
            }
        }
        return errors;
    }
}
