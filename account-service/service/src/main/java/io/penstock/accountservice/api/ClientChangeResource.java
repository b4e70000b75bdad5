package io.penstock.accountservice.api;

import io.penstock.accountservice.changes.ChangeQueue;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;
import java.util.List;

/** What NATS clients changed, for the control plane to carry to the tenants' audit logs. */
@Path("/internal/v1/client-changes")
@RunOnVirtualThread
public class ClientChangeResource {
    private final ChangeQueue queue;

    ClientChangeResource(ChangeQueue queue) {
        this.queue = queue;
    }

    /** The oldest changes that are not acknowledged. */
    public record Page(List<ChangeQueue.Entry> data) {}

    /** The changes that the control plane has recorded. */
    public record Acknowledgement(List<String> ids) {}

    @GET
    public Page oldest() {
        return new Page(queue.oldest());
    }

    @POST
    @Path("/actions/acknowledge")
    public Response acknowledge(Acknowledgement request) {
        queue.acknowledge(request == null ? null : request.ids());
        return Response.noContent().build();
    }
}
