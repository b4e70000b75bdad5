package io.penstock.accountservice.admin;

import io.penstock.accountservice.account.OpenRegions;
import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.issue.ManagementCredentials;
import io.penstock.accountservice.operator.SystemAccount;
import io.penstock.accountservice.statement.CalledByOperator;
import io.penstock.accountservice.store.AccountState;
import io.penstock.accountservice.store.Accounts;
import io.penstock.accountservice.store.SyncState;
import io.penstock.accountservice.sync.Pushes;
import io.penstock.support.sql.Transaction;
import io.penstock.support.web.CurrentStatement;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** All accounts, for backup and restore. */
@Path("/internal/v1/admin/accounts")
@CalledByOperator
@RunOnVirtualThread
public class AdminAccountResource {
    private static final int PAGE = 200;

    private final Accounts accounts;
    private final OpenRegions regions;
    private final ManagementCredentials credentials;
    private final Pushes pushes;
    private final AuditLog audit;
    private final CurrentStatement statement;

    AdminAccountResource(
            Accounts accounts,
            OpenRegions regions,
            ManagementCredentials credentials,
            Pushes pushes,
            AuditLog audit,
            CurrentStatement statement) {
        this.accounts = accounts;
        this.regions = regions;
        this.credentials = credentials;
        this.pushes = pushes;
        this.audit = audit;
        this.statement = statement;
    }

    /** @param jwt null if the account has never been signed */
    public record Row(
            String accountId,
            String publicKey,
            String name,
            AccountState state,
            String jwt,
            List<String> regions,
            SyncState syncState) {}

    public record Page(List<Row> data, String nextAfter) {}

    public record Pushed(int pushed, List<Pushes.Failure> failed, String nextAfter) {}

    @GET
    public Page list(@QueryParam("after") String after) {
        List<Row> rows = Transaction.call(() -> accounts.liveAfter(After.of(new After(after)), PAGE).stream()
                .map(one -> new Row(
                        one.accountId, one.publicKey, one.name, one.state, one.jwt, regions.of(one), one.syncState()))
                .toList());
        return new Page(rows, rows.size() < PAGE ? null : rows.getLast().accountId());
    }

    @POST
    @Path("/{accountId}/credential")
    public Response credential(@PathParam("accountId") String accountId, ManagementCredentials.Request request) {
        return Response.status(201)
                .entity(credentials.issueToOperator(statement.get(), accountId, request))
                .build();
    }

    @POST
    @Path("/actions/push")
    public Pushed push(After request) {
        String after = After.of(request);
        List<Pushes.Failure> failed = new ArrayList<>();
        if (after.isEmpty()) {
            Transaction.run(
                    () -> audit.append(statement.get(), "claims.push_requested", SystemAccount.OWNER, Map.of()));
            pushes.ownAccounts().forEach(error -> failed.add(new Pushes.Failure(SystemAccount.OWNER, error)));
        }
        List<String> ids = Transaction.call(() -> accounts.liveAfter(after, Pushes.SLICE).stream()
                .map(account -> account.accountId)
                .toList());
        List<Pushes.Failure> refused = pushes.accounts(ids);
        failed.addAll(refused);
        return new Pushed(ids.size() - refused.size(), failed, ids.size() < Pushes.SLICE ? null : ids.getLast());
    }
}
