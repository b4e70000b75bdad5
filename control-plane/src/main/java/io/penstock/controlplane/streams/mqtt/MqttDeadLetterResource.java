package io.penstock.controlplane.streams.mqtt;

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
import io.penstock.controlplane.streams.stream.Browser;
import io.penstock.controlplane.streams.stream.Messages;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.controlplane.tenants.account.AccountViews;
import io.penstock.controlplane.tenants.account.SubjectMapping;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.validation.constraints.Pattern;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jboss.resteasy.reactive.RestResponse;

/** The refused MQTT messages of an account whose publishers could not be told. */
@Path("/v1/accounts/{account}/mqtt/dead-letters")
@Tag("mqtt")
@Produces("application/json")
@RunOnVirtualThread
public class MqttDeadLetterResource {
    private static final String SEQUENCE = "[1-9][0-9]{0,17}";

    private final AccountAccess access;
    private final AccountViews accounts;
    private final MqttLetters letters;
    private final Paging paging;
    private final Commands commands;

    MqttDeadLetterResource(
            AccountAccess access, AccountViews accounts, MqttLetters letters, Paging paging, Commands commands) {
        this.access = access;
        this.accounts = accounts;
        this.letters = letters;
        this.paging = paging;
        this.commands = commands;
    }

    @Schema
    public record MqttDeadLetter(
            @Doc(format = "uint64") String seq,
            @Doc(format = "date-time") String time,

            @Doc("`publish_rejected`, `publish_denied` or `publish_invalid`.")
            String reason,

            String detail,
            @Doc("After the account's mappings.") String topic,
            @Nullable @Doc("Null for a will.") String clientId,
            Map<String, List<String>> headers,
            @Doc("Payload bytes, whole.") long size,
            Messages.Payload payload) {}

    @Schema(input = true, description = "Exactly one of `sequences` and `all`.")
    public record MqttSendRequest(
            @Doc(minItems = 1, maxItems = MqttLetters.MAX_BATCH, format = "uint64")
            List<String> sequences,

            @Doc("All with the reason `publish_rejected`. The others must be named in `sequences`.")
            Boolean all,

            @Doc(value = "With `all`: the `next_seq` of the call before.", format = "uint64")
            @Pattern(regexp = SEQUENCE, message = "a sequence as a string of digits")
            String startSeq,

            @Doc("Sends them to this topic instead of their own.")
            String topic) {}

    @Schema
    public record MqttSendResult(
            long sent,
            @Doc("These stay dead letters.") List<MqttSendRefusal> refused,

            @Nullable
            @Doc(
                    value =
                            "One call looks at 100 dead letters. Unless this is null, call again with it as `start_seq`.",
                    format = "uint64")
            String nextSeq) {}

    @Schema
    public record MqttSendRefusal(@Doc(format = "uint64") String seq, String detail) {}

    @Schema(input = true, description = "Exactly one of `sequences` and `all`.")
    public record MqttDiscardRequest(
            @Doc(minItems = 1, maxItems = MqttLetters.MAX_BATCH, format = "uint64")
            List<String> sequences,

            Boolean all) {}

    @Schema
    public record MqttDiscardResult(long discarded) {}

    @GET
    @Requires(Permission.MESSAGES_READ)
    @Endpoint(
            id = "listMqttDeadLetters",
            summary = "List MQTT dead letters",
            description = "Newest first. Payloads are cut at 16,384 bytes. `page[size]` at most 100.")
    public Paging.Page<MqttDeadLetter> list(@PathParam("account") String account, @Context UriInfo uri) {
        Window window = paging.window(uri, MqttLetters.MAX_BATCH);
        access.require(account);
        Browser.Result page =
                letters.newest(account, window.after() == null ? 0 : Long.parseLong(window.after()), window.size());
        return paging.page(
                window, page.messages().stream().map(MqttLetters::view).toList(), page.next());
    }

