package io.penstock.controlplane.delivery.deadletter;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.StreamSubjects;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.stream.MessageResource;
import io.penstock.controlplane.streams.stream.Messages;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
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
import java.util.List;
import java.util.Map;
import org.jboss.resteasy.reactive.RestResponse;

/** The dead letters of an account. */
@Path("/v1")
@Tag("consumers")
@Produces("application/json")
@RunOnVirtualThread
public class DeadLetterResource {
    private static final int MAX_PAGE = 100;

    private final DeadLetterPlaces places;
    private final DeadLetters letters;
    private final Paging paging;
    private final Commands commands;

    DeadLetterResource(DeadLetterPlaces places, DeadLetters letters, Paging paging, Commands commands) {
        this.places = places;
        this.letters = letters;
        this.paging = paging;
        this.commands = commands;
    }

    /** A message that a consumer gave up on. */
    @Schema
    public record DeadLetter(
            @Doc(schema = "StreamName") String deadLetterStream,

            @Doc(value = "In the dead-letter stream.", format = "uint64")
            String seq,

            @Doc(value = "When it was stored there.", format = "date-time")
            String time,

            String deadLetterSubject,
            @Doc("`max_deliver` or `terminated`.") String reason,

            @Nullable @Doc("The client's reason for terminating it.")
            String detail,

            long deliveries,
            @Doc("Where it came from.") String stream,
            String consumer,
            @Doc("Its original subject.") String subject,

            @Doc(value = "Its original sequence.", format = "uint64")
            String streamSeq,

            @Doc("Without `Penstock-Dead-*`.") Map<String, List<String>> headers,
            @Doc("Payload bytes, whole.") long size,
            Messages.Payload payload) {}

    /** Which dead letters to delete. */
    @Schema(
            input = true,
            description = "Exactly one of `sequences` and `all`. Messages that are no dead letters, or do not match"
                    + " `stream` and `consumer`, are left alone.")
    public record DiscardRequest(
            @Doc(schema = "StreamName") @NotNull(message = "a stream is needed")
            String deadLetterStream,

            @Doc(value = "Sequences in the dead-letter stream.", minItems = 1, maxItems = 1000, format = "uint64")
            List<String> sequences,

            Boolean all,
            @Doc("Only those from this stream.") String stream,
            @Doc("Only those of this consumer.") String consumer,

            @Doc(value = "With `all`: the `next_seq` of the call before.", format = "uint64")
            @Pattern(regexp = "\\d{1,18}", message = "a sequence as a string of digits")
            String startSeq) {}

    /** {@code nextSeq} is null when the stream was searched to its end. */
    @Schema
    public record DiscardResult(
            @Doc(format = "uint64") String discarded,

            @Nullable
            @Doc(
                    value = "One call looks at 1000 messages. Unless this is null, call again with it as `start_seq`.",
                    format = "uint64")
            String nextSeq) {}

    @GET
    @Requires(Permission.CONSUMERS_READ)
    @Path("/accounts/{account}/dead-letter-consumers")
    @Endpoint(
            id = "listDeadLetterConsumers",
            summary = "List the consumers that have dead letters set up",
            description = "In order of streams and names. `page[size]` at most 100.")
    @Returns(schema = "DeadLetterConsumerPage")
    public Paging.Page<ObjectNode> consumers(@PathParam("account") String account, @Context UriInfo uri) {
        Window window = paging.window(uri, MAX_PAGE);
        StreamSubjects.Page<ObjectNode> page = places.consumers(account, window);
        return paging.page(window, page.rows(), page.next());
    }

    @GET
    @Requires(Permission.MESSAGES_READ)
    @Path("/accounts/{account}/dead-letters")
    @Endpoint(
            id = "listDeadLetters",
            summary = "List an account's dead letters",
            description = "By dead-letter stream, and newest first within one. Looks in the streams that take a "
                    + "consumer's `dead_letter_subject`, and in those that `set-up-dead-letters` made, so the "
                    + "dead letters of a deleted consumer stay findable. With `stream` and `consumer` of an "
                    + "existing consumer it looks at that one's subject, and then at the rest of its dead-letter "
                    + "stream. `page[size]` at most 100. A page can be short or empty and still have a next one.")
    public Paging.Page<DeadLetter> list(
            @PathParam("account") String account,
            @QueryParam("stream") @Doc("Only those from this stream.") String stream,
            @QueryParam("consumer") @Doc("Only those of this consumer.") String consumer,
            @QueryParam("reason")
                    @Doc(
                            value = "Only those with this reason.",
                            values = {"max_deliver", "terminated"})
                    String reason,
            @QueryParam("dead_letter_stream") @Doc("Looks only in this stream, which may be any.")
                    String deadLetterStream,
            @QueryParam("max_payload")
                    @Doc(
                            value = "Bytes of payload shown of each message.",
                            type = "integer",
                            minimum = 0,
                            maximum = 1048576,
                            byDefault = "16384")
                    String maxPayload,
            @Context UriInfo uri) {
        Window window = paging.window(uri, MAX_PAGE);
        int preview = MessageResource.preview(maxPayload);
        if (reason != null && !List.of("max_deliver", "terminated").contains(reason)) {
            throw ProblemException.invalidQuery("reason", "max_deliver or terminated");
        }
        DeadLetterFilter filter = places.filter(account, stream, consumer, reason);
        List<DeadLetterPlaces.Place> where =
                deadLetterStream == null ? places.of(account, filter) : places.in(account, deadLetterStream, filter);
        StreamSubjects.Page<DeadLetter> page = letters.list(account, where, filter, window, preview);
        return paging.page(window, page.rows(), page.next());
    }

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Path("/accounts/{account}/dead-letters/actions/discard")
    @Consumes("application/json")
    @Endpoint(
            id = "discardDeadLetters",
            summary = "Discard dead letters",
            description = "A dry run has the same answer and changes nothing.",
            dryRun = true,
            parameters = "IdemKey")
    @Returns(dryRun = "DiscardResult")
    public RestResponse<DiscardResult> discard(@PathParam("account") String account, Body<DiscardRequest> body) {
        DiscardRequest form = body.read();
        Selection selection = Selection.of(form.sequences(), form.all());
        DeadLetterFilter filter = places.filter(account, form.stream(), form.consumer(), null);
        DeadLetterPlaces.Place place = places.whole(account, form.deadLetterStream());
        long from = form.startSeq() == null ? 1 : Long.parseLong(form.startSeq());
        return commands.of(() -> letters.discard(account, place, filter, selection, from, false))
                .plan(() -> letters.discard(account, place, filter, selection, from, true))
                .once(body)
                .ok();
    }
}
