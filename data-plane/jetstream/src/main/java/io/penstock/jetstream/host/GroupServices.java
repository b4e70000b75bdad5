package io.penstock.jetstream.host;

import io.penstock.jetstream.account.Accounts;
import io.penstock.jetstream.archive.ArchiveJobs;
import io.penstock.jetstream.assignment.Assignments;
import io.penstock.jetstream.assignment.PendingRequests;
import io.penstock.jetstream.loop.LoopContext;
import io.penstock.jetstream.move.AssignmentReplies;
import io.penstock.jetstream.repair.RepairCounts;
import io.penstock.jetstream.stream.AccountStreams;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What a group gets from its loop and its node.
 *
 * @param assignments gives null on a node alone
 * @param streams an account's streams on the loop, by the account's name
 * @param replies answers whoever asked the metadata for a stream or a change
 */
record GroupServices(
        LoopContext loop,
        Supplier<Assignments> assignments,
        Function<String, AccountStreams> streams,
        PendingRequests pendingRequests,
        AssignmentReplies replies,
        Accounts accounts,
        GroupRegistry groups,
        RepairCounts repairCounts,
        ArchiveJobs archiveJobs) {}
