package io.penstock.controlplane.streams.stream;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.RawMessage;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.DryRun;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import java.math.BigInteger;
import java.util.Map;
import org.jboss.resteasy.reactive.RestResponse;

/** Single messages of a stream, by sequence. */
@Path("/v1/accounts/{account}/streams/{stream}/messages")
@Tag("streams")
@Produces("application/json")
@RunOnVirtualThread
public class MessageResource {
    private final StreamAccess access;
    private final JetStream jetStream;
    private final Commands commands;
    private final Decoder.Factory decoders;

    MessageResource(StreamAccess access, JetStream jetStream, Commands commands, Decoder.Factory decoders) {
        this.access = access;
        this.jetStream = jetStream;
        this.commands = commands;
        this.decoders = decoders;
    }

    @GET
    @Requires(Permission.MESSAGES_READ)
    @Path("/{seq}")
    @Endpoint(
            id = "getMessage",
            summary = "Read one message whole",
            description = "The payload is never cut, whatever its size. Its bytes are the UTF-8 of `data`, or its "
                    + "base64 decoding.")
    public Messages.Message get(
            @PathParam("account") String account, @PathParam("stream") String stream, @PathParam("seq") String seq) {
        long number = sequence(seq);
        access.require(account, stream);
        ObjectNode query = JsonNodeFactory.instance.objectNode().put("seq", number);
        return jetStream
                .message(account, stream, query)
                .map(message ->
                        Messages.view(RawMessage.of(message), Integer.MAX_VALUE, decoders.open(account, stream)))
                .orElseThrow(ProblemException::notFound);
    }

    @DELETE
    @Requires(Permission.STREAMS_WRITE)
    @Path("/{seq}")
    @Endpoint(id = "deleteMessage", summary = "Delete one message", dryRun = true)
    public RestResponse<Object> delete(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("seq") String seq,
            @QueryParam("erase")
                    @Doc(
                            value =
                                    "Overwrite the bytes on disk, also in the account's mirrors that allow deletions. Other copies stay, such as those in streams with sources.",
                            byDefault = "false")
                    boolean erase,
            @QueryParam("region") String region) {
        long number = sequence(seq);
        access.requireLive(access.show(account, stream, null), region);
        ObjectNode wanted = JsonNodeFactory.instance.objectNode().put("seq", number);
        return commands.of(() -> jetStream.call(
                        account,
                        "STREAM.MSG.DELETE." + stream,
                        wanted.deepCopy().put("no_erase", !erase)))
                .audited(
                        account,
                        "message.deleted",
                        StreamKind.STREAM.path(account, stream) + "/messages/" + seq,
                        Map.of("erase", erase))
                .plan(() -> {
                    StreamForms.requireAllowed(jetStream.stream(account, stream), "deny_delete");
                    if (jetStream.message(account, stream, wanted).isEmpty()) {
                        throw ProblemException.notFound();
                    }
                    return DryRun.action(Map.of("messages", "1"));
                })
                .noContent();
    }

    /** The query parameter `max_payload`. */
    public static int preview(String given) {
        return given == null ? Messages.PREVIEW : (int) number("max_payload", given, 0, 1 << 20);
    }

    private static long sequence(String text) {
        boolean fits = text.matches("\\d{1,19}") && new BigInteger(text).bitLength() < 64;
        if (!fits) {
            throw ProblemException.notFound();
        }
        return Long.parseLong(text);
    }

    /** A query parameter that is a whole number. */
    public static long number(String name, String text, long min, long max) {
        try {
            long value = Long.parseLong(text);
            if (value >= min && value <= max) {
                return value;
            }
        } catch (NumberFormatException notANumber) {
            throw ProblemException.invalidQuery(name, "must be a number");
        }
        throw ProblemException.invalidQuery(name, "must be from " + min + " to " + max);
    }
}
