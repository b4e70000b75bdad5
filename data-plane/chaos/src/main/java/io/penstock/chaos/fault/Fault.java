package io.penstock.chaos.fault;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A way to break things, by the numbers of the test plan. Each says how often it struck, and proves it. */
public enum Fault {
    /** SIGKILL of one node, started again after 1 to 10 s. */
    F1,
    /** SIGKILL of all nodes within 200 ms. */
    F2,
    /** SIGSTOP of a node, half of the time the leader, for 0.2 to 15 s. */
    F3,
    /** One node cut off from everybody for 5 to 25 s. */
    F4,
    /** Packets dropped one way, or between two nodes that both still reach the third. */
    F5,
    /** Power lost on one node while the others stand still for a moment. */
    F8,
    /** Power lost on all nodes at once. */
    F9,
    /** Damaged files in the store of one node while it is down. */
    F10,
    /** The disk of one node, or of all, full for 5 to 20 s. */
    F11,
    /** The file system of a node, half of the time the leader, frozen for 0.2 to 3 s: its forces stall. */
    F12,
    /** Wall clocks set wrong by up to an hour, on one node or on all. */
    F13,
    /** A node removed and brought back empty, leaders asked to step down, a stream scaled down, moved and scaled up. */
    F14,
    /** SIGSTOP for 1 to 3 s of the leader, both followers and all nodes, in turn. */
    F15,
    /** The leader's file system frozen for 10 to 30 s. */
    F16,
    /** For 5 to 10 s the leader hears no other node, or sends at 256 kbit/s, in turn. */
    F17;

    /** A leader logs this for a follower that stands still or is slow to start. */
    public static final String SILENT_FOLLOWER = "is reachable but does not answer appends";

    /** Whether it takes one node away and leaves the other two alone: then the gap between acknowledgements has an aim. */
    public boolean losesOneNode() {
        return this == F1 || this == F3 || this == F4 || this == F10 || this == F16;
    }

    /** Texts of the error lines that a node may log under this fault. Any other error fails the run. */
    public List<String> explainedErrors() {
        List<String> ofDisk = switch (this) {
            case F10 -> Damage.ERRORS;
            case F11 -> FullDisk.ERRORS;
            default -> List.of();
        };
        return Stream.concat(Stream.of(SILENT_FOLLOWER), ofDisk.stream()).toList();
    }

    /**
     * Breaks and mends until the scene is over. The cluster may be left broken; whoever called heals it.
     *
     * @return how often it struck; every strike has proved itself
     * @throws IllegalStateException when a strike had no effect
     */
    public int strike(Scene scene) throws IOException, InterruptedException {
        Action action = switch (this) {
            case F1 -> new KillOne();
            case F2 -> new KillAll();
            case F3 -> new Freeze();
            case F4 -> new CutOff();
            case F5 -> new OneWay();
            case F8 -> new PowerLoss(false);
            case F9 -> new PowerLoss(true);
            case F10 -> new Damage();
            case F11 -> new FullDisk();
            case F12 -> new StalledDisk(scene::leaderOrAny, Duration.ofMillis(200), Duration.ofSeconds(3));
            case F13 -> new WrongClock();
            case F14 -> new Membership();
            case F15 -> new ShortPauses();
            case F16 -> new StalledDisk(scene::leaderIfKnown, Duration.ofSeconds(10), Duration.ofSeconds(30));
            case F17 -> new BadLink();
        };
        return action.strike(scene);
    }

    /** What a fault does. */
    interface Action {
        int strike(Scene scene) throws IOException, InterruptedException;
    }
}
