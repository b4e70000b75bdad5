package io.penstock.controlplane.streams.counter;

import io.penstock.controlplane.clients.broker.StreamSubjects;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.stream.PublishChecks;
import io.penstock.controlplane.streams.stream.Publishing;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.support.problem.ProblemException;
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
import jakarta.ws.rs.core.UriInfo;
import java.math.BigInteger;
import org.jboss.resteasy.reactive.RestResponse;

/** Counters. Each is a subject of a stream with {@code allow_msg_counter}, whose last message has the total. */
@Path("/v1/accounts/{account}/streams/{stream}/counters")
@Tag("streams")
@Produces("application/json")
@RunOnVirtualThread
public class CounterResource {
    private static final int MAX_PAGE = 100;

    private final StreamAccess access;
    private final Counters counters;
    private final Paging paging;
    private final Commands commands;

    CounterResource(StreamAccess access, Counters counters, Paging paging, Commands commands) {
        this.access = access;
        this.counters = counters;
        this.paging = paging;
        this.commands = commands;
    }

    /** A counter's total. */
    @Schema
    public record Counter(
            String subject,

            @Doc(value = "A whole number of any size.", pattern = "^[+-]?[0-9]+$")
            String value,

            @Doc(format = "uint64") String seq,
            @Doc(format = "date-time") String updatedAt) {}

    /** What to add. */
    @Schema(input = true)
    public record CounterAdd(
            @Doc(value = "A subject of the stream, without wildcards.", maxLength = 255)
            @NotNull(message = "a subject is needed")
            String subject,

            @Doc(value = "Such as \"5\" or \"-1\"; at most 1000 digits.", pattern = "^[+-]?[0-9]+$")
            @NotNull(message = "an increment is needed")
            @Pattern(
                    regexp = " *[+-]?[0-9]{1,1000} *",
                    message = "a whole number as a string, such as \"5\" or \"-1\", without separators")
            String increment) {}

    @GET
    @Requires(Permission.MESSAGES_READ)
    @Endpoint(
            id = "listCounters",
            summary = "List counters",
            description = "In order of subjects. `page[size]` at most 100.")
    public Paging.Page<Counter> list(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @QueryParam("filter") @Doc("Only these subjects; wildcards allowed.") String filter,
            @Context UriInfo uri) {
        Window window = paging.window(uri, MAX_PAGE);
        StreamSubjects.Page<Counter> page = counters.list(find(account, stream), Publishing.filter(filter), window);
        return paging.page(window, page.rows(), page.next());
    }

    @GET
    @Requires(Permission.MESSAGES_READ)
    @Path("/{subject:.+}")
    @Endpoint(id = "getCounter", summary = "Get a counter")
    public Counter get(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("subject") String subject) {
        return counters.get(find(account, stream), Publishing.inPath(subject)).orElseThrow(ProblemException::notFound);
    }

    @POST
    @Requires(Permission.MESSAGES_WRITE)
    @Consumes("application/json")
    @Endpoint(
            id = "addToCounter",
            summary = "Add to a counter",
            description = "The stream needs `allow_msg_counter`. A counter starts at 0. If the broker's answer was "
                    + "lost, a repeat with the same `Idempotency-Key` within the stream's `duplicate_window` "
                    + "does not add again.",
            dryRun = true,
            parameters = "IdemKey")
    public RestResponse<Counter> add(
            @PathParam("account") String account, @PathParam("stream") String stream, Body<CounterAdd> body) {
        CounterAdd form = body.read();
        StreamAccess.Found found = find(account, stream);
        Publishing.requireStored(found, "subject", form.subject());
        BigInteger increment = new BigInteger(form.increment().strip());
        return commands.of(() -> counters.add(found, form.subject(), increment))
                .plan(() -> PublishChecks.planEntry(found, 0))
                .once(body)
                .ok();
    }

    private StreamAccess.Found find(String account, String stream) {
        StreamAccess.Found found = access.find(account, stream);
        Publishing.requireSwitch(found, "allow_msg_counter");
        return found;
    }
}
