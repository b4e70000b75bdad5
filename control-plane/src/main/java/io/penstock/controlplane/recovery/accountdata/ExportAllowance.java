package io.penstock.controlplane.recovery.accountdata;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.penstock.controlplane.clients.billing.Billing;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import org.jboss.logging.Logger;

/** Compares an export with what is left of the month's capped allowances, so that it is refused before its first byte and not cut. */
@ApplicationScoped
class ExportAllowance {
    private static final Logger LOG = Logger.getLogger(ExportAllowance.class);

    private final Billing billing;
    private final Caller caller;
    private final ObjectMapper json;

    ExportAllowance(Billing billing, Caller caller, ObjectMapper json) {
        this.billing = billing;
        this.caller = caller;
        this.json = json;
    }

    /**
     * Refuses an export that may not fit. Returns a warning if it may use up an allowance.
     *
     * @param bytes the size before compression
     * @param disconnected whether the account's clients are, so that it has no egress left
     */
    Optional<String> check(String orgId, long bytes, boolean disconnected) {
        JsonNode caps = caps(orgId);
        long rest = left(caps.at("/rest_bytes/until_used_up"));
        long beyond = bytes - rest;
        if (beyond <= 0) {
            return Optional.empty();
        }
        long egress = disconnected ? 0 : left(caps.at("/egress_bytes/until_disconnected"));
        boolean unpaid = caps.at("/egress_bytes/until_first_payment").asBoolean();
        if (beyond > egress) {
            throw ProblemException.of(
                            ErrorCode.PLAN_LIMIT_EXCEEDED,
                            "The export has up to " + size(bytes) + ", and "
                                    + (unpaid ? "the caps before a first payment" : "this month's allowances")
                                    + " leave "
                                    + size(rest + egress) + " for it. Export fewer streams with ?streams= or"
                                    + " ?except=, "
                                    + (unpaid
                                            ? "or pay under Billing."
                                            : "wait for the next month, or move to a larger plan."))
                    .param("limit", "rest_bytes")
                    .param("bytes_left", rest + egress);
        }
        String warning = "Up to " + size(beyond)
                + " of it counts as egress, because this month's REST transfers do not suffice.";
        return Optional.of(
                beyond < left(caps.at("/egress_bytes/until_used_up"))
                        ? warning
                        : warning + " That may use up the egress too, which stops publishing until "
                                + (unpaid ? "you pay." : "the next month."));
    }

    /** Empty while billing is away, which must not keep anybody from their data. */
    private JsonNode caps(String orgId) {
        try {
            Billing.Answer answer = billing.call(
                    Billing.Call.of(caller.reason("billing.read"), "GET", "/orgs/" + orgId + "/usage/caps"));
            return answer.ok() ? json.readTree(answer.body()) : MissingNode.getInstance();
        } catch (IOException | ProblemException away) {
            LOG.debugf("the allowances of %s are not known: %s", orgId, away.getMessage());
            return MissingNode.getInstance();
        }
    }

    private static long left(JsonNode bytes) {
        return bytes.asLong(Long.MAX_VALUE);
    }

    private static String size(long bytes) {
        return bytes < 1e9
                ? String.format(Locale.ROOT, "%.1f MB", bytes / 1e6)
                : String.format(Locale.ROOT, "%.2f GB", bytes / 1e9);
    }
}
