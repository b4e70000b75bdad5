package io.penstock.controlplane.tenants.operation;

import static io.penstock.controlplane.tenants.operation.OperationState.FAILED;
import static io.penstock.controlplane.tenants.operation.OperationState.QUEUED;
import static io.penstock.controlplane.tenants.operation.OperationState.RUNNING;
import static io.penstock.controlplane.tenants.operation.OperationState.SUCCEEDED;
import static io.penstock.controlplane.tenants.operation.OperationState.WAITING;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.tenancy.Locator;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.annotation.Nullable;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.LockModeType;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Operations with their steps. The first step is the change in the database, done with the record of the operation itself; the last one
 * is done when the broker has the account's generation. Runs in its caller's transaction.
 */
@ApplicationScoped
public class Operations {
    private static final TypeReference<List<Step>> STEPS = new TypeReference<>() {};

    private final OperationRepository operations;
    private final AccountRepository accounts;
    private final Locator locator;
    private final ObjectMapper json;
    private final Ids ids;
    private final Clock clock;

    Operations(
            OperationRepository operations,
            AccountRepository accounts,
            Locator locator,
            ObjectMapper json,
            Ids ids,
            Clock clock) {
        this.operations = operations;
        this.accounts = accounts;
        this.locator = locator;
        this.json = json;
        this.ids = ids;
        this.clock = clock;
    }

    /** A step; `error` says why it waits. */
    @Schema(name = "OperationStep")
    public record Step(
            String name, OperationState state, @Nullable String error) {}

    /** An operation as it is shown. */
    @Schema(name = "Operation")
    public record View(
            @Doc(id = "op") String id,
            @Doc("Such as account.delete.") String kind,
            OperationState state,

            @Doc(value = "Path of what it works on.", format = "uri-reference")
            String target,

            List<Step> steps,
            @Doc("A user, or `system`.") String createdBy,
            Instant createdAt,
            Instant updatedAt,
            @Nullable String error) {}

    /** Notes an operation whose `changed` is done and whose `syncing` waits for the broker. */
    public View start(Scope scope, AccountEntity account, String kind, String changed, String syncing) {
        List<Step> steps = List.of(new Step(changed, SUCCEEDED, null), new Step(syncing, RUNNING, null));
        return insert(scope, account, kind, RUNNING, "/v1/accounts/" + account.id, steps);
    }

    /** Notes an operation that a due task carries out. It is `waiting`, because the account's generation ends a running one. */
    public View queue(Scope scope, String accountId, String kind, String target, List<String> steps) {
        requireNone(scope, accountId, target);
        return insert(
                scope,
                accounts.any(scope, accountId),
                kind,
                WAITING,
                target,
                steps.stream().map(name -> new Step(name, QUEUED, null)).toList());
    }

    /** 409 while a queued operation works on the target. Locks the account until the transaction ends. */
    public void requireNone(Scope scope, String accountId, String target) {
        lock(scope, accountId);
        OperationEntity open = operations
                .find(
                        "orgId = ?1 and accountId = ?2 and target = ?3 and state = ?4",
                        scope.orgId(),
                        accountId,
                        target,
                        WAITING)
                .firstResult();
        if (open != null) {
            throw ProblemException.of(ErrorCode.STATE_CONFLICT, "Operation " + open.id + " is still working on it.");
        }
    }

    /** Makes others wait with changes to the account's operations until the transaction ends. */
    public void lock(Scope scope, String accountId) {
        accounts.getEntityManager().refresh(accounts.any(scope, accountId), LockModeType.PESSIMISTIC_WRITE);
    }

    /** The newest operation on the target. */
    public Optional<View> latest(Scope scope, String accountId, String target) {
        return operations
                .find(
                        "orgId = ?1 and accountId = ?2 and target = ?3 order by id desc",
                        scope.orgId(),
                        accountId,
                        target)
                .firstResultOptional()
                .map(row -> view(scope, row));
    }

