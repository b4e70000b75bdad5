package io.penstock.accountservice.backup;

import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.config.RegionSettings;
import io.penstock.accountservice.operator.MeteringAccount;
import io.penstock.accountservice.operator.OperatorKeys;
import io.penstock.accountservice.statement.CalledByOperator;
import io.penstock.accountservice.store.Accounts;
import io.penstock.accountservice.store.RestoreState;
import io.penstock.accountservice.sync.SyncQueue;
import io.penstock.accountservice.sync.SystemConnections;
import io.penstock.support.sql.Transaction;
import io.penstock.support.web.CurrentStatement;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.Map;

/** The operator's routes for backup and restore. */
@Path("/internal/v1/admin/backup")
@CalledByOperator
@RunOnVirtualThread
public class BackupResource {
    private final OperatorKeys operator;
    private final RegionSettings regions;
    private final SystemConnections system;
    private final RestoreState restore;
    private final UsageCredentials usage;
    private final BackupResults results;
    private final Accounts accounts;
    private final SyncQueue queue;
    private final AuditLog audit;
    private final CurrentStatement statement;

    BackupResource(
            OperatorKeys operator,
            RegionSettings regions,
            SystemConnections system,
            RestoreState restore,
            UsageCredentials usage,
            BackupResults results,
            Accounts accounts,
            SyncQueue queue,
            AuditLog audit,
            CurrentStatement statement) {
        this.operator = operator;
        this.regions = regions;
        this.system = system;
        this.restore = restore;
        this.usage = usage;
        this.results = results;
        this.accounts = accounts;
        this.queue = queue;
        this.audit = audit;
        this.statement = statement;
    }

    /** @param operator its public key, which tells installations apart */
    public record Overview(String operator, boolean restoring, List<RegionNodes> regions) {}

    public record RegionNodes(String name, List<String> urls, boolean connected) {}

    /** A body without fields. */
    public record Empty() {}

    @GET
    public Overview overview() {
        return new Overview(
                Transaction.call(operator::operator).publicKey,
                restore.inProgress(),
                system.all().stream()
                        .map(region -> new RegionNodes(
                                region.region(), regions.brokerUrls().get(region.region()), region.isConnected()))
                        .toList());
    }

    @POST
    @Path("usage-credential")
    public Response usageCredential(Empty request) {
        return Response.status(201).entity(usage.issue(statement.get())).build();
    }

    @POST
    @Path("results")
    public Map<String, Object> addResult(BackupResults.Result result) {
        results.add(statement.get(), result);
        return Map.of();
    }

    @POST
    @Path("actions/end-restore")
    public Map<String, Object> endRestore(Empty request) {
        restore.end();
        Transaction.run(() -> audit.append(statement.get(), "restore.ended", MeteringAccount.OWNER, Map.of()));
        for (String accountId : Transaction.call(accounts::unsyncedIds)) {
            var _ = queue.request(accountId);
        }
        return Map.of();
    }
}
