package io.penstock.controlplane.delivery.deadletter;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.StreamSubjects;
import io.penstock.support.problem.ProblemException;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.controlplane.platform.web.Idempotency;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.stream.MessageResource;
import io.penstock.controlplane.streams.stream.Messages;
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
import java.util.List;
import java.util.Map;

/** The dead letters of an account. */
@Path("/v1")
@Produces("application/json")
@RunOnVirtualThread
public class DeadLetterResource {
    private static final int MAX_PAGE = 100;

    private final DeadLetterPlaces places;
    private final DeadLetters letters;
    private final Paging paging;
    private final Bodies bodies;
    private final Idempotency idempotency;

    DeadLetterResource(
            DeadLetterPlaces places, DeadLetters letters, Paging paging, Bodies bodies, Idempotency idempotency) {
        this.places = places;
        this.letters = letters;
        this.paging = paging;
        this.bodies = bodies;
        this.idempotency = idempotency;
    }

    /** A message that a consumer gave up on. */
    public record DeadLetter(
            String deadLetterStream,
            String seq,
            String time,
            String deadLetterSubject,
            String reason,
            String detail,
            long deliveries,
            String stream,
            String consumer,
            String subject,
            String streamSeq,
            Map<String, List<String>> headers,
            long size,
            Messages.Payload payload) {}

    /** Which dead letters to delete. */
    public record DiscardRequest(
            @NotNull(message = "a stream is needed") String deadLetterStream,
            List<String> sequences,
            Boolean all,
            String stream,
            String consumer,

            @Pattern(regexp = "\\d{1,18}", message = "a sequence as a string of digits")
            String startSeq) {}

    /** {@code nextSeq} is null when the stream was searched to its end. */
    public record DiscardResult(String discarded, String nextSeq) {}

    @GET
    @Requires(Permission.CONSUMERS_READ)
    @Path("/accounts/{account}/dead-letter-consumers")
    public Paging.Page<ObjectNode> consumers(@PathParam("account") String account, @Context UriInfo uri) {
        Window window = paging.window(uri, MAX_PAGE);
        StreamSubjects.Page<ObjectNode> page = places.consumers(account, window);
        return paging.page(window, page.rows(), page.next());
    }

    @GET
    @Requires(Permission.MESSAGES_READ)
    @Path("/accounts/{account}/dead-letters")
    public Paging.Page<DeadLetter> list(
            @PathParam("account") String account,
            @QueryParam("stream") String stream,
            @QueryParam("consumer") String consumer,
            @QueryParam("reason") String reason,
            @QueryParam("dead_letter_stream") String deadLetterStream,
            @QueryParam("max_payload") String maxPayload,
            @Context UriInfo uri) {
        Window window = paging.window(uri, MAX_PAGE);
        int preview = MessageResource.preview(maxPayload);
        if (reason != null && !List.of("max_deliver", "terminated").contains(reason)) {
            throw ProblemException.invalidQuery("reason", "max_deliver or terminated");
        }
        DeadLetterFilter filter = new DeadLetterFilter(stream, consumer, reason);
        List<DeadLetterPlaces.Place> where = deadLetterStream == null
                ? places.of(account, filter, Permission.MESSAGES_READ)
                : List.of(places.in(account, deadLetterStream, filter, Permission.MESSAGES_READ));
        StreamSubjects.Page<DeadLetter> page = letters.list(account, where, filter, window, preview);
        return paging.page(window, page.rows(), page.next());
    }

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Path("/accounts/{account}/dead-letters/actions/discard")
    @Consumes("application/json")
    public Response discard(@PathParam("account") String account, @QueryParam("dry_run") boolean dryRun, byte[] body) {
        DiscardRequest form = bodies.read(body, DiscardRequest.class);
        Selection selection = Selection.of(form.sequences(), form.all());
        DeadLetterFilter filter = new DeadLetterFilter(form.stream(), form.consumer(), null);
        DeadLetterPlaces.Place place = places.in(account, form.deadLetterStream(), filter, Permission.STREAMS_WRITE);
        long from = form.startSeq() == null ? 1 : Long.parseLong(form.startSeq());
        if (dryRun) {
            return Response.ok(letters.discard(account, place, filter, selection, from, true))
                    .build();
        }
        return idempotency.once(body, () -> {
            DiscardResult done = letters.discard(account, place, filter, selection, from, false);
            return new Idempotency.Answer(200, done, done, null, null);
        });
    }
}
