package io.penstock.controlplane.streams.counter;

import io.penstock.controlplane.clients.broker.StreamSubjects;
import io.penstock.controlplane.clients.command.DryRuns;
import io.penstock.support.problem.ProblemException;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.controlplane.platform.web.Idempotency;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.stream.PublishChecks;
import io.penstock.controlplane.streams.stream.Publishing;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.math.BigInteger;
import java.util.Map;

/** Counters. Each is a subject of a stream with {@code allow_msg_counter}, whose last message has the total. */
@Path("/v1/accounts/{account}/streams/{stream}/counters")
@Produces("application/json")
@RunOnVirtualThread
public class CounterResource {
    private static final int MAX_PAGE = 100;

    private final StreamAccess access;
    private final Counters counters;
    private final Paging paging;
    private final Bodies bodies;
    private final Idempotency idempotency;

    CounterResource(StreamAccess access, Counters counters, Paging paging, Bodies bodies, Idempotency idempotency) {
        this.access = access;
        this.counters = counters;
        this.paging = paging;
        this.bodies = bodies;
        this.idempotency = idempotency;
    }

    /** A counter's total. */
    public record Counter(String subject, String value, String seq, String updatedAt) {}

    /** What to add. */
    public record CounterAdd(
            @NotNull(message = "a subject is needed") String subject,

            @NotNull(message = "an increment is needed")
            @Pattern(
                    regexp = " *[+-]?[0-9]{1,1000} *",
                    message = "a whole number as a string, such as \"5\" or \"-1\", without separators")
            String increment) {}

    @GET
    @Requires(Permission.MESSAGES_READ)
    public Paging.Page<Counter> list(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @QueryParam("filter") String filter,
            @Context UriInfo uri) {
        Window window = paging.window(uri, MAX_PAGE);
        StreamSubjects.Page<Counter> page =
                counters.list(find(account, stream, Permission.MESSAGES_READ), Publishing.filter(filter), window);
        return paging.page(window, page.rows(), page.next());
    }

    @GET
    @Requires(Permission.MESSAGES_READ)
    @Path("/{subject:.+}")
    public Counter get(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("subject") String subject) {
        return counters.get(find(account, stream, Permission.MESSAGES_READ), Publishing.inPath(subject))
                .orElseThrow(ProblemException::notFound);
    }

    @POST
    @Requires(Permission.MESSAGES_WRITE)
    @Consumes("application/json")
    public Response add(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        CounterAdd form = bodies.read(body, CounterAdd.class);
        StreamAccess.Found found = find(account, stream, Permission.MESSAGES_WRITE);
        Publishing.requireStored(found, "subject", form.subject());
        if (dryRun) {
            PublishChecks.requireAcceptedBy(found.info(), 0);
            return Response.ok(DryRuns.action(Map.of("entries", 1L))).build();
        }
        return idempotency.once(body, () -> {
            Counter after = counters.add(
                    found, form.subject(), new BigInteger(form.increment().strip()));
            return new Idempotency.Answer(200, after, after, null, null);
        });
    }

    private StreamAccess.Found find(String account, String stream, Permission permission) {
        StreamAccess.Found found = access.find(account, stream, permission);
        Publishing.requireSwitch(found, "allow_msg_counter");
        return found;
    }
}
