package io.penstock.controlplane.commerce.staff;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.accountservice.AccountService.ClusterCommand;
import io.penstock.controlplane.clients.accountservice.AccountService.Reason;
import io.penstock.controlplane.clients.command.Answer;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Staff;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.HttpHeaders;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.function.Function;
import org.jboss.resteasy.reactive.RestResponse;

/** The balancer and kept items of each region. Only account-service can reach them, through the system account. */
@Path("/v1/staff/clusters")
@Tag("staff")
@Produces("application/json")
@RunOnVirtualThread
public class BalancerResource {
    private static final int MAX_NODE_CHARACTERS = 255;

    private final AccountService accountService;
    private final StaffAudit audit;
    private final Commands commands;
    private final Caller caller;

    BalancerResource(AccountService accountService, StaffAudit audit, Commands commands, Caller caller) {
        this.accountService = accountService;
        this.audit = audit;
        this.commands = commands;
        this.caller = caller;
    }

    /** A node, and why its drain starts or ends. */
    @Schema(input = true)
    public record DrainRequest(
            @NotBlank @Size(max = MAX_NODE_CHARACTERS) String node,

            @Doc("For the staff audit log.") @NotBlank @Size(max = TenantResource.MAX_NOTE_CHARACTERS)
            String note) {}

    @GET
    @Staff
    @Endpoint(id = "getStaffClusters", summary = "Read the balancer's plan in each region")
    @Returns(schema = "StaffClusters")
    public JsonNode clusters() {
        return call("clusters.read", accountService::clusters);
    }

    @GET
    @Staff
    @Path("/kept-items")
    @Endpoint(id = "getStaffKeptItems", summary = "Read what the nodes of each region keep aside")
    @Returns(schema = "StaffKeptItems")
    public JsonNode keptItems() {
        return call("kept_items.read", accountService::keptItems);
    }

    @POST
    @Staff
    @Path("/{region}/actions/pause")
    @Consumes("application/json")
    @Endpoint(id = "pauseBalancer", summary = "Pause the balancer", parameters = "IdemKey")
    @Returns(schema = "StaffCluster")
    public RestResponse<JsonNode> pauseBalancer(
            @PathParam("region") String region, Body<TenantResource.StaffNote> body) {
        TenantResource.StaffNote form = body.read();
        return change(new ClusterCommand(region, "pause", ""), "balancer.paused", form, body.bytes());
    }

    @POST
    @Staff
    @Path("/{region}/actions/resume")
    @Consumes("application/json")
    @Endpoint(id = "resumeBalancer", summary = "Resume the balancer", parameters = "IdemKey")
    @Returns(schema = "StaffCluster")
    public RestResponse<JsonNode> resumeBalancer(
            @PathParam("region") String region, Body<TenantResource.StaffNote> body) {
        TenantResource.StaffNote form = body.read();
        return change(new ClusterCommand(region, "resume", ""), "balancer.resumed", form, body.bytes());
    }

    @POST
    @Staff
    @Path("/{region}/actions/drain")
    @Consumes("application/json")
    @Endpoint(id = "drainNode", summary = "Move all replicas and streams off a node", parameters = "IdemKey")
    @Returns(schema = "StaffCluster")
    public RestResponse<JsonNode> drainNode(@PathParam("region") String region, Body<DrainRequest> body) {
        DrainRequest form = body.read();
        return change(new ClusterCommand(region, "drain", form.node()), "node.drain_started", form, body.bytes());
    }

    @POST
    @Staff
    @Path("/{region}/actions/cancel-drain")
    @Consumes("application/json")
    @Endpoint(id = "cancelDrain", summary = "Let a draining node take data again", parameters = "IdemKey")
    @Returns(schema = "StaffCluster")
    public RestResponse<JsonNode> cancelDrain(@PathParam("region") String region, Body<DrainRequest> body) {
        DrainRequest form = body.read();
        return change(
                new ClusterCommand(region, "cancel_drain", form.node()), "node.drain_cancelled", form, body.bytes());
    }

    private RestResponse<JsonNode> change(ClusterCommand command, String action, Object form, byte[] body) {
        return commands.of(() -> {
                    String event = audit.begin("", action, form, Map.of("region", command.region()));
                    try {
                        JsonNode cluster = call(action, why -> accountService.changeCluster(why, command));
                        audit.end(event, true);
                        return cluster;
                    } catch (ProblemException problem) {
                        if (problem.code().status() < 500) {
                            audit.end(event, false);
                        }
                        throw problem;
                    }
                })
                .once(body)
                .answer(cluster -> Answer.of(200, cluster).withEtag(null));
    }

    private JsonNode call(String action, Function<Reason, JsonNode> call) {
        try {
            return call.apply(caller.reason(action));
        } catch (UncheckedIOException e) {
            throw ProblemException.of(
                            ErrorCode.UNAVAILABLE, "account-service or the cluster's metadata leader does not answer.")
                    .header(HttpHeaders.RETRY_AFTER, "5");
        }
    }
}
