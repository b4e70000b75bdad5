package io.penstock.controlplane.monitoring.advisor;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.monitoring.history.Samples;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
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
import org.jboss.resteasy.reactive.RestResponse;

/** The state of an account's advisor, and its thresholds. */
@Path("/v1/accounts/{account}/advisor")
@Tag("advisor")
@Produces("application/json")
@RunOnVirtualThread
public class AdvisorResource {
    private final AccountAccess access;
    private final AdvisorStates states;
    private final Advisor advisor;
    private final Samples samples;
    private final Commands commands;

    AdvisorResource(AccountAccess access, AdvisorStates states, Advisor advisor, Samples samples, Commands commands) {
        this.access = access;
        this.states = states;
        this.advisor = advisor;
        this.samples = samples;
        this.commands = commands;
    }

    /** The counts are of the findings that the caller may see. */
    @Schema
    public record AdvisorStatus(
            @Nullable @Doc("Null before the first check.") Instant checkedAt,
            @Doc("Whether the last check saw everything.") boolean complete,
            long critical,
            long warning,
            long info,
            long dismissed,
            @Doc("Findings beyond the 1,000 worst.") int omitted,
            AdvisorSettings settings) {}

    /** Windows and thresholds, as they are shown. */
    @Schema
    public record AdvisorSettings(
            @Doc("How long an event such as a dropped message counts. From 1s to 24h; the default is 15m.")
            String window,

            @Doc("Redeliveries within the window that make a storm. The default is 100.")
            long stormRedeliveries,

            @Doc("Reconnects within the window that make an edge site flap. At most 100; the default is 3.")
            long flappingReconnects,

            @Doc("How long a consumer may hold an interest stream's messages unread. The default is 24h.")
            String abandonedAfter,

            @Doc("How long a credential may go without a connection. The default is 720h.")
            String unusedAfter,

            @Doc("How early a credential's expiry is reported. The default is 336h.")
            String expiringWithin,

            @Doc("How long an edge site may be disconnected, or a stalled mirror or source behind. The "
                    + "default is 2m.")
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
    @Schema(input = true)
    public record AdvisorSettingsPatch(
            @Nullable @Doc("How long an event such as a dropped message counts. From 1s to 24h; the default is 15m.")
            String window,

            @Nullable @Doc("Redeliveries within the window that make a storm. The default is 100.")
            Long stormRedeliveries,

            @Nullable @Doc("Reconnects within the window that make an edge site flap. At most 100; the default is 3.")
            Long flappingReconnects,

            @Nullable @Doc("How long a consumer may hold an interest stream's messages unread. The default is 24h.")
            String abandonedAfter,

            @Nullable @Doc("How long a credential may go without a connection. The default is 720h.")
            String unusedAfter,

            @Nullable @Doc("How early a credential's expiry is reported. The default is 336h.")
            String expiringWithin,

            @Nullable
            @Doc("How long an edge site may be disconnected, or a stalled mirror or source behind. The "
                    + "default is 2m.")
            String outageAfter) {}

    @GET
    @Requires(Permission.STREAMS_READ)
    @Endpoint(id = "getAdvisor", summary = "Count the findings and read the advisor's settings")
    public AdvisorStatus get(@PathParam("account") String account) {
        samples.wake(access.require(account).orgId(), account);
        return status(account);
    }

    @POST
    @Requires(Permission.STREAMS_READ)
    @Path("/actions/check")
    @Consumes("application/json")
    @Endpoint(
            id = "checkAdvisor",
            summary = "Check the account now",
            description = "The advisor also checks after each sample of the account.")
    public AdvisorStatus check(@PathParam("account") String account, Body<Void> body) {
        body.requireEmpty();
        advisor.check(access.require(account).orgId(), account);
        return status(account);
    }

    @PATCH
    @Requires(Permission.ACCOUNTS_WRITE)
    @Path("/settings")
    @Consumes({"application/merge-patch+json", "application/json"})
    @Endpoint(id = "updateAdvisorSettings", summary = "Change the advisor's windows and thresholds")
    public RestResponse<AdvisorSettings> update(@PathParam("account") String account, Body<AdvisorSettingsPatch> body) {
        body.read();
        ObjectNode patch = body.object();
        return commands.inTransaction(account, scope -> {
                    access.check(scope, account);
                    AdvisorStateEntity row = states.lock(scope, account);
                    Thresholds before = Thresholds.of(states.settings(row));
                    ObjectNode own = states.settings(row).setAll(patch);
                    Thresholds after = Thresholds.of(own);
                    row.settings = own.toString();
                    Outcome<AdvisorSettings> outcome = Outcome.of(AdvisorSettings.of(after));
                    String path = "/v1/accounts/" + account + "/advisor";
                    return after.equals(before)
                            ? outcome
                            : outcome.audited("advisor.updated", path, Map.of("settings", outcome.after()));
                })
                .ok();
    }

    private AdvisorStatus status(String account) {
        return access.require(account, (scope, _) -> {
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