    /** The account's queued operations that are still working, and those that have ended since a time. Oldest first. */
    public List<View> since(Scope scope, String accountId, Instant time) {
        return operations
                .list(
                        "orgId = ?1 and accountId = ?2 and (state = ?4 or updatedAt >= ?3) order by id",
                        scope.orgId(),
                        accountId,
                        time,
                        WAITING)
                .stream()
                .map(row -> view(scope, row))
                .toList();
    }

    /** What {@link #store} or {@link #replace} has stored. */
    public String request(Scope scope, String id) {
        return operations.get(scope, id).request;
    }

    /** Replaces the request of a queued operation. */
    public void store(Scope scope, String id, String request) {
        operations.get(scope, id).request = request;
    }

    /** Replaces the request and all steps of a queued operation. Unlike {@link #report}, it never ends the operation. */
    public View replace(Scope scope, String id, String request, List<Step> steps) {
        OperationEntity row = operations.get(scope, id);
        row.request = request;
        row.steps = write(steps);
        row.updatedAt = clock.instant();
        return view(scope, row);
    }

    /** @param error null if it has succeeded */
    public View end(Scope scope, String id, String error) {
        OperationEntity row = operations.get(scope, id);
        row.state = error == null ? SUCCEEDED : FAILED;
        row.error = error;
        row.updatedAt = clock.instant();
        return view(scope, row);
    }

    public View get(Scope scope, String id) {
        return view(scope, operations.get(scope, id));
    }

    /** Replaces a step of a queued operation, which ends with a failed step or with its last one. */
    public View report(Scope scope, String id, Step step) {
        OperationEntity row = operations.get(scope, id);
        List<Step> steps = read(row.steps).stream()
                .map(one -> one.name().equals(step.name()) ? step : one)
                .toList();
        row.steps = write(steps);
        row.updatedAt = clock.instant();
        if (step.state() == FAILED || steps.getLast().state() == SUCCEEDED) {
            row.state = step.state();
            row.error = step.error();
        }
        return view(scope, row);
    }

    private View insert(
            Scope scope, AccountEntity account, String kind, OperationState state, String target, List<Step> steps) {
        OperationEntity row = new OperationEntity();
        row.id = ids.next("op");
        row.orgId = scope.orgId();
        row.accountId = account.id;
        row.kind = kind;
        row.state = state;
        row.target = target;
        row.steps = write(steps);
        row.generation = account.desiredGeneration;
        row.createdBy = scope.principal() == null ? "system" : scope.principal().userId();
        row.createdAt = clock.instant();
        row.updatedAt = row.createdAt;
        locator.add(row.id, scope.orgId(), account.id);
        operations.persistAndFlush(row);
        return view(scope, row);
    }

    /** As it stands now: an operation that the broker has caught up with is settled in passing. */
    public View view(Scope scope, OperationEntity row) {
        List<Step> steps = new ArrayList<>(read(row.steps));
        if (row.state == RUNNING) {
            AccountEntity account = accounts.any(scope, row.accountId);
            Step last = steps.removeLast();
            if (account.observedGeneration >= row.generation) {
                steps.add(new Step(last.name(), SUCCEEDED, null));
                row.state = SUCCEEDED;
                row.steps = write(steps);
                row.updatedAt = clock.instant();
            } else {
                steps.add(new Step(last.name(), RUNNING, account.syncError));
            }
        }
        return new View(
                row.id,
                row.kind,
                row.state,
                row.target,
                List.copyOf(steps),
                row.createdBy,
                row.createdAt,
                row.updatedAt,
                row.error);
    }

    private List<Step> read(String text) {
        try {
            return json.readValue(text, STEPS);
        } catch (JsonProcessingException damaged) {
            throw new IllegalStateException("stored steps cannot be read", damaged);
        }
    }

    private String write(List<Step> steps) {
        try {
            return json.writeValueAsString(steps);
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
