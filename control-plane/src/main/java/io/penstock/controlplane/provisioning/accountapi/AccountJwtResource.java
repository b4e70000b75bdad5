package io.penstock.controlplane.provisioning.accountapi;

import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.broker.FirstSync;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;

/** The account's signed claims, which tools such as nsc need before they sign users. */
@Path("/v1/accounts/{account}/jwt")
@Tag("credentials")
@Produces("application/json")
@RunOnVirtualThread
public class AccountJwtResource {
    private final Caller caller;
    private final AccountAccess access;
    private final AccountService accountService;
    private final FirstSync firstSync;

    AccountJwtResource(Caller caller, AccountAccess access, AccountService accountService, FirstSync firstSync) {
        this.caller = caller;
        this.access = access;
        this.accountService = accountService;
        this.firstSync = firstSync;
    }

    /** Neither field is a secret. */
    @Schema
    public record AccountJwt(
            @Doc("The account's key (A…): the `issuer_account` of the user JWTs that you sign.")
            String publicKey,

            @Doc("For `nsc import account`.") String jwt) {}

    @GET
    @Requires(Permission.SIGNING_KEYS_READ)
    @Endpoint(id = "getAccountJwt", summary = "Read the account's JWT")
    public AccountJwt get(@PathParam("account") String account) {
        String key = access.require(account, (_, row) -> row.publicKey);
        if (key == null && firstSync.await(account)) {
            key = access.require(account, (_, row) -> row.publicKey);
        }
        String jwt = key == null ? null : accountService.accountJwt(caller.reason("account.read"), account);
        if (jwt == null) {
            throw ProblemException.of(ErrorCode.UNAVAILABLE, "The account's JWT is not signed yet.")
                    .header("Retry-After", "1");
        }
        return new AccountJwt(key, jwt);
    }
}
