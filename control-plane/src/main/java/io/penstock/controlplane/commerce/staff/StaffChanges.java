package io.penstock.controlplane.commerce.staff;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.commerce.billingapi.BillingPaths;
import io.penstock.controlplane.commerce.billingapi.Change;
import io.penstock.controlplane.commerce.billingapi.Forwarding;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.tenants.org.OrganizationRepository;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.event.Event;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.Set;
import org.jboss.logging.Logger;
import org.jboss.resteasy.reactive.RestResponse;

/** Forwards a staff member's change of a tenant, and records it in the staff log and in the tenant's own. */
@Singleton
public class StaffChanges {
    private static final Logger LOG = Logger.getLogger(StaffChanges.class);
    private static final Set<String> UNAPPROVED = Set.of("pending_approval", "rejected");

    private final Forwarding forwarding;
    private final StaffAudit staffAudit;
    private final Audit audit;
    private final Tenancy tenancy;
    private final Event<ApprovalWanted> approvals;
    private final OrganizationRepository organizations;

    StaffChanges(
            Forwarding forwarding,
            StaffAudit staffAudit,
            Audit audit,
            Tenancy tenancy,
            Event<ApprovalWanted> approvals,
            OrganizationRepository organizations) {
        this.approvals = approvals;
        this.forwarding = forwarding;
        this.staffAudit = staffAudit;
        this.audit = audit;
        this.tenancy = tenancy;
        this.organizations = organizations;
    }

    /** The path of something that belongs to the tenant. Answers 404 for an unknown tenant. */
    public String path(String org, String... below) {
        String path = BillingPaths.of("staff", "tenants", org) + (below.length == 0 ? "" : BillingPaths.of(below));
        requireKnown(org);
        return path;
    }

    /** Answers 404 for an unknown tenant. */
    public void requireKnown(String org) {
        if (!org.matches("\\w{1,64}") || tenancy.runAs(org, scope -> organizations.count("id", org)) == 0) {
            throw ProblemException.notFound();
        }
    }

    /** The tenant's audit log gets {@code change.details()} and nothing else of the form. */
    public RestResponse<JsonNode> apply(String org, Change change) {
        return forwarding.change(org, change, () -> new BothLogs(staffAudit.recorder(org, change), org, change));
    }

    /** What a change has left waiting for a second staff member. */
    private Optional<String> waiting(String org, Change change, JsonNode answer) {
        if (change.form() instanceof TenantResource.MarkPaidRequest form && form.amount() != null) {
            return answer.path("amount_due").asLong() == 0
                            && holdsAnExcess(org, answer.path("number").asText())
                    ? Optional.of("An overpayment")
                    : Optional.empty();
        }
        return Optional.of(answer)
                .filter(credit -> credit.path("state").asText().equals("pending_approval"))
                .map(credit -> credit.path("origin").asText().equals("prepayment") ? "A prepayment" : "A credit");
    }

    /** The payment is recorded by now, so a failure here must not fail the request. */
    private boolean holdsAnExcess(String org, String invoiceNumber) {
        try {
            return forwarding
                    .readJson("/staff/pending-credits")
                    .path("data")
                    .valueStream()
                    .anyMatch(row -> row.path("org_id").asText().equals(org)
                            && row.at("/credit/reason").asText().endsWith(invoiceNumber));
        } catch (ProblemException failed) {
            LOG.warnf("no mail about an overpayment of %s: %s", invoiceNumber, failed.getMessage());
            return false;
        }
    }

    private final class BothLogs implements Change.Recorder {
        private final Change.Recorder staffLog;
        private final String org;
        private final Change change;

        BothLogs(Change.Recorder staffLog, String org, Change change) {
            this.staffLog = staffLog;
            this.org = org;
            this.change = change;
        }

        @Override
        public void succeeded(JsonNode answer) {
            staffLog.succeeded(answer);
            waiting(org, change, answer).map(ApprovalWanted::new).ifPresent(approvals::fire);
            // A tenant learns of a credit when it is approved.
            if (UNAPPROVED.contains(answer.path("state").asText())) {
                return;
            }
            tenancy.runAs(org, scope -> {
                audit.byStaff(scope, change.action(), "/v1/orgs/" + org, change.details());
                return null;
            });
        }

        @Override
        public void failed(ProblemException problem) {
            staffLog.failed(problem);
        }
    }
}
