package io.penstock.controlplane.olddata;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.tenants.operation.Operations;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;

/** Up to 0.6.0, two kinds of task carried their whole job in their {@code ref}, behind the operation's id. */
@ApplicationScoped
class PackedTasks {
    private final Operations operations;
    private final DueTasks due;
    private final Tenancy tenancy;
    private final Clock clock;

    PackedTasks(Operations operations, DueTasks due, Tenancy tenancy, Clock clock) {
        this.operations = operations;
        this.due = due;
        this.tenancy = tenancy;
        this.clock = clock;
    }

    /** Stores the job as the operation's request, and replaces the task by one of that kind. */
    void replace(DueTasks.Task packed, String kind, ObjectNode job) {
        String operation = packed.ref().split(" ", 2)[0];
        tenancy.runAs(packed.orgId(), scope -> {
            operations.store(scope, operation, job.toString());
            due.remove(packed.kind(), packed.ref());
            due.add(scope, kind, operation, packed.accountId(), clock.instant());
            return null;
        });
    }
}
