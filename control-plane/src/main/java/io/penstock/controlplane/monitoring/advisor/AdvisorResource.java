package io.penstock.controlplane.monitoring.advisor;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.monitoring.history.Samples;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PATCH;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The state of an account's advisor, and its thresholds. */
@Path("/v1/accounts/{account}/advisor")
@Produces("application/json")
@RunOnVirtualThread
public class AdvisorResource {
    private final AccountAccess access;
    private final AdvisorStates states;
    private final Advisor advisor;
    private final Samples samples;
    private final Bodies bodies;
    private final Audit audit;

    AdvisorResource(
            AccountAccess access, AdvisorStates states, Advisor advisor, Samples samples, Bodies bodies, Audit audit) {
        this.access = access;
        this.states = states;
        this.advisor = advisor;
        this.samples = samples;
        this.bodies = bodies;
        this.audit = audit;
    }

    /** The counts are of the findings that the caller may see. */
    public record AdvisorStatus(
            Instant checkedAt,
            boolean complete,
            long critical,
            long warning,
            long info,
            long dismissed,
            int omitted,
            AdvisorSettings settings) {}

    /** Windows and thresholds, as they are shown. */
    public record AdvisorSettings(
            String window,
            long stormRedeliveries,
            long flappingReconnects,
            String abandonedAfter,
            String unusedAfter,
            String expiringWithin,
            String outageAfter) {
        static AdvisorSettings of(Thresholds set) {
            return new AdvisorSettings(
                    Spans.text(set.window()),
                    set.stormRedeliveries(),
                    set.flappingReconnects(),
                    Spans.text(set.abandonedAfter()),
                    Spans.text(set.unusedAfter()),
                    Spans.text(set.expiringWithin()),
                    Spans.text(set.outageAfter()));
        }
    }

    /** Null gives a setting its default. */
    public record AdvisorSettingsPatch(
            String window,
            Long stormRedeliveries,
            Long flappingReconnects,
            String abandonedAfter,
            String unusedAfter,
            String expiringWithin,
            String outageAfter) {}

    @GET
    @Requires(Permission.STREAMS_READ)
    public AdvisorStatus get(@PathParam("account") String account) {
        samples.wake(access.require(account, Permission.STREAMS_READ).orgId(), account);
        return status(account);
    }

    @POST
    @Requires(Permission.STREAMS_READ)
    @Path("/actions/check")
    @Consumes("application/json")
    public AdvisorStatus check(@PathParam("account") String account, byte[] body) {
        bodies.nothing(body);
        advisor.check(access.require(account, Permission.STREAMS_READ).orgId(), account);
        return status(account);
    }

    @PATCH
    @Requires(Permission.ACCOUNTS_WRITE)
    @Path("/settings")
    @Consumes({"application/merge-patch+json", "application/json"})
    public AdvisorSettings update(@PathParam("account") String account, byte[] body) {
        bodies.read(body, AdvisorSettingsPatch.class);
        ObjectNode patch = bodies.object(body);
        return access.require(account, Permission.ACCOUNTS_WRITE, (scope, _) -> {
            AdvisorStateEntity row = states.lock(scope, account);
            Thresholds before = Thresholds.of(states.settings(row));
            ObjectNode own = states.settings(row).setAll(patch);
            Thresholds after = Thresholds.of(own);
            row.settings = own.toString();
            if (!after.equals(before)) {
                audit.success(
                        scope,
                        "advisor.updated",
                        "/v1/accounts/" + account + "/advisor",
                        Map.of("settings", AdvisorSettings.of(after)));
            }
            return AdvisorSettings.of(after);
        });
    }

    private AdvisorStatus status(String account) {
        return access.require(account, Permission.STREAMS_READ, (scope, _) -> {
            AdvisorStateEntity row = states.read(account);
            List<Review.Entry> visible = FindingResource.visible(scope, states.entries(row));
            Map<Finding.Severity, Long> open = visible.stream()
                    .filter(entry -> entry.dismissal() == null)
                    .collect(Collectors.groupingBy(entry -> entry.finding().severity(), Collectors.counting()));
            return new AdvisorStatus(
                    row.checkedAt,
                    row.complete,
                    open.getOrDefault(Finding.Severity.CRITICAL, 0L),
                    open.getOrDefault(Finding.Severity.WARNING, 0L),
                    open.getOrDefault(Finding.Severity.INFO, 0L),
                    visible.stream().filter(entry -> entry.dismissal() != null).count(),
                    row.omitted,
                    AdvisorSettings.of(Thresholds.of(states.settings(row))));
        });
    }
}
