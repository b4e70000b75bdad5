package io.penstock.controlplane.commerce.billingapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.billing.Billing;
import io.penstock.controlplane.platform.task.DueHandler;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.provisioning.accountapi.PlanFitting;
import io.penstock.controlplane.tenants.account.AccountUse;
import io.penstock.controlplane.tenants.plan.Allowance;
import io.penstock.controlplane.tenants.plan.Amounts;
import io.penstock.controlplane.tenants.plan.Entitlement;
import io.penstock.controlplane.tenants.plan.Limit;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/**
 * Tells billing what an organisation really uses, so that unused limits do not hold up a downgrade. It reports when a smaller plan
 * is previewed or chosen, then daily, and shortly before the change is due.
 */
@ApplicationScoped
public class UseReports implements DueHandler {
    private static final Logger LOG = Logger.getLogger(UseReports.class);
    private static final String KIND = "plan.report_use";
    private static final long LEAD_SECONDS = Duration.ofMinutes(10).toSeconds();
    private static final long MAX_WAIT_SECONDS = Duration.ofDays(1).toSeconds();
    private static final List<Limit> MEASURED = List.of(
            Limit.CONNECTIONS,
            Limit.STORAGE_BYTES,
            Limit.MEMORY_BYTES,
            Limit.ARCHIVE_BYTES,
            Limit.STREAMS,
            Limit.CONSUMERS,
            Limit.IMPORTS,
            Limit.EXPORTS);

    private final Billing billing;
    private final PlanFitting fitting;
    private final Tenancy tenancy;
    private final DueTasks due;
    private final ObjectMapper json;
    private final Ids ids;
    private final Clock clock;

    UseReports(
            Billing billing,
            PlanFitting fitting,
            Tenancy tenancy,
            DueTasks due,
            ObjectMapper json,
            Ids ids,
            Clock clock) {
        this.billing = billing;
        this.fitting = fitting;
        this.tenancy = tenancy;
        this.due = due;
        this.json = json;
        this.ids = ids;
        this.clock = clock;
    }

    /** The limits under another plan, and the accounts' use if that plan lowers any. */
    record Outlook(Allowance target, boolean lowers, Map<String, AccountUse.Use> measured) {}

    /** Empty if billing does not know the plan, which the call that follows explains. */
    Optional<Outlook> beforeChoosing(String orgId, String plan) {
        Billing.Answer answer = billing.call(call("GET", orgId, "target").withQuery(Map.of("plan", plan)));
        if (!answer.ok()) {
            return Optional.empty();
        }
        JsonNode body = read(answer);
        Allowance target = new Allowance(amounts(body.path("plan_limits")), amounts(body.path("limits")));
        Map<String, AccountUse.Use> measured = Map.of();
        boolean lowers = tenancy.runAs(orgId, scope -> fitting.lowers(scope, target));
        if (lowers) {
            Map<String, Long> inUse = Map.of();
            try {
                measured = fitting.measure(orgId);
                inUse = inUse(orgId, measured);
            } catch (ProblemException away) {
                // After an empty report billing accepts a cancellation, and applies it only once the use is known.
                LOG.infof("the use of %s was not measured: %s", orgId, away.getMessage());
            }
            report(orgId, inUse);
        }
        return Optional.of(new Outlook(target, lowers, measured));
    }

    void reportLater(String orgId) {
        reportIn(orgId, LEAD_SECONDS);
    }

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public void run(DueTasks.Task task) {
        if (!billing.configured()) {
            return;
        }
        String orgId = task.orgId();
        JsonNode dueIn = report(orgId, inUse(orgId, fitting.measure(orgId))).path("due_in_seconds");
        if (dueIn.isNumber()) {
            reportIn(orgId, Math.clamp(dueIn.asLong() - LEAD_SECONDS, LEAD_SECONDS, MAX_WAIT_SECONDS));
        }
    }

    private void reportIn(String orgId, long seconds) {
        tenancy.runAs(orgId, scope -> {
            due.add(scope, KIND, orgId, "", clock.instant().plusSeconds(seconds));
            return null;
        });
    }

    private Map<String, Long> inUse(String orgId, Map<String, AccountUse.Use> measured) {
        Amounts inUse = tenancy.runAs(orgId, scope -> fitting.inUse(scope, measured));
        return MEASURED.stream().collect(Collectors.toMap(Limit::code, limit -> Amounts.toWire(inUse.get(limit))));
    }

    private JsonNode report(String orgId, Map<String, Long> inUse) {
        byte[] body = json.valueToTree(Map.of("in_use", inUse)).toString().getBytes(StandardCharsets.UTF_8);
        return read(billing.call(call("PUT", orgId, "in-use").withBody(body)));
    }

    private Billing.Call call(String method, String orgId, String below) {
        return Billing.Call.of(
                new AccountService.Reason("system:plans", "subscription.fit", ids.next("req")),
                method,
                TenantBilling.path(orgId, "subscription", below));
    }

    private JsonNode read(Billing.Answer answer) {
        if (!answer.ok()) {
            throw Billing.away();
        }
        try {
            return json.readTree(answer.body());
        } catch (IOException notJson) {
            throw new UncheckedIOException("billing's answer is not JSON", notJson);
        }
    }

    private static Amounts amounts(JsonNode named) {
        Map<String, Long> limits = new HashMap<>();
        named.forEachEntry((name, value) -> limits.put(name, value.asLong()));
        return Amounts.fromWire(Entitlement.complete(limits));
    }
}