    @GET
    @Path("/{seq}")
    @Requires(Permission.MESSAGES_READ)
    @Endpoint(id = "getMqttDeadLetter", summary = "Read an MQTT dead letter with its whole payload")
    public MqttDeadLetter get(@PathParam("account") String account, @PathParam("seq") String seq) {
        access.require(account);
        return Optional.of(seq)
                .filter(text -> text.matches(SEQUENCE))
                .flatMap(text -> letters.read(account, Long.parseLong(text)))
                .map(letter -> MqttLetters.view(Messages.view(letter, Integer.MAX_VALUE)))
                .orElseThrow(ProblemException::notFound);
    }

    @POST
    @Path("/actions/send")
    @Requires(Permission.MESSAGES_WRITE)
    @Consumes("application/json")
    @Endpoint(
            id = "sendMqttDeadLetters",
            summary = "Send MQTT dead letters again",
            description = "Publishes them oldest first at QoS 1, without the retain flag, and removes each once it is"
                    + " acknowledged. They are sent with the caller's rights, not the device's. Needs `messages:read`"
                    + " too. A dry run counts them, but does not ask their streams.",
            dryRun = true,
            parameters = "IdemKey")
    @Returns(dryRun = "MqttSendResult")
    public RestResponse<MqttSendResult> send(@PathParam("account") String account, Body<MqttSendRequest> body) {
        MqttSendRequest form = body.read();
        List<SubjectMapping> mappings = access.require(account, (_, row) -> accounts.mappings(row));
        access.require(account, Permission.MESSAGES_READ);
        Optional<List<Long>> named = named(form.sequences(), form.all());
        MqttLetters.Route route = MqttLetters.Route.of(form.topic(), mappings);
        long from = form.startSeq() == null ? 1 : Long.parseLong(form.startSeq());
        Supplier<MqttLetters.Batch> batch = () -> named.map(sequences -> new MqttLetters.Batch(sequences, null))
                .orElseGet(() -> letters.rejected(account, from));
        return commands.of(() -> letters.send(account, batch.get(), route, false))
                .plan(() -> letters.send(account, batch.get(), route, true))
                .once(body)
                .ok();
    }

    @POST
    @Path("/actions/discard")
    @Requires(Permission.STREAMS_WRITE)
    @Consumes("application/json")
    @Endpoint(
            id = "discardMqttDeadLetters",
            summary = "Discard MQTT dead letters",
            description = "A dry run has the same answer and changes nothing.",
            dryRun = true,
            parameters = "IdemKey")
    @Returns(dryRun = "MqttDiscardResult")
    public RestResponse<MqttDiscardResult> discard(
            @PathParam("account") String account, Body<MqttDiscardRequest> body) {
        MqttDiscardRequest form = body.read();
        access.require(account);
        Optional<List<Long>> named = named(form.sequences(), form.all());
        return commands.of(() -> discarded(account, named, false))
                .plan(() -> discarded(account, named, true))
                .once(body)
                .ok();
    }

    private MqttDiscardResult discarded(String account, Optional<List<Long>> named, boolean onlyCount) {
        return new MqttDiscardResult(
                named.isPresent()
                        ? letters.discard(account, named.get(), onlyCount)
                        : letters.discardAll(account, onlyCount));
    }

    /** The sequences in ascending order, or empty for all. */
    private static Optional<List<Long>> named(List<String> sequences, Boolean all) {
        if (Boolean.TRUE.equals(all) == (sequences != null)) {
            throw invalid("exclusive", "give exactly one of sequences and all: true");
        }
        if (sequences == null) {
            return Optional.empty();
        }
        if (sequences.isEmpty()
                || sequences.size() > MqttLetters.MAX_BATCH
                || !sequences.stream().allMatch(seq -> seq != null && seq.matches(SEQUENCE))) {
            throw invalid("value", "1 to " + MqttLetters.MAX_BATCH + " sequences from 1, each a string of digits");
        }
        return Optional.of(
                sequences.stream().map(Long::valueOf).distinct().sorted().toList());
    }

    private static ProblemException invalid(String rule, String reason) {
        return ProblemException.invalid("sequences", rule, reason);
    }
}
