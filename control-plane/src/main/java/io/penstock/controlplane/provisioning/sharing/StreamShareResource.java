package io.penstock.controlplane.provisioning.sharing;

import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.platform.web.Shown;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.support.web.Etags;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jboss.resteasy.reactive.RestResponse;

/** Stream shares, seen from the stream's account. */
@Path("/v1")
@Tag("sharing")
@Produces("application/json")
@RunOnVirtualThread
public class StreamShareResource {
    static final String PATH = "/v1/stream-shares/";

    private final Caller caller;
    private final NewAccounts newAccounts;
    private final AccountRepository accounts;
    private final StreamShareRepository repository;
    private final StreamShares shares;
    private final StreamSharing sharing;
    private final AccountTouch accountTouch;
    private final Commands commands;
    private final Paging paging;

    StreamShareResource(
            Caller caller,
            NewAccounts newAccounts,
            AccountRepository accounts,
            StreamShareRepository repository,
            StreamShares shares,
            StreamSharing sharing,
            AccountTouch accountTouch,
            Commands commands,
            Paging paging) {
        this.caller = caller;
        this.newAccounts = newAccounts;
        this.accounts = accounts;
        this.repository = repository;
        this.shares = shares;
        this.sharing = sharing;
        this.accountTouch = accountTouch;
        this.commands = commands;
        this.paging = paging;
    }

    /** The prefixes by which a mirror or source reaches its origin. */
    @Schema(input = true)
    public record ExternalStream(@Doc(required = true) String api, String deliver) {}

    /** A stream share as its owner sees it. */
    @Schema(description = "Lets one other account mirror or source one stream, and no later one of its name.")
    public record StreamShare(
            @Doc(id = "sshr") String id,
            @Doc(value = "The owner.", id = "acct") String accountId,
            @Doc(schema = "StreamName") String stream,

            @Nullable @Doc(value = "Null when it belongs to another organisation.", id = "acct")
            String targetAccountId,

            @Doc(value = "A public account nkey (A…).", pattern = "^A[A-Z2-7]{55}$", maxLength = 56)
            String targetPublicKey,

            @Doc(
                    value = "`ended` once the stream is deleted for good.",
                    values = {"offered", "accepted", "declined", "expired", "ended"})
            String state,

            @Doc("For `mirror.external` or `sources[].external` in the importing account. The same for "
                    + "every share of this stream to this target.")
            ExternalStream external,

            @Nullable @Doc(format = "duration-go") String expiresIn,
            @Nullable Instant expiresAt,
            @Nullable Instant decidedAt,
            Instant createdAt,
            Instant updatedAt,
            String etag)
            implements Shown {}

    /** Settings of the mirror in the target account. */
    @Schema(
            input = true,
            description = "The mirror to make in the importing account; for a key-value bucket it is a bucket. "
                    + "Needs `streams:write` or `kv:write` there.")
    public record MirrorCreate(
            @Doc("Default: the origin's name.") String name,
            @Doc(values = {"file", "memory"}) String storage,
            @Doc(minimum = 1, maximum = 5) Long numReplicas,
            @Doc(minimum = -1) Long maxBytes,

            @Doc(value = "For a bucket its `ttl`.", format = "duration-go")
            String maxAge) {}

    /** A new stream share. */
    @Schema(input = true, description = "Exactly one of `target_account_id` and `target_public_key`.")
    public record StreamShareCreate(
            @Doc(value = "With `limits` retention. A key-value bucket is `KV_<name>`.", schema = "StreamName")
            @NotNull(message = "a stream is needed")
            String stream,

            @Doc(value = "An account of the same organisation.", id = "acct")
            String targetAccountId,

            @Doc(value = "An account of any organisation.", pattern = "^A[A-Z2-7]{55}$", maxLength = 56)
            @Pattern(regexp = "A[A-Z2-7]{55}", message = "a public account nkey: A and 55 more characters")
            String targetPublicKey,

            @Doc("Accepts in the target's name; only within the organisation, default true there.")
            Boolean autoAccept,

            @Doc(
                    value = "Life of the activation; without it, no end. A duration such as \"90s\", \"15m\", "
                            + "\"72h\", \"1h30m\".",
                    format = "duration-go")
            String expiresIn,

            @Doc("Only for a share that is accepted at once.")
            MirrorCreate mirror) {}

