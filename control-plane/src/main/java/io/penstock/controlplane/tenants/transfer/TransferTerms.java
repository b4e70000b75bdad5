package io.penstock.controlplane.tenants.transfer;

import io.penstock.claims.RateLimits;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.plan.Entitlement;
import io.penstock.controlplane.tenants.plan.Restriction;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;

/**
 * What an account may transfer in one direction at present. Pure.
 *
 * @param publicKey null until the broker has the account
 * @param bytesPerSecond -1 is unlimited, as for {@code callsPerSecond}
 * @param asClient whether the bytes count as ingress and egress; see {@link WholeAccount}
 * @param refusal null when the transfer may go on
 */
record TransferTerms(
        String publicKey, long bytesPerSecond, long callsPerSecond, boolean asClient, ProblemException refusal) {
    /** An account whose clients are disconnected can still look at its data, but cannot move it in bulk. */
    static final long DISCONNECTED_BYTES_PER_SECOND = 100 << 10;

    static TransferTerms of(AccountEntity account, Entitlement entitlement, boolean upload, boolean wholeAccount) {
        RateLimits rates = account.effectiveRateLimits();
        long bytes = rates.bytes();
        if (!upload) {
            bytes = lower(bytes, Entitlement.egressRate(entitlement.limits()));
        }
        boolean disconnected = Restriction.STOP_ALL.isNamedBy(account.restriction);
        if (disconnected) {
            bytes = lower(bytes, DISCONNECTED_BYTES_PER_SECOND);
        }
        boolean asClient = wholeAccount && entitlement.transfersStopped() && !disconnected;
        return new TransferTerms(
                account.publicKey,
                bytes,
                upload ? rates.messages() : RateLimits.UNLIMITED,
                asClient,
                refusal(account.restriction, entitlement, upload, asClient));
    }

    private static long lower(long one, long other) {
        return one == RateLimits.UNLIMITED || other == RateLimits.UNLIMITED
                ? Math.max(one, other)
                : Math.min(one, other);
    }

    private static ProblemException refusal(
            String restriction, Entitlement entitlement, boolean upload, boolean asClient) {
        if (entitlement.standing().byStaff()) {
            return ProblemException.of(
                            ErrorCode.ACCOUNT_SUSPENDED,
                            "The organisation was suspended by the service's staff, so payloads cannot be read or"
                                    + " written. Its data is kept. Contact support.")
                    .param("reason", entitlement.standing().reason());
        }
        if (entitlement.transfersStopped() && !asClient) {
            String client = Restriction.STOP_ALL.isNamedBy(restriction) ? "Wait" : "Use a NATS client, wait";
            String plan = entitlement.plan().name();
            String detail = entitlement.standing().awaitsPayment() && !entitlement.freePlan()
                    ? "The REST transfers that the " + plan + " plan allows before a first payment are used up."
                            + " Pay under Billing, and they resume by themselves."
                    : "This month's REST transfers of the " + plan + " plan are used up. " + client
                            + " for the next month, or move to a larger plan.";
            return ProblemException.of(ErrorCode.PLAN_LIMIT_EXCEEDED, detail)
                    .param("limit", "rest_bytes")
                    .param("plan", entitlement.plan().key());
        }
        if (upload
                && (Restriction.STOP_PUBLISH.isNamedBy(restriction) || Restriction.STOP_ALL.isNamedBy(restriction))) {
            return ProblemException.of(
                    ErrorCode.BROKER_REJECTED,
                    "The organisation is restricted: " + restriction.replace(":", " is in force: ")
                            + ". Its Limits page says how to lift that.");
        }
        return null;
    }
}
