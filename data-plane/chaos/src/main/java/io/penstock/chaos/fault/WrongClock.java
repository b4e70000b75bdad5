package io.penstock.chaos.fault;

import io.penstock.chaos.check.ClockCheck;
import io.penstock.chaos.check.ClockCheck.Timer;
import io.penstock.chaos.check.ClockCheck.Trial;
import io.penstock.chaos.host.Api;
import io.penstock.chaos.host.ChaosCluster;
import io.penstock.chaos.host.ChaosNode;
import io.penstock.chaos.host.Terms;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** F13. Each node's own monitoring page proves each step; terms and timers are watched over it, see {@link ClockCheck}. */
final class WrongClock implements Fault.Action {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration STROBE = Duration.ofSeconds(5);
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** Far less than the smallest step. */
    private static final Duration SLACK = Duration.ofSeconds(1);

    /** The least time after a step: an election that it caused has begun by then. */
    private static final Duration SETTLE = Duration.ofSeconds(2);

    private final Map<ChaosNode, TimerProbe> probes = new HashMap<>();

    @Override
    public int strike(Scene scene) throws InterruptedException {
        for (ChaosNode node : scene.cluster().nodes()) {
            TimerProbe probe = new TimerProbe(scene.client(), node);
            if (ChaosCluster.await(PATIENCE, probe::prepare) == null) {
                throw new IllegalStateException("no stream for timers can be made on " + node.name());
            }
            probes.put(node, probe);
        }
        int struck = 0;
        do {
            Duration size = scene.random().nextBoolean() ? HOUR : STROBE;
            Duration shift = scene.random().nextBoolean() ? size : size.negated();
            List<ChaosNode> nodes =
                    scene.random().nextInt(3) == 0 ? scene.cluster().nodes() : List.of(scene.leaderOrAny());
            Duration drawn = Duration.ofMillis(scene.random().nextInt(4_000, 10_000));
            Duration stay = Collections.max(
                    List.of(SETTLE, Collections.min(List.of(drawn, scene.left().minus(SETTLE)))));
            List<Trial> trials = new ArrayList<>();
            do {
                trials.add(trial(scene, nodes, trials.size() % 2 == 0 ? shift : Duration.ZERO, stay));
            } while (!ClockCheck.isDecided(trials));
            String step = "%+d s on %s"
                    .formatted(
                            shift.toSeconds(),
                            nodes.stream().map(ChaosNode::name).toList());
            ClockCheck.check(step, trials, scene.violations());
            if (trials.size() > 1) {
                System.err.printf("  %s took %d trials, the first: %s%n", step, trials.size(), trials.getFirst());
            }
            struck++;
        } while (scene.left().compareTo(SETTLE.multipliedBy(2)) > 0);
        return struck;
    }

    /** Sets the clocks wrong for a while, and right again. */
    private Trial trial(Scene scene, List<ChaosNode> nodes, Duration shift, Duration stay) throws InterruptedException {
        Map<String, Long> before = Terms.newest(scene.cluster());
        List<Timer> timers = new ArrayList<>(step(scene, nodes, shift, stay));
        timers.addAll(step(scene, nodes, Duration.ZERO, SETTLE));
        return new Trial(!shift.isZero(), !Terms.newest(scene.cluster()).equals(before), timers);
    }

    private List<Timer> step(Scene scene, List<ChaosNode> nodes, Duration shift, Duration stay)
            throws InterruptedException {
        for (ChaosNode node : nodes) {
            probes.get(node).set();
        }
        nodes.forEach(node -> node.clock().shift(shift.toNanos()));
        long stepped = System.nanoTime();
        nodes.forEach(node -> prove(node, shift));
        List<Timer> timers = new ArrayList<>();
        for (ChaosNode node : nodes) {
            timers.addAll(probes.get(node).await());
        }
        Duration rest = stay.minusNanos(System.nanoTime() - stepped);
        scene.hold(rest, rest);
        return timers;
    }

    private static void prove(ChaosNode node, Duration shift) {
        Duration proved = ChaosCluster.await(PATIENCE, () -> {
            Instant asked = Instant.now();
            String page = node.get("/varz");
            return shows(page, shift, asked, Instant.now());
        });
        if (proved == null) {
            throw new IllegalStateException("/varz of " + node.name() + " does not show its clock off by " + shift);
        }
    }

    /** Whether a page that was made between two true times tells a time that is off by the shift. */
    static boolean shows(String varz, Duration shift, Instant asked, Instant answered) {
        String now = Api.parse(varz).path("now").asText();
        // A slow answer would fit a right clock as well.
        if (now.isEmpty() || Duration.between(asked, answered).compareTo(SLACK.multipliedBy(2)) > 0) {
            return false;
        }
        Instant made = Instant.parse(now).minus(shift);
        return made.isAfter(asked.minus(SLACK)) && made.isBefore(answered.plus(SLACK));
    }
}
