package io.penstock.controlplane.provisioning.accountapi;

import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.clients.region.RegionHealth;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.org.OrganizationRepository;
import io.penstock.controlplane.tenants.plan.Pool;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotNull;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import java.text.Normalizer;
import java.util.List;
import java.util.stream.Collectors;
import org.jboss.resteasy.reactive.RestResponse;

/** Closes an organisation and deletes its accounts. Its members stay, so that they can read and pay its invoices. */
@Path("/v1")
@Tag("organizations")
@Produces("application/json")
@RunOnVirtualThread
public class OrganizationClosingResource {
    private static final int MOST_NAMED = 10;

    private final Commands commands;
    private final OrganizationRepository organizations;
    private final AccountRepository accounts;
    private final OrganizationDeletion deletion;
    private final Pool pool;
    private final StreamAccess streams;

    OrganizationClosingResource(
            Commands commands,
            OrganizationRepository organizations,
            AccountRepository accounts,
            OrganizationDeletion deletion,
            Pool pool,
            StreamAccess streams) {
        this.commands = commands;
        this.organizations = organizations;
        this.accounts = accounts;
        this.deletion = deletion;
        this.pool = pool;
        this.streams = streams;
    }

    /** The organisation's name, as a confirmation. */
    @Schema(input = true)
    public record OrganizationClose(
            @Doc("The organisation's name, as a confirmation.") @NotNull(message = "the organisation's name is needed")
            String name) {}

    @POST
    @Requires(Permission.ORGANIZATION_WRITE)
    @Path("/orgs/{org}/actions/close")
    @Consumes("application/json")
    @Endpoint(
            id = "closeOrganization",
            summary = "Close an organisation",
            description = "Deletes all accounts with their data and cancels the plan. This cannot be undone. "
                    + "Members can still read and pay invoices, and the last one follows after the end of the "
                    + "month. A token also needs `accounts:write`, `streams:write`, `kv:write` and "
                    + "`objects:write`. A protected account, stream or bucket gives 409 `deletion_protected`.")
    public RestResponse<Object> close(@PathParam("org") String org, Body<OrganizationClose> body) {
        OrganizationClose form = body.read();
        commands.commit(Tenancy.organization(org), scope -> Outcome.of(check(scope, form)))
                .forEach(this::requireUnprotectedStreams);
        return commands.inOrganization(org, scope -> {
                    pool.lock(org);
                    check(scope, form);
                    deletion.delete(scope);
                    return Outcome.of(null);
                })
                .noContent();
    }

    /** Returns the accounts that are not deleted. */
    private List<AccountEntity> check(Scope scope, OrganizationClose form) {
        // A token must be allowed to delete everything that closing deletes.
        List.of(Permission.ACCOUNTS_WRITE, Permission.STREAMS_WRITE, Permission.KV_WRITE, Permission.OBJECTS_WRITE)
                .forEach(scope::require);
        if (!plain(form.name()).equals(plain(organizations.findById(scope.orgId()).name))) {
            throw ProblemException.invalid("name", "confirmation", "must be the organisation's name, to confirm");
        }
        if (pool.standing(scope.orgId()).byStaff()) {
            throw ProblemException.of(
                    ErrorCode.ACCOUNT_SUSPENDED,
                    "An organisation that the service's staff suspended cannot be closed. Contact support.");
        }
        List<AccountEntity> living = accounts.list("orgId = ?1 and deletedAt is null order by id", scope.orgId());
        List<AccountEntity> guarded =
                living.stream().filter(row -> row.deletionProtection).toList();
        if (!guarded.isEmpty()) {
            throw ProblemException.of(
                            ErrorCode.DELETION_PROTECTED,
                            "These accounts are protected from deletion: "
                                    + guarded.stream().map(row -> row.name).collect(Collectors.joining(", "))
                                    + ". Turn deletion protection off in their settings first.")
                    .param("accounts", guarded.stream().map(row -> row.id).toList());
        }
        return living;
    }

    /** Asks the broker, because a client can protect a stream too. Call it outside a transaction. */
    private void requireUnprotectedStreams(AccountEntity account) {
        StreamAccess.Inventory found;
        try {
            found = streams.inventory(account.orgId, account.id);
        } catch (ProblemException refused) {
            if (Integer.valueOf(JsError.NOT_ENABLED_FOR_ACCOUNT.code())
                    .equals(refused.params().get("err_code"))) {
                return;
            }
            throw refused;
        }
        List<String> guarded = found.living().stream()
                .filter(StreamAccess.Found::deletionProtection)
                .map(StreamAccess.Found::name)
                .sorted()
                .toList();
        if (!guarded.isEmpty()) {
            List<String> named = guarded.subList(0, Math.min(guarded.size(), MOST_NAMED));
            int more = guarded.size() - named.size();
            throw ProblemException.of(
                            ErrorCode.DELETION_PROTECTED,
                            "These streams and buckets of the account " + account.name
                                    + " are protected from deletion: "
                                    + String.join(", ", named) + (more > 0 ? " and " + more + " more" : "")
                                    + ". Turn their deletion protection off first.")
                    .param("accounts", List.of(account.id))
                    .param("streams", named);
        }
        if (!found.missingRegions().isEmpty()) {
            throw RegionHealth.away(
                    found.missingRegions(), "Protected streams may be there. Try again when it is back.");
        }
        if (!found.missing().isEmpty()) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT,
                    "The stream " + found.missing().getFirst() + " of the account " + account.name
                            + " does not answer, and may be protected. Try again later, or delete the account first.");
        }
    }

    private static String plain(String name) {
        return Normalizer.normalize(name.strip(), Normalizer.Form.NFC);
    }
}
