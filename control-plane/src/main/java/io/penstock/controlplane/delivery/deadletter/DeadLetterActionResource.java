package io.penstock.controlplane.delivery.deadletter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.delivery.consumer.Consumers;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import java.util.List;
import org.jboss.resteasy.reactive.RestResponse;

/** What a consumer does with dead letters: setting them up and redriving them. */
@Path("/v1/accounts/{account}/streams/{stream}/consumers/{consumer}/actions")
@Tag("consumers")
@Produces("application/json")
@RunOnVirtualThread
public class DeadLetterActionResource {
    private final StreamAccess streams;
    private final Consumers consumers;
    private final DeadLetterSetups setups;
    private final Redrives redrives;
    private final Commands commands;

    DeadLetterActionResource(
            Consumers consumers, DeadLetterSetups setups, Redrives redrives, Commands commands, StreamAccess streams) {
        this.streams = streams;
        this.consumers = consumers;
        this.setups = setups;
        this.redrives = redrives;
        this.commands = commands;
    }

    /** How to set dead letters up; every field has a default. */
    @Schema(input = true)
    public record DeadLetterSetup(
            @Doc(
                    value = "Default: the consumer's `dead_letter_subject`, else `dead.<stream>.<consumer>`, or "
                            + "`dead-<region>.<stream>.<consumer>` outside the home region.",
                    maxLength = 255)
            String subject,

            @Doc(
                    value = "Made, or given the subject, if no stream takes the subject. It is made in the region of "
                            + "the consumer's stream. Default `DEAD_LETTERS`, or `DEAD_LETTERS_<REGION>` outside the "
                            + "home region.",
                    schema = "StreamName")
            String deadLetterStream,

            @Doc("Default: the consumer's, or 5 if that is unlimited.") @Min(value = 1, message = "1 at least")
            Long maxDeliver,

            @Doc("Of a stream that is made. When it is full, dead letters wait.")
            @Min(value = -1, message = "bytes, or -1 for no limit")
            Long maxBytes) {}

    /** Where the dead letters go now. */
    @Schema
    public record DeadLetterSetupResult(
            String subject,
            @Doc(schema = "StreamName") String deadLetterStream,
            boolean streamCreated,
            @Doc(schema = "Consumer") JsonNode consumer) {}

    /** Which dead letters to redrive, how fast and where. */
    @Schema(input = true, description = "Exactly one of `sequences` and `all`.")
    public record RedriveRequest(
            @Doc(value = "Sequences in the dead-letter stream.", minItems = 1, maxItems = 1000, format = "uint64")
            List<String> sequences,

            @Doc("All of this consumer's dead letters.") Boolean all,

            @Doc("Messages a second; without it as fast as they are taken.") @Min(value = 1, message = "1 at least")
            Integer rate,

            @Doc(
                    value = "Publishes them there instead of giving them to this consumer; needs `messages:write`.",
                    maxLength = 255)
            String subject) {}

    @POST
    @Requires(Permission.CONSUMERS_WRITE)
    @Path("/set-up-dead-letters")
    @Consumes("application/json")
    @Endpoint(
            id = "setUpDeadLetters",
            summary = "Set up dead letters for a consumer",
            description = "Finds or makes the stream that stores them, then sets `dead_letter_subject` and "
                    + "`max_deliver`. Making or changing the stream needs `streams:write`. Safe to repeat. A "
                    + "dry run has the same answer and changes nothing.",
            dryRun = true,
            parameters = "IdemKey")
    @Returns(dryRun = "DeadLetterSetupResult")
    public RestResponse<DeadLetterSetupResult> setUp(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            Body<DeadLetterSetup> body) {
        DeadLetterSetup form = body.read();
        ConsumerInfo info = consumers.find(account, stream, consumer);
        return commands.of(() -> setups.run(account, info, form, false))
                .plan(() -> setups.run(account, info, form, true))
                .once(body)
                .ok();
    }

    @POST
    @Requires(Permission.CONSUMERS_WRITE)
    @Path("/redrive")
    @Consumes("application/json")
    @Endpoint(
            id = "redriveDeadLetters",
            summary = "Redrive dead letters",
            description = "Goes on after the answer; the consumer's status shows the progress. A message leaves the"
                    + " dead-letter stream once it is handed over. A dry run has the count in "
                    + "`affected.messages`.",
            dryRun = true,
            parameters = "IdemKey")
    @Returns(schema = "Redrive")
    public RestResponse<ObjectNode> redrive(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            Body<RedriveRequest> body) {
        RedriveRequest form = body.read();
        ConsumerInfo info = consumers.find(account, streams.liveName(account, stream), consumer);
        ObjectNode request = redrives.request(account, form);
        return commands.of(() -> redrives.start(account, info, request))
                .plan(() -> redrives.count(account, info, request))
                .once(body)
                .ok();
    }

    @POST
    @Requires(Permission.CONSUMERS_WRITE)
    @Path("/cancel-redrive")
    @Consumes("application/json")
    @Endpoint(
            id = "cancelRedrive",
            summary = "Stop a redrive",
            description = "What was not handed over stays in the dead-letter stream. Without a running redrive "
                    + "nothing happens.",
            dryRun = true,
            parameters = "IdemKey")
    @Returns(schema = "ConsumerStatus")
    public RestResponse<ObjectNode> cancel(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            Body<Void> body) {
        body.requireEmpty();
        ConsumerInfo info = consumers.find(account, streams.liveName(account, stream), consumer);
        return commands.of(() -> redrives.cancel(account, info))
                .plan(() -> redrives.tryCancel(account, info))
                .once(body)
                .ok();
    }
}
