package io.penstock.controlplane.streams.message;

import io.penstock.controlplane.clients.broker.Messaging;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.DryRun;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.stream.MessageResource;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.controlplane.tenants.account.AccountViews;
import io.penstock.controlplane.tenants.transfer.Transfer;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemCode;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import org.jboss.resteasy.reactive.RestResponse;

/** Publishes exported messages to a stream. */
@Path("/v1/accounts/{account}/streams/{stream}/messages/actions/import")
@Tag("streams")
@RunOnVirtualThread
public class MessageImportResource {
    private final AccountAccess access;
    private final AccountViews accounts;
    private final StreamAccess streams;
    private final Messaging messaging;
    private final Commands commands;
    private final Slots slots;
    private final RoutingContext routing;

    MessageImportResource(
            AccountAccess access,
            AccountViews accounts,
            StreamAccess streams,
            Messaging messaging,
            Commands commands,
            Slots slots,
            RoutingContext routing) {
        this.access = access;
        this.accounts = accounts;
        this.streams = streams;
        this.messaging = messaging;
        this.commands = commands;
        this.slots = slots;
        this.routing = routing;
    }

    /** What an import did. */
    @Schema
    public record MessageImportResult(
            @Doc("Messages that the stream stored.") int imported,

            @Doc("Messages that it did not store, because their `Nats-Msg-Id` is in its duplicate window.")
            int duplicates,

            @Doc("Headers that were left out, because they were instructions to the first stream.")
            List<String> droppedHeaders) {}

    @POST
    @Requires(Permission.MESSAGES_WRITE)
    @Produces("application/json")
    @Endpoint(
            id = "importMessages",
            summary = "Import exported messages",
            description =
                    "The body is an export in NDJSON, of at most 10,000 messages and 16 MiB. All lines are checked"
                            + " first. The messages are then published in order, and get new sequences and times. If that"
                            + " stops midway, `params.skip` of the problem says where to go on.",
            dryRun = true,
            parameters = "IdemKey")
    public RestResponse<MessageImportResult> importMessages(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @QueryParam("subject_prefix") @Doc("Put before each subject, such as `copy`.") String prefix,
            @QueryParam("skip")
                    @Doc(value = "Leave out this many first messages.", type = "integer", minimum = 0, maximum = 9999)
                    String skip,
            InputStream content) {
        int first = skip == null ? 0 : (int) MessageResource.number("skip", skip, 0, ImportFile.MAX_MESSAGES - 1);
        StreamAccess.Found found = streams.find(account, stream);
        MessageImport fitting = access.require(
                account,
                (_, row) -> new MessageImport(
                        found, accounts.mappings(row), accounts.limits(row).payloadBytes(), prefix));
        long maxPipelinedBytes = fitting.safeMessageBytes();
        return slots.inTurn(Slots.Kind.IMPORT, access.require(account).orgId(), Transfer.of(routing), () -> {
            MessageDigest digest = sha256();
            digest.update((first + " " + prefix).getBytes(StandardCharsets.UTF_8));
            var entries = ImportFile.read(new DigestInputStream(content, digest), fitting::prepare);
            if (first >= entries.size()) {
                throw ProblemException.invalidQuery("skip", "the body has only " + entries.size() + " messages");
            }
            int messages = entries.size() - first;
            return commands.resumable(earlier -> {
                        if (earlier.isPresent()) {
                            String reason =
                                    "An earlier call with this key left no answer. Messages from that line on may be stored.";
                            throw stopped(
                                    ErrorCode.UNAVAILABLE,
                                    reason,
                                    entries.get(first).line(),
                                    first);
                        }
                        return publish(account, entries, first, maxPipelinedBytes, fitting.droppedHeaders());
                    })
                    .audited(
                            account,
                            "messages.imported",
                            StreamKind.STREAM.path(account, stream),
                            Map.of("name", stream, "messages", messages))
                    .plan(() -> DryRun.action(
                            Map.of("messages", Integer.toString(messages)),
                            fitting.droppedHeaders().stream()
                                    .map(name -> "The header " + name + " would be left out.")
                                    .toArray(String[]::new)))
                    .once(digest.digest())
                    .ok();
        });
    }

    private MessageImportResult publish(
            String account,
            List<ImportFile.Entry<Messaging.Outgoing>> entries,
            int first,
            long maxPipelinedBytes,
            List<String> dropped) {
        List<Messaging.Outgoing> messages =
                entries.stream().skip(first).map(ImportFile.Entry::message).toList();
        ImportPublisher publisher = new ImportPublisher(messaging, account, messages, maxPipelinedBytes);
        try {
            publisher.run(Transfer.of(routing)::countMessage);
        } catch (ProblemException failure) {
            int next = first + publisher.done();
            String doubt = switch (publisher.inDoubt()) {
                case 0 -> "";
                case 1 -> " That line's message may be stored.";
                default -> " Up to " + publisher.inDoubt() + " messages from that line on may be stored.";
            };
            throw stopped(
                            failure.code(),
                            failure.getMessage() + doubt,
                            entries.get(next).line(),
                            next)
                    .param("duplicates", publisher.duplicates());
        }
        return new MessageImportResult(messages.size() - publisher.duplicates(), publisher.duplicates(), dropped);
    }

    /** The code is never a retryable one, because the same call would store the earlier messages again. */
    private static ProblemException stopped(ProblemCode cause, String reason, int line, int done) {
        return ProblemException.of(
                        ErrorCode.BROKER_REJECTED,
                        "The import stopped at line " + line + ": " + reason
                                + " To go on from there, repeat it with skip=" + done + ".")
                .param("line", line)
                .param("skip", done)
                .param("cause", cause.code())
                .param("reason", reason);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException(missing);
        }
    }
}
