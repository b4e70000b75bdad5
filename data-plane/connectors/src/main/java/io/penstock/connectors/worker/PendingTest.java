package io.penstock.connectors.worker;

import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.Grant;
import io.penstock.connectorapi.TestRequest;
import io.penstock.connectorapi.TestResult;
import io.penstock.connectors.runner.RunnerProtocol;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A connection test from its request to its result. Owned by the worker's thread. */
final class PendingTest {
    private final TestRequest request;
    private final CompletableFuture<Grant> grant;
    private final Instant deadline;

    private boolean started;
    private boolean ranLongEnough;
    private TestResult result;

    PendingTest(TestRequest request, CompletableFuture<Grant> grant, Instant now) {
        this.request = request;
        this.grant = grant;
        deadline = now.plus(TestRequest.MAX_DURATION);
    }

    String account() {
        return request.account();
    }

    boolean needsRunner() {
        return !started && result == null && grant.isDone() && !grant.isCompletedExceptionally();
    }

    RunnerProtocol.ConnectionTest start() {
        started = true;
        return new RunnerProtocol.ConnectionTest(request, grant.resultNow().secrets());
    }

    /** A time-out is the destination's fault only if the runner had at least half of the time. */
    void runnerIsUp(Instant now) {
        ranLongEnough |= now.isBefore(deadline.minus(TestRequest.MAX_DURATION.dividedBy(2)));
    }

    /** Keeps the first result that belongs to this test. */
    void offer(TestResult candidate) {
        if (result == null
                && candidate.connector().equals(request.connector())
                && candidate.number() == request.number()) {
            result = candidate;
        }
    }

    void fail(Cause cause, String message) {
        offer(new TestResult(request.connector(), request.number(), cause, message));
    }

    Optional<TestResult> result(Instant now) {
        if (grant.isCompletedExceptionally()) {
            fail(Cause.INTERNAL, "The worker cannot get the connector's secrets from the service. Try again.");
        } else if (!now.isBefore(deadline) && ranLongEnough) {
            fail(
                    Cause.UNREACHABLE,
                    "The destination did not answer within " + TestRequest.MAX_DURATION.toSeconds() + " s.");
        } else if (!now.isBefore(deadline)) {
            fail(Cause.INTERNAL, "The worker was too busy to finish the test. Try again.");
        }
        return Optional.ofNullable(result);
    }
}
