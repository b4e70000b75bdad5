package io.penstock.controlplane.provisioning.credential;

import io.penstock.claims.KeyType;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.accountservice.AccountService.CalloutSpec;
import io.penstock.controlplane.clients.command.Answer;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.KeyFields;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.provisioning.reconcile.Reconciler;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountViews;
import io.penstock.controlplane.tenants.account.CalloutRows;
import io.penstock.controlplane.tenants.account.SyncView;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import io.penstock.support.web.Tagged;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.validation.constraints.NotNull;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jboss.resteasy.reactive.RestResponse;

/** An account's auth callout, through which the tenant's own service decides logins. */
@Path("/v1/accounts/{account}/auth-callout")
@Tag("credentials")
@Produces("application/json")
@RunOnVirtualThread
public class CalloutResource {
    private static final int MAX_TARGETS = 100;

    private final Caller caller;
    private final Commands commands;
    private final AccountAccess access;
    private final Callouts callouts;
    private final CalloutRows rows;
    private final Reconciler reconciler;
    private final AccountService accountService;

    CalloutResource(
            Caller caller,
            Commands commands,
            AccountAccess access,
            Callouts callouts,
            CalloutRows rows,
            Reconciler reconciler,
            AccountService accountService) {
        this.caller = caller;
        this.commands = commands;
        this.access = access;
        this.callouts = callouts;
        this.rows = rows;
        this.reconciler = reconciler;
        this.accountService = accountService;
    }

    /** A callout as it is shown. */
    @Schema
    public record AuthCallout(
            @Doc(id = "acct") String accountId,
            @Doc(id = "usr") String serviceUserId,

            @Nullable @Doc("The public curve key (X…) for which requests are encrypted.")
            String xkey,

            @Doc(id = "acct") List<String> targetAccountIds,

            @Doc(
                    "A bearer JWT without permissions, which clients send with their own token or password. It is no secret.")
            String sentinelJwt,

            @Doc("The sentinel as the text of a .creds file.")
            String sentinelCreds,

            SyncView sync,
            Instant createdAt,
            Instant updatedAt,
            String etag)
            implements Tagged {}

    /** All settings of a callout. */
    @Schema(input = true)
    public record AuthCalloutPut(
            @Doc(value = "The user that your service connects as. It must be the account's only user.", id = "usr")
            @NotNull(message = "a user is needed")
            String serviceUserId,

            @Nullable @Doc("Your service's public curve key (X…). Without it, requests are not encrypted.")
            String xkey,

            @Doc(
                    value =
                            "Accounts of this organisation in which the service may place users, besides this one. You need `signing_keys:write` on each.",
                    id = "acct",
                    maxItems = MAX_TARGETS)
            List<String> targetAccountIds) {

        CalloutSpec spec() {
            List<String> targets = targetAccountIds == null ? List.of() : targetAccountIds;
            if (targets.size() > MAX_TARGETS || targets.stream().anyMatch(Objects::isNull)) {
                throw ProblemException.invalid(
                        "target_account_ids", "size", "at most " + MAX_TARGETS + " account ids, and no null");
            }
            return new CalloutSpec(
                    serviceUserId.strip(),
                    KeyFields.publicKey(KeyType.CURVE, "xkey", xkey),
                    targets.stream().map(String::strip).distinct().toList());
        }
    }

    @GET
    @Requires(Permission.SIGNING_KEYS_READ)
    @Endpoint(id = "getAuthCallout", summary = "Read the auth callout", description = "404 if the account has none.")
    public RestResponse<AuthCallout> get(@PathParam("account") String account) {
        return Etags.ok(view(account));
    }

    @PUT
    @Requires(Permission.SIGNING_KEYS_WRITE)
    @Consumes("application/json")
    @Endpoint(
            id = "putAuthCallout",
            summary = "Set up or replace the auth callout",
            description =
                    "The account must have no other users, devices, edge sites or connectors, and gets none while it has a callout.",
            dryRun = true)
    public RestResponse<AuthCallout> put(
            @PathParam("account") String account, @HeaderParam("If-Match") String ifMatch, Body<AuthCalloutPut> body) {
        CalloutSpec spec = body.read().spec();
        return commands.inTransaction(account, scope -> callouts.put(scope, account, ifMatch, spec))
                .then(change -> sendOrUndo(account, change))
                .answer(_ -> Answer.of(200, view(account)));
    }

    @DELETE
    @Requires(Permission.SIGNING_KEYS_WRITE)
    @Endpoint(id = "deleteAuthCallout", summary = "Delete the auth callout and void its sentinel", dryRun = true)
    public RestResponse<Object> delete(@PathParam("account") String account, @HeaderParam("If-Match") String ifMatch) {
        return commands.inTransaction(account, scope -> callouts.delete(scope, account, ifMatch))
                .then(_ -> send(account, "auth_callout.delete"))
                .noContent();
    }

    private void sendOrUndo(String account, Outcome<CalloutSpec> change) {
        try {
            send(account, "auth_callout.put");
        } catch (ProblemException problem) {
            if (AccountService.refused(problem)) {
                commands.commit(account, scope -> callouts.undo(scope, account, change, problem.getMessage()));
            }
            throw problem;
        }
    }

    private void send(String account, String action) {
        reconciler.sendCallout(caller.reason(action), caller.onResource(account, Scope::orgId), account);
    }

    /** The sentinel is not stored here, because account-service replaces one that is revoked. */
    private AuthCallout view(String account) {
        record Found(AccountEntity owner, CalloutRows.Row row) {}
        Found found = access.require(
                account, (_, owner) -> new Found(owner, rows.enabled(account).orElseThrow(Callouts::missing)));
        CalloutRows.Row row = found.row();
        AccountService.Sentinel sentinel = accountService.sentinel(caller.reason("auth_callout.read"), account);
        return new AuthCallout(
                account,
                row.spec().serviceUserId(),
                row.spec().xkey(),
                row.spec().targetAccountIds(),
                sentinel.sentinelJwt(),
                sentinel.sentinelCreds(),
                AccountViews.sync(found.owner(), row.generation()),
                row.createdAt(),
                row.updatedAt(),
                row.etag());
    }
}