    @GET
    @Requires(Permission.SHARING_READ)
    @Path("/accounts/{account}/stream-shares")
    @Endpoint(id = "listStreamShares", summary = "List the shares of an account's streams")
    public Paging.Page<StreamShare> list(
            @PathParam("account") String account,
            @QueryParam("stream") @Doc("Only those of this stream.") String stream,
            @Context UriInfo uri) {
        Window window = paging.window(uri);
        return caller.onResource(account, scope -> {
            accounts.get(scope, account);
            List<StreamShareEntity> rows = stream == null
                    ? repository.window(scope, "accountId", account, window)
                    : repository.window(scope, "accountId", account, window, "stream = ?4", stream);
            return paging.page(window, rows, row -> row.id, shares::view);
        });
    }

    @POST
    @Requires(Permission.SHARING_WRITE)
    @Path("/accounts/{account}/stream-shares")
    @Consumes("application/json")
    @Endpoint(
            id = "createStreamShare",
            summary = "Share a stream for mirroring",
            description = "Needs `messages:read` too. Takes two of the owner's `exports` and, once accepted, two of"
                    + " the target's `imports`; they are not listed with the others. The target can read this "
                    + "stream and nothing else.",
            dryRun = true,
            parameters = "IdemKey")
    @Returns(status = 201)
    public RestResponse<StreamShare> create(@PathParam("account") String account, Body<StreamShareCreate> body) {
        StreamShareCreate form = body.read();
        newAccounts.awaitKeys(account, _ -> account, form.targetAccountId());
        return commands.resumable(earlier -> sharing.share(account, form, earlier))
                .plan(() -> sharing.tryShare(account, form))
                .once(body)
                .created(PATH);
    }

    @GET
    @Requires(Permission.SHARING_READ)
    @Path("/stream-shares/{stream_share}")
    @Endpoint(id = "getStreamShare", summary = "Get a stream share")
    public RestResponse<StreamShare> get(@PathParam("stream_share") String id) {
        StreamShare share = caller.onResource(id, scope -> shares.view(repository.get(scope, id)));
        return Etags.ok(share);
    }

    @POST
    @Requires(Permission.SHARING_WRITE)
    @Path("/stream-shares/{stream_share}/actions/carry-over")
    @Consumes("application/json")
    @Endpoint(
            id = "carryOverStreamShare",
            summary = "Carry a share over to the stream that has its stream's name now",
            description = "Needs `messages:read` too. The target's decision and the expiry stay.",
            dryRun = true,
            parameters = "IdemKey")
    public RestResponse<StreamShare> carryOver(@PathParam("stream_share") String id, Body<Void> body) {
        body.requireEmpty();
        StreamShare share = caller.onResource(id, scope -> shares.view(repository.get(scope, id)));
        String birth = sharing.birthOfShareable(share.accountId(), share.stream());
        Function<Scope, Outcome<StreamShare>> work = scope -> shares.carryOver(scope, id, birth);
        return commands.of(() -> commands.commit(id, work))
                .plan(() -> commands.rolledBack(id, work))
                .once(body)
                .ok();
    }

    @DELETE
    @Requires(Permission.SHARING_WRITE)
    @Path("/stream-shares/{stream_share}")
    @Endpoint(
            id = "deleteStreamShare",
            summary = "Revoke a stream share; its mirrors stall and keep what they have",
            dryRun = true,
            parameters = "IfMatchRequired")
    public RestResponse<Object> delete(@PathParam("stream_share") String id, @HeaderParam("If-Match") String ifMatch) {
        List<AccountTouch.Importer> importers = new ArrayList<>();
        return commands.inTransaction(id, scope -> shares.revoke(scope, id, ifMatch, importers))
                .then(_ -> accountTouch.importers(importers))
                .noContent();
    }
}
