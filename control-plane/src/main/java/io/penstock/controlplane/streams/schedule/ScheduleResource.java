package io.penstock.controlplane.streams.schedule;

import io.penstock.controlplane.clients.broker.StreamSubjects;
import io.penstock.controlplane.clients.command.DryRuns;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.controlplane.platform.web.Idempotency;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.stream.Messages;
import io.penstock.controlplane.streams.stream.PublishChecks;
import io.penstock.controlplane.streams.stream.Publishing;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamForms;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.time.Clock;
import java.util.List;
import java.util.Map;

/** Schedules of a stream with {@code allow_msg_schedules}. */
@Path("/v1/accounts/{account}/streams/{stream}/schedules")
@Produces("application/json")
@RunOnVirtualThread
public class ScheduleResource {
    private static final int MAX_PAGE = 100;

    private final StreamAccess access;
    private final Schedules schedules;
    private final Paging paging;
    private final PublishChecks checks;
    private final Clock clock;
    private final Bodies bodies;
    private final Idempotency idempotency;

    ScheduleResource(
            StreamAccess access,
            Schedules schedules,
            Paging paging,
            PublishChecks checks,
            Clock clock,
            Bodies bodies,
            Idempotency idempotency) {
        this.access = access;
        this.schedules = schedules;
        this.paging = paging;
        this.checks = checks;
        this.clock = clock;
        this.bodies = bodies;
        this.idempotency = idempotency;
    }

    /** A stored schedule. */
    public record Schedule(
            String subject,
            String seq,
            String pattern,
            String timeZone,
            String target,
            String source,
            String ttl,
            boolean rollup,
            String nextAt,
            String createdAt,
            Map<String, List<String>> headers,
            long size,
            Messages.Payload payload) {}

    /** A new schedule. */
    public record ScheduleCreate(
            @NotNull(message = "a subject is needed") String subject,
            @NotNull(message = "a pattern is needed") String pattern,
            @NotNull(message = "a target is needed") String target,
            String timeZone,
            String source,
            String ttl,
            Boolean rollup,
            @Size(max = 64, message = "at most 64 headers") Map<String, String> headers,
            String payload,

            @Pattern(regexp = "utf8|base64", message = "utf8 or base64")
            String encoding,

            Boolean replace) {}

    @GET
    @Requires(Permission.MESSAGES_READ)
    public Paging.Page<Schedule> list(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @QueryParam("filter") String filter,
            @Context UriInfo uri) {
        Window window = paging.window(uri, MAX_PAGE);
        StreamSubjects.Page<Schedule> page =
                schedules.list(find(account, stream, Permission.MESSAGES_READ), Publishing.filter(filter), window);
        return paging.page(window, page.rows(), page.next());
    }

    @POST
    @Requires(Permission.MESSAGES_WRITE)
    @Consumes("application/json")
    public Response create(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        ScheduleCreate form = bodies.read(body, ScheduleCreate.class);
        StreamAccess.Found found = find(account, stream, Permission.MESSAGES_WRITE);
        ScheduleForm.Draft draft = ScheduleForm.draft(found, form);
        boolean replace = Boolean.TRUE.equals(form.replace());
        if (dryRun) {
            long replaced = schedules.toReplace(found, form.subject(), replace);
            ScheduleForm.requireAccepted(found, draft, clock.instant());
            checks.requireAccepted(account, draft.subject(), draft.payload().length);
            return Response.ok(DryRuns.action(Map.of("messages", replaced == 0 ? "0" : "1")))
                    .build();
        }
        return idempotency.onceResuming(
                body,
                earlier -> Idempotency.Answer.created(
                        schedules.create(found, draft, replace, earlier), null, Schedules.path(found, form.subject())));
    }

    @GET
    @Requires(Permission.MESSAGES_READ)
    @Path("/{subject:.+}")
    public Schedule get(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("subject") String subject) {
        return schedules.get(find(account, stream, Permission.MESSAGES_READ), Publishing.inPath(subject));
    }

    @DELETE
    @Requires(Permission.MESSAGES_WRITE)
    @Path("/{subject:.+}")
    public Response cancel(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("subject") String subject,
            @QueryParam("dry_run") boolean dryRun) {
        StreamAccess.Found found = find(account, stream, Permission.MESSAGES_WRITE);
        Messages.Message schedule = schedules.stored(found, Publishing.inPath(subject));
        if (dryRun) {
            StreamForms.requireAllowed(found.info(), "deny_purge");
            return Response.ok(DryRuns.action(Map.of("messages", "1"))).build();
        }
        schedules.cancel(found, schedule);
        return Response.noContent().build();
    }

    private StreamAccess.Found find(String account, String stream, Permission permission) {
        StreamAccess.Found found = access.find(account, stream, permission);
        Publishing.requireSwitch(found, "allow_msg_schedules");
        return found;
    }
}
