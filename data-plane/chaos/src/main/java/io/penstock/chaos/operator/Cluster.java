package io.penstock.chaos.operator;

import io.penstock.chaos.check.Violations;
import io.penstock.chaos.operator.Member.Setting;
import io.penstock.testkit.s3.TestingS3;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Three members in three zones, their archive, and the machines that mistakes add for a while. */
final class Cluster implements AutoCloseable {
    static final String NAME = "chaos";

    private static final List<String> ZONES = List.of("a", "b", "c");
    private static final Duration POLL = Duration.ofMillis(200);

    private final Path folder;
    private final Path server;
    private final Setup setup;
    private final Duration patience;
    private final long begin = System.nanoTime();

    /** Null if the archive is a folder. */
    private final TestingS3 bucket;

    /** The members come first. The writers read it too. */
    private final List<Member> machines = new CopyOnWriteArrayList<>();

    private final List<String> explainedErrors = new ArrayList<>();
    private int places;

    Cluster(Path folder, Path server, Setup setup, Duration patience) throws IOException {
        this.folder = folder;
        this.server = server;
        this.setup = setup;
        this.patience = patience;
        this.bucket = setup.bucket() ? new TestingS3("127.0.0.1", folder.resolve("bucket")) : null;
        Files.createDirectories(folder.resolve("shared"));
        for (String zone : ZONES) {
            newMachine(zone);
        }
        for (Member member : machines) {
            configure(member);
        }
    }

    private Member newMachine(String zone) throws IOException {
        Member machine = new Member(folder.resolve("n" + (machines.size() + 1)), server, zone, setup);
        machines.add(machine);
        return machine;
    }

    private void configure(Member machine) throws IOException {
        String routes = members().stream()
                .map(member -> "\"nats-route://route:route@" + member.node().routeAddress() + "\"")
                .collect(Collectors.joining(", "));
        machine.set(Setting.NAME, machine.host());
        machine.set(
                Setting.CLUSTER,
                "name: %s, listen: \"%s\", peer_listen: \"%s\", authorization { user: route, password: route }, routes: [%s]"
                        .formatted(
                                NAME,
                                machine.node().routeAddress(),
                                machine.node().peerAddress(),
                                routes));
        machine.set(Setting.KEY, setup.encrypted() ? "the key of all stores" : "");
        machine.set(
                Setting.ARCHIVE,
                setup.bucket()
                        ? bucket.settings()
                        : "dir: \"%s\"".formatted(machine.sharedMount().resolve("archive")));
        mountShared(machine);
    }

    /** A link stands for the mount. */
    void mountShared(Member machine) throws IOException {
        Files.createSymbolicLink(machine.sharedMount(), folder.resolve("shared"));
    }

    /** A further machine with an empty disk and a name of its own. It does not run yet. */
    Member addMachine(String zone) throws IOException {
        Member machine = newMachine(zone);
        configure(machine);
        return machine;
    }

    List<Member> members() {
        return List.copyOf(machines).subList(0, ZONES.size());
    }

    List<Member> others(Member member) {
        return members().stream().filter(other -> !other.equals(member)).toList();
    }

    /** A running member, for requests. */
    Member any() {
        return members().stream()
                .filter(member -> member.node().running())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no member runs"));
    }

    Setup setup() {
        return setup;
    }

    /** A new path outside every disk. */
    Path place(String purpose) {
        return folder.resolve(purpose + "-" + ++places);
    }

    void say(String text) {
        System.out.printf("  %5.1f s  %s%n", (System.nanoTime() - begin) / 1e9, text);
    }

    /** Waits for a condition; fails the run when the patience is over. */
    void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + patience.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException(
                        "not within %d s: %s. Health: %s".formatted(patience.toSeconds(), what, health()));
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    /** As {@link #await(String, BooleanSupplier)}, but fails at once when the node ends. */
    void await(Member member, String what, Predicate<Member> condition) {
        await(member.host() + " " + what, () -> {
            if (!member.node().running()) {
                throw new IllegalStateException("%s has ended before it %s".formatted(member.host(), what));
            }
            return condition.test(member);
        });
    }

    void awaitHealthy() {
        members()
                .forEach(member ->
                        await(member, "is healthy", _ -> member.health("").equals("ok")));
    }

    void awaitJoined(Member member) {
        await(member, "has joined", _ -> member.health("?joined=1").equals("ok"));
    }

    /** Waits until the node's present process has logged the text, and returns the line. */
    String awaitLog(Member member, String text) {
        await(member, "logs \"" + text + "\"", _ -> member.node().logged(text).isPresent());
        return member.node().logged(text).orElseThrow();
    }

    private List<String> health() {
        return machines.stream()
                .map(machine -> machine.host() + ": " + (machine.node().running() ? machine.health("") : "down"))
                .toList();
    }

    /** Error lines with one of these texts no longer fail the run. */
    void mayLog(List<String> texts) {
        explainedErrors.addAll(texts);
    }

    void checkCrashes(Violations violations) {
        machines.forEach(machine -> machine.node().checkCrashes(explainedErrors, violations));
    }

    @Override
    public void close() {
        machines.forEach(Member::close);
        if (bucket != null) {
            bucket.close();
        }
    }
}
