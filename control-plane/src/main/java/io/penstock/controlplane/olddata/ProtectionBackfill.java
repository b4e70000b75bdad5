package io.penstock.controlplane.olddata;

import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.MetadataFlag;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.platform.task.DueHandler;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.streams.stream.StreamRecords;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;

/**
 * Writes the deletion protection into the metadata of an account's streams that were protected or deleted when only the database
 * knew of it. A migration queues one task for each such account.
 */
@ApplicationScoped
class ProtectionBackfill implements DueHandler {
    private final Tenancy tenancy;
    private final StreamRecords records;
    private final JetStream jetStream;

    ProtectionBackfill(Tenancy tenancy, StreamRecords records, JetStream jetStream) {
        this.tenancy = tenancy;
        this.records = records;
        this.jetStream = jetStream;
    }

    @Override
    public String kind() {
        return "streams.protect";
    }

    /** A stream that fails does not hold up the others; the task is tried again for it. */
    @Override
    public void run(DueTasks.Task task) {
        ProblemException failure = null;
        for (String name : tenancy.runAs(
                task.orgId(), scope -> records.ofAccount(task.accountId()).keySet())) {
            try {
                protect(task, name);
            } catch (ProblemException refused) {
                failure = refused.code() == ErrorCode.NOT_FOUND ? failure : refused;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private void protect(DueTasks.Task task, String name) {
        StreamInfo info = jetStream.stream(task.accountId(), name);
        boolean wanted = tenancy.runAs(task.orgId(), scope -> records.find(task.accountId(), name))
                .filter(record -> record.deletionProtection() || record.deleted(info))
                .isPresent();
        if (wanted && !MetadataFlag.DELETION_PROTECTION.isSet(info.config())) {
            jetStream.ensure(
                    task.accountId(),
                    "STREAM.UPDATE." + name,
                    MetadataFlag.DELETION_PROTECTION.set(info.config(), true));
        }
    }
}
