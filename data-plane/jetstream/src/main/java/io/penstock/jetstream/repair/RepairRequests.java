package io.penstock.jetstream.repair;

import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.LargeAnswers;
import io.penstock.jetstream.group.PeerQuestion;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Answers what other replicas of a group ask for a repair. Called on the loop. */
public final class RepairRequests {
    private RepairRequests() {}

    public static CompletionStage<byte[]> answer(
            GroupContext group,
            Repairs repairs,
            ReplicaComparison comparison,
            LargeAnswers answers,
            PeerQuestion question) {
        return switch (question.kind()) {
            case DAMAGED -> repairs.losses().answer(question.stream(), question.rest());
            case CHECKED -> comparison.result(question.number());
            case WANTED -> CompletableFuture.completedFuture(Succession.answer(repairs.wanted()));
            case REPAIR -> {
                repairs.diverged(question.stream());
                yield CompletableFuture.completedFuture(new byte[0]);
            }
            case DESCRIBE_PART, READ -> copy(group, repairs.copies(), answers, question);
            case MESSAGES, FENCE, REST_PART, ARRIVED, PASS_ON, ARCHIVE_PROBE, LEADER_STATE, NEARLY_FULL ->
                throw new IllegalArgumentException("no question of a repair");
        };
    }

    private static CompletionStage<byte[]> copy(
            GroupContext group, Copies copies, LargeAnswers answers, PeerQuestion question) {
        if (copies == null
                || !group.leading()
                || group.streams().repairing(question.stream())
                || group.streams().diverged(question.stream())) {
            return PeerQuestion.failed("has no sound copy to give");
        }
        if (question.kind() == PeerQuestion.Kind.DESCRIBE_PART) {
            return answers.part(
                    question.file(),
                    question.rest().varint(),
                    () -> copies.describe(question.stream(), question.number()));
        }
        return copies.read(question.file(), question.number());
    }
}
