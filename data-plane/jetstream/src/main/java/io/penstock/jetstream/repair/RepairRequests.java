package io.penstock.jetstream.repair;

import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.PeerQuestion;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Answers what other replicas of a group ask for a repair. Called on the loop. */
public final class RepairRequests {
    private RepairRequests() {}

    public static CompletionStage<byte[]> answer(
            GroupContext group, Repairs repairs, ReplicaComparison comparison, PeerQuestion question) {
        return switch (question.kind()) {
            case DAMAGED -> repairs.losses().answer(question.stream(), question.rest());
            case CHECKED -> comparison.result(question.number());
            case WANTED -> CompletableFuture.completedFuture(Succession.answer(repairs.wanted()));
            case REPAIR -> {
                repairs.diverged(question.stream());
                yield CompletableFuture.completedFuture(new byte[0]);
            }
            case DESCRIBE, READ -> copy(group, repairs.copies(), question);
            case MESSAGES, FENCE, REST, ARRIVED, PASS_ON, ARCHIVE_PROBE ->
                throw new IllegalArgumentException("no question of a repair");
        };
    }

    private static CompletionStage<byte[]> copy(GroupContext group, Copies copies, PeerQuestion question) {
        if (copies == null
                || !group.leading()
                || group.streams().repairing(question.stream())
                || group.streams().diverged(question.stream())) {
            return PeerQuestion.failed("has no sound copy to give");
        }
        return question.kind() == PeerQuestion.Kind.DESCRIBE
                ? copies.describe(question.stream(), question.number())
                : copies.read(question.file(), question.number());
    }
}
