package io.penstock.controlplane.delivery.connector;

import io.penstock.connectorapi.Lease;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.platform.task.DueHandler;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.util.Objects;

/** Makes a connector's consumer and lease match its row, after a pause, a deletion or a change that failed halfway. */
@ApplicationScoped
class ConnectorCleanup implements DueHandler {
    private static final String KIND = "connector.cleanup";
    private static final int NO_JETSTREAM = 10039;

    private final Tenancy tenancy;
    private final AccountRepository accounts;
    private final ConnectorRows rows;
    private final ConnectorStreams streams;
    private final AccountService accountService;
    private final DueTasks due;
    private final Ids ids;
    private final Clock clock;

    ConnectorCleanup(
            Tenancy tenancy,
            AccountRepository accounts,
            ConnectorRows rows,
            ConnectorStreams streams,
            AccountService accountService,
            DueTasks due,
            Ids ids,
            Clock clock) {
        this.tenancy = tenancy;
        this.accounts = accounts;
        this.rows = rows;
        this.streams = streams;
        this.accountService = accountService;
        this.due = due;
        this.ids = ids;
        this.clock = clock;
    }

    void schedule(Scope scope, String account, String id, String stream, Duration delay) {
        due.add(scope, KIND, id + "/" + stream, account, clock.instant().plus(delay));
    }

    @Override
    public boolean removesData() {
        return true;
    }

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public void run(DueTasks.Task task) {
        String account = task.accountId();
        String[] ref = task.ref().split("/", 2);
        if (tenancy.runAs(task.orgId(), _ -> accounts.findById(account)) == null) {
            return;
        }
        ConnectorRow row = tenancy.runAs(task.orgId(), scope -> rows.find(scope, account, ref[0]))
                .orElse(null);
        if (row == null || row.worker() == null) {
            release(account, ref[0], row == null ? Long.MAX_VALUE : row.epoch());
        }
        try {
            if (row == null) {
                streams.deleteConsumer(account, ref[0], ref[1]);
            } else {
                streams.updateConsumer(account, row.id(), row.definition(), /* dryRun= */ false);
            }
        } catch (ProblemException refused) {
            if (!Objects.equals(refused.params().get("err_code"), NO_JETSTREAM)) {
                throw refused;
            }
        }
    }

    /** Revokes the NATS user of every earlier epoch. */
    void release(String account, String id, long epoch) {
        accountService.putConnectorLease(
                new AccountService.Reason("system:connectors", "connector.release", ids.next("req")),
                account,
                id,
                Lease.released(epoch));
    }
}
