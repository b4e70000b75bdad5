package io.penstock.controlplane.commerce.billingapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.billing.Billing;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.support.problem.ProblemException;
import jakarta.inject.Singleton;
import jakarta.ws.rs.core.UriInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jboss.resteasy.reactive.RestResponse;

/** Forwards a member's calls: checks the permission in the organisation, keeps paths below it, and audits changes. */
@Singleton
class TenantBilling {
    private final Forwarding forwarding;
    private final Tenancy tenancy;
    private final RequestInfo request;
    private final Audit audit;

    TenantBilling(Forwarding forwarding, Tenancy tenancy, RequestInfo request, Audit audit) {
        this.forwarding = forwarding;
        this.tenancy = tenancy;
        this.request = request;
        this.audit = audit;
    }

    /** The path of something that belongs to the organisation. */
    static String path(String org, String... below) {
        return BillingPaths.of("orgs", org) + BillingPaths.of(below);
    }

    RestResponse<JsonNode> read(String org, Map<String, String> query, String... below) {
        return forwarding.read(readable(org, below), query);
    }

    Paging.Page<JsonNode> list(String org, UriInfo uri, String... below) {
        return forwarding.list(readable(org, below), new Query(uri), uri);
    }

    Billing.Answer download(String org, String... below) {
        return forwarding.document(readable(org, below));
    }

    private String readable(String org, String... below) {
        String path = path(org, below);
        tenancy.onOrganization(request.principal(), org, request::authorize);
        forwarding.prepare(org);
        return path;
    }

    RestResponse<JsonNode> change(String org, Change change) {
        Scope scope = tenancy.onOrganization(request.principal(), org, request::authorize);
        return forwarding.change(org, change, () -> new AuditRecorder(scope, change));
    }

    private final class AuditRecorder implements Change.Recorder {
        private final Scope caller;
        private final Change change;

        AuditRecorder(Scope caller, Change change) {
            this.caller = caller;
            this.change = change;
        }

        @Override
        public void succeeded(JsonNode answer) {
            Map<String, Object> details = new HashMap<>(change.details());
            for (String field : List.of("id", "status")) {
                if (answer.hasNonNull(field)) {
                    details.put(field, answer.get(field).asText());
                }
            }
            if (answer.hasNonNull("scheduled")) {
                details.put("effective_at", answer.at("/scheduled/effective_at").asText());
            }
            write(() -> audit.success(caller, change.action(), "/v1" + change.path(), details));
        }

        @Override
        public void failed(ProblemException problem) {
            Map<String, Object> details = new HashMap<>(change.details());
            details.put("code", problem.code().code());
            if (problem.code().status() >= 500) {
                details.put("outcome", "unknown");
            }
            write(() -> audit.failure(caller, change.action(), "/v1" + change.path(), details));
        }

        /** The event is written even if the caller has lost the membership meanwhile. */
        private void write(Runnable event) {
            tenancy.runAs(caller.orgId(), scope -> {
                event.run();
                return null;
            });
        }
    }
}
