package io.penstock.controlplane.commerce.staff;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.accountservice.AccountService.ClusterCommand;
import io.penstock.controlplane.clients.accountservice.AccountService.Reason;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.controlplane.platform.web.Idempotency;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Staff;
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
import jakarta.ws.rs.core.Response;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.function.Function;

/** The balancer of each region's cluster. Only account-service can reach it, through the system account. */
@Path("/v1/staff/clusters")
@Produces("application/json")
@RunOnVirtualThread
public class BalancerResource {
    private static final int MAX_NODE_CHARACTERS = 255;

    private final AccountService accountService;
    private final StaffAudit audit;
    private final Bodies bodies;
    private final Idempotency idempotency;
    private final RequestInfo request;

    BalancerResource(
            AccountService accountService,
            StaffAudit audit,
            Bodies bodies,
            Idempotency idempotency,
            RequestInfo request) {
        this.accountService = accountService;
        this.audit = audit;
        this.bodies = bodies;
        this.idempotency = idempotency;
        this.request = request;
    }

    /** A node, and why its drain starts or ends. */
    public record DrainRequest(
            @NotBlank @Size(max = MAX_NODE_CHARACTERS) String node,

            @NotBlank @Size(max = TenantResource.MAX_NOTE_CHARACTERS)
            String note) {}

    @GET
    @Staff
    public JsonNode clusters() {
        return call("clusters.read", accountService::clusters);
    }

    @POST
    @Staff
    @Path("/{region}/actions/pause")
    @Consumes("application/json")
    public Response pauseBalancer(@PathParam("region") String region, byte[] body) {
        TenantResource.StaffNote form = bodies.read(body, TenantResource.StaffNote.class);
        return change(new ClusterCommand(region, "pause", ""), "balancer.paused", form, body);
    }

    @POST
    @Staff
    @Path("/{region}/actions/resume")
    @Consumes("application/json")
    public Response resumeBalancer(@PathParam("region") String region, byte[] body) {
        TenantResource.StaffNote form = bodies.read(body, TenantResource.StaffNote.class);
        return change(new ClusterCommand(region, "resume", ""), "balancer.resumed", form, body);
    }

    @POST
    @Staff
    @Path("/{region}/actions/drain")
    @Consumes("application/json")
    public Response drainNode(@PathParam("region") String region, byte[] body) {
        DrainRequest form = bodies.read(body, DrainRequest.class);
        return change(new ClusterCommand(region, "drain", form.node()), "node.drain_started", form, body);
    }

    @POST
    @Staff
    @Path("/{region}/actions/cancel-drain")
    @Consumes("application/json")
    public Response cancelDrain(@PathParam("region") String region, byte[] body) {
        DrainRequest form = bodies.read(body, DrainRequest.class);
        return change(new ClusterCommand(region, "cancel_drain", form.node()), "node.drain_cancelled", form, body);
    }

    private Response change(ClusterCommand command, String action, Object form, byte[] body) {
        return idempotency.once(body, () -> {
            String event = audit.begin("", action, form, Map.of("region", command.region()));
            try {
                JsonNode cluster = call(action, why -> accountService.changeCluster(why, command));
                audit.end(event, true);
                return new Idempotency.Answer(200, cluster, cluster, null, null);
            } catch (ProblemException problem) {
                if (problem.code().status() < 500) {
                    audit.end(event, false);
                }
                throw problem;
            }
        });
    }

    private JsonNode call(String action, Function<Reason, JsonNode> call) {
        try {
            return call.apply(new Reason(request.principal().userId(), action, request.requestId()));
        } catch (UncheckedIOException e) {
            throw ProblemException.of(
                            ErrorCode.UNAVAILABLE, "account-service or the cluster's metadata leader does not answer.")
                    .header(HttpHeaders.RETRY_AFTER, "5");
        }
    }
}
