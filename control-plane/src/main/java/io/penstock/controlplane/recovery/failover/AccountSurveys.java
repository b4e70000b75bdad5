package io.penstock.controlplane.recovery.failover;

import static io.penstock.controlplane.tenants.operation.OperationState.WAITING;

import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.controlplane.tenants.account.AccountRegions;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.operation.Operations;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Reads how an account's streams stand, with one list request to the broker. Checks no rights. */
@ApplicationScoped
class AccountSurveys {
    private final StreamAccess access;
    private final AccountRepository accounts;
    private final AccountRegions regions;
    private final Operations operations;
    private final Tenancy tenancy;

    AccountSurveys(
            StreamAccess access,
            AccountRepository accounts,
            AccountRegions regions,
            Operations operations,
            Tenancy tenancy) {
        this.access = access;
        this.accounts = accounts;
        this.regions = regions;
        this.operations = operations;
        this.tenancy = tenancy;
    }

    /** @param operations the newest failback or republication on each target */
    record Survey(String account, AccountStreams streams, Map<String, Operations.View> operations) {
        /** The operation that works on one of the line's streams, or else the last one that has ended. */
        Optional<Operations.View> latestOperation(StreamLine line) {
            return line.names()
                    .map(name -> operations.get(StreamKind.STREAM.path(account, name)))
                    .filter(Objects::nonNull)
                    .max(Comparator.comparing((Operations.View one) -> one.state() == WAITING)
                            .thenComparing(Operations.View::updatedAt));
        }
    }

    /** @param since operations that ended before this time are left out */
    Survey of(String org, String account, Instant since) {
        // The operations are read first, so that the streams show all that an ended one has done.
        Map<String, Operations.View> byTarget = new HashMap<>();
        List<String> open = tenancy.runAs(org, scope -> {
            operations.since(scope, account, since).stream()
                    .filter(one ->
                            one.kind().equals(FailbackTask.KIND) || one.kind().equals(RepublishTask.KIND))
                    .forEach(one -> byTarget.put(one.target(), one));
            return Regions.names(regions.open(accounts.get(scope, account)));
        });
        return new Survey(account, new AccountStreams(open, access.inventory(org, account)), byTarget);
    }
}
