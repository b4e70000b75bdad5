package io.penstock.controlplane.recovery.failover;

import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.streams.stream.StreamAccess.Found;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.controlplane.tenants.operation.Operations;
import jakarta.annotation.Nullable;
import java.util.ArrayList;
import java.util.List;

/** What an action on a whole account does, as in the API document. Pure. */
@Schema(description = "What mirroring, switching or returning an account does.")
record FailoverPlan(
        @Nullable @Doc("Null for a return.") String region,
        List<FailoverPlanStream> streams,
        @Doc("What all new copies need together.") FailoverRoom room,

        @Doc(value = "How many messages it keeps in side streams, at most.", pattern = "^[0-9]+$")
        String uncopiedMessages,

        @Doc("How many redriven jobs it keeps beside them.") long uncopiedRedrives,
        @Nullable @Doc("Only in the dry run of a switch.") AccountFailover.Mqtt mqtt,

        @Nullable @Doc("Null in a dry run. It has a step for each stream whose action is not `none`.")
        Operations.View operation) {

    @Schema
    record FailoverRoom(
            long streams,
            long consumers,
            @Doc(pattern = "^[0-9]+$") String storageBytes,
            @Doc(pattern = "^[0-9]+$") String memoryBytes) {}

    @Schema
    record FailoverPlanStream(
            String name,

            @Doc(values = {"stream", "kv_bucket", "object_bucket"})
            String kind,

            @Doc(
                    value = "With `wait`, a copy or another operation is under way.",
                    values = {"mirror", "promote", "fail_back", "restore_standby", "republish", "wait", "none"})
            String action,

            @Nullable @Doc("The mirror that is made or promoted, or the stream that serves again.")
            String targetStream,

            @Nullable @Doc("Where that stream is.") String region,

            @Nullable @Doc(value = "How old the state is that a promotion would give now.", format = "duration-go")
            String stateAge,

            @Doc(value = "The room for its new copies.", pattern = "^[0-9]+$")
            String bytes,

            @Doc(pattern = "^[0-9]+$") String uncopiedMessages,
            long uncopiedRedrives,

            @Nullable @Doc("With `none`, why it stays behind. Otherwise a warning, or why it will fail.")
            String problem) {}

    /**
     * One stream's part, with what the broker has said of it.
     *
     * @param refusal what the move would meet; null for nothing
     */
    record Part(StreamLine line, Move move, Failbacks.Estimate estimate, String refusal) {
        boolean moves() {
            return !(move instanceof Move.None);
        }

        /** Moves run side by side, so none can count on the room that another frees. */
        List<CopyRoom.Need> needs() {
            return estimate.needs().stream().filter(need -> need.amount() > 0).toList();
        }

        private FailoverPlanStream view() {
            return switch (move) {
                case Move.None none -> view("none", null, null, null, none.reason());
                case Move.Wait wait -> view("wait", null, null, null, wait.reason());
                case Move.Mirror mirror -> view("mirror", mirror.name(), mirror.region(), null, null);
                case Move.AwaitCopy(Found standby) ->
                    viewOfStandby("wait", standby, AccountFailover.FailoverStream.problemOf(standby));
                case Move.Promote(Found standby, Origin origin) ->
                    viewOfStandby(
                            "promote", standby, line.obstacleTo(standby).orElseGet(() -> warningOf(standby, origin)));
                case Move.TakeBack(Found live) -> view("promote", live.name(), StreamLine.regionOf(live), null, null);
                case Move.FailBack back ->
                    view("fail_back", back.home().name(), back.home().region(), null, warningOf(back));
                case Move.RestoreStandby(Found _, Found old) ->
                    view("restore_standby", old.name(), StreamLine.regionOf(old), null, warningOf(old));
                case Move.Republish(Found live) ->
                    view("republish", live.name(), StreamLine.regionOf(live), null, null);
            };
        }

        /** Only a new copy needs room. */
        private String warningOf(Found superseded) {
            String lost = lostConsumers(superseded.name());
            return estimate.needs().isEmpty()
                    ? lost
                    : "The superseded " + superseded.name() + " is deleted and copied again. A side stream keeps the"
                            + " messages that only it has." + (lost == null ? "" : " " + lost);
        }

        private String warningOf(Move.FailBack back) {
            if (back.old().filter(old -> old.info().hasStoppedCopying()).isPresent()) {
                return StreamLine.adviceFor(back.old().get().info());
            }
            return lostConsumers(back.home().name());
        }

        /** Null for none. */
        private String lostConsumers(String superseded) {
            List<String> uncopied = estimate.consumers().uncopied().stream()
                    .map(ConsumerInfo::name)
                    .toList();
            List<String> dropped = estimate.consumers().dropped();
            List<String> sentences = new ArrayList<>();
            if (!uncopied.isEmpty()) {
                sentences.add("These consumers of the superseded " + superseded
                        + " were not copied, and will go on in the live stream unless one of its own has replaced them: "
                        + String.join(", ", uncopied) + ".");
            }
            if (!dropped.isEmpty()) {
                sentences.add("These consumers are only in the superseded " + superseded + ", and will be deleted: "
                        + String.join(", ", dropped) + ". Create those that you need again.");
            }
            return sentences.isEmpty() ? null : String.join(" ", sentences);
        }

        /** A silent origin is the reason for the switch, and its report would hide what the copy lacks. */
        private static String warningOf(Found standby, Origin origin) {
            return switch (origin.state()) {
                case DELETED -> origin.warning();
                case REACHABLE -> AccountFailover.FailoverStream.problemOf(standby);
                case UNREACHABLE ->
                    AccountFailover.FailoverStream.problemOf(
                            standby.info(), standby.info().failoverDamage());
            };
        }

        private FailoverPlanStream viewOfStandby(String action, Found standby, String warning) {
            return view(
                    action,
                    standby.name(),
                    StreamLine.regionOf(standby),
                    AccountFailover.FailoverStandby.ageOf(standby),
                    warning);
        }

        private FailoverPlanStream view(String action, String target, String region, String age, String warning) {
            List<CopyRoom.Need> needs = needs();
            return new FailoverPlanStream(
                    line.name(),
                    StreamKind.of(line.name()).noun(),
                    action,
                    target,
                    region,
                    age,
                    Long.toString(CopyRoom.total(needs, CopyRoom.Limit.STORAGE)
                            + CopyRoom.total(needs, CopyRoom.Limit.MEMORY)),
                    Long.toString(estimate.messages()),
                    estimate.jobs(),
                    refusal == null ? warning : refusal);
        }
    }

    static List<CopyRoom.Need> needs(List<Part> parts) {
        return parts.stream().flatMap(part -> part.needs().stream()).toList();
    }

    static FailoverPlan of(String region, List<Part> parts, AccountFailover.Mqtt mqtt, Operations.View operation) {
        List<CopyRoom.Need> needs = needs(parts);
        return new FailoverPlan(
                region,
                parts.stream().map(Part::view).toList(),
                new FailoverRoom(
                        CopyRoom.total(needs, CopyRoom.Limit.STREAMS),
                        CopyRoom.total(needs, CopyRoom.Limit.CONSUMERS),
                        Long.toString(CopyRoom.total(needs, CopyRoom.Limit.STORAGE)),
                        Long.toString(CopyRoom.total(needs, CopyRoom.Limit.MEMORY))),
                Long.toString(parts.stream()
                        .mapToLong(part -> part.estimate().messages())
                        .sum()),
                parts.stream().mapToLong(part -> part.estimate().jobs()).sum(),
                mqtt,
                operation);
    }
}
