package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.monitoring.advisor.Codes;
import io.penstock.controlplane.monitoring.advisor.FindingKind;
import io.penstock.controlplane.monitoring.advisor.StoredJson;
import io.penstock.controlplane.monitoring.advisor.Target;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;

/** An account's alerts, open and resolved. */
@Path("/v1/accounts/{account}/alerts")
@Tag("alerts")
@Produces("application/json")
@RunOnVirtualThread
public class AlertResource {
    private final AccountAccess access;
    private final AlertRepository rows;
    private final StoredJson json;
    private final Paging paging;

    AlertResource(AccountAccess access, AlertRepository rows, StoredJson json, Paging paging) {
        this.access = access;
        this.rows = rows;
        this.json = json;
        this.paging = paging;
    }

    /** An alert as it is shown and sent. */
    @Schema
    public record Alert(
            @Doc(id = "alrt") String id,
            String accountId,
            String ruleId,
            String ruleName,
            @Doc("A kind of finding or a metric.") String kind,
            Target target,
            @Doc(values = {"pending", "firing", "resolved"}) String state,
            String title,
            @Doc("The figures at the time it fired.") String detail,
            Instant since,
            @Nullable Instant firedAt,
            @Nullable Instant resolvedAt,

            @Nullable @Doc(values = {"recovered", "dismissed", "deleted", "rule_changed"})
            String resolution) {}

    @GET
    @Requires(Permission.STREAMS_READ)
    @Endpoint(id = "listAlerts", summary = "List alerts, newest first")
    public Paging.Page<Alert> list(
            @PathParam("account") String account,
            @QueryParam("filter[state]") @Doc(values = {"open", "pending", "firing", "resolved"}) String state,
            @Context UriInfo uri) {
        Window window = paging.window(uri);
        List<AlertEntity.State> states = states(state);
        return access.require(account, (scope, _) -> {
            List<String> hidden = Arrays.stream(FindingKind.values())
                    .filter(kind -> !scope.rights().allows(kind.read(), scope.projectId()))
                    .map(FindingKind::code)
                    .toList();
            return paging.page(
                    window, rows.newest(scope, account, states, hidden, window), row -> row.id, row -> view(row, json));
        });
    }

    static Alert view(AlertEntity row, StoredJson json) {
        return new Alert(
                row.id,
                row.accountId,
                row.ruleId,
                row.ruleName,
                row.kind,
                json.read(row.target, Target.class),
                Codes.of(row.state),
                row.title,
                row.detail,
                row.since,
                row.firedAt,
                row.resolvedAt,
                Codes.of(row.resolution));
    }

    private static List<AlertEntity.State> states(String filter) {
        if (filter == null) {
            return List.of(AlertEntity.State.values());
        }
        return "open".equals(filter)
                ? List.of(AlertEntity.State.PENDING, AlertEntity.State.FIRING)
                : List.of(Codes.find(AlertEntity.State.class, filter)
                        .orElseThrow(() ->
                                ProblemException.invalidQuery("filter[state]", "open, pending, firing or resolved")));
    }
}
