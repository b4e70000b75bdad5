package io.penstock.controlplane.delivery.deadletter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.delivery.consumer.Consumers;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.controlplane.platform.web.Idempotency;
import io.penstock.controlplane.platform.web.Requires;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.function.Supplier;

/** What a consumer does with dead letters: setting them up and redriving them. */
@Path("/v1/accounts/{account}/streams/{stream}/consumers/{consumer}/actions")
@Produces("application/json")
@RunOnVirtualThread
public class DeadLetterActionResource {
    private final Consumers consumers;
    private final DeadLetterSetups setups;
    private final Redrives redrives;
    private final Bodies bodies;
    private final Idempotency idempotency;

    DeadLetterActionResource(
            Consumers consumers, DeadLetterSetups setups, Redrives redrives, Bodies bodies, Idempotency idempotency) {
        this.consumers = consumers;
        this.setups = setups;
        this.redrives = redrives;
        this.bodies = bodies;
        this.idempotency = idempotency;
    }

    /** How to set dead letters up; every field has a default. */
    public record DeadLetterSetup(
            String subject,
            String deadLetterStream,
            @Min(value = 1, message = "1 at least") Long maxDeliver,

            @Min(value = -1, message = "bytes, or -1 for no limit")
            Long maxBytes) {}

    /** Where the dead letters go now. */
    public record DeadLetterSetupResult(
            String subject, String deadLetterStream, boolean streamCreated, JsonNode consumer) {}

    /** Which dead letters to redrive, how fast and where. */
    public record RedriveRequest(
            List<String> sequences,
            Boolean all,
            @Min(value = 1, message = "1 at least") Integer rate,
            String subject) {}

    @POST
    @Requires(Permission.CONSUMERS_WRITE)
    @Path("/set-up-dead-letters")
    @Consumes("application/json")
    public Response setUp(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        DeadLetterSetup form = bodies.read(body, DeadLetterSetup.class);
        JsonNode info = consumers.find(account, stream, consumer, Permission.CONSUMERS_WRITE);
        return dryRun
                ? Response.ok(setups.run(account, info, form, true)).build()
                : once(body, () -> setups.run(account, info, form, false));
    }

    @POST
    @Requires(Permission.CONSUMERS_WRITE)
    @Path("/redrive")
    @Consumes("application/json")
    public Response redrive(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        RedriveRequest form = bodies.read(body, RedriveRequest.class);
        JsonNode info = consumers.find(account, stream, consumer, Permission.CONSUMERS_WRITE);
        ObjectNode request = redrives.request(account, form);
        return dryRun
                ? Response.ok(redrives.count(account, info, request)).build()
                : once(body, () -> redrives.start(account, info, request));
    }

    @POST
    @Requires(Permission.CONSUMERS_WRITE)
    @Path("/cancel-redrive")
    @Consumes("application/json")
    public Response cancel(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        bodies.nothing(body);
        JsonNode info = consumers.find(account, stream, consumer, Permission.CONSUMERS_WRITE);
        return dryRun
                ? Response.ok(redrives.tryCancel(account, info)).build()
                : once(body, () -> redrives.cancel(account, info));
    }

    private Response once(byte[] body, Supplier<Object> work) {
        return idempotency.once(body, () -> {
            Object done = work.get();
            return new Idempotency.Answer(200, done, done, null, null);
        });
    }
}
