package io.penstock.chaos.fault;

import io.penstock.chaos.host.ChaosNode;
import java.time.Duration;
import java.util.List;

/** F15. */
final class ShortPauses implements Fault.Action {
    @Override
    public int strike(Scene scene) {
        int first = scene.random().nextInt(3);
        int struck = 0;
        while (!scene.over()) {
            List<ChaosNode> paused = switch ((first + struck) % 3) {
                case 0 -> List.of(scene.leaderIfKnown());
                case 1 -> scene.allBut(scene.leaderIfKnown());
                default -> scene.cluster().nodes();
            };
            Freeze.freeze(paused);
            struck++;
            scene.hold(Duration.ofSeconds(1), Duration.ofSeconds(3));
            paused.forEach(ChaosNode::thaw);
            scene.pause(Duration.ofSeconds(1), Duration.ofSeconds(2));
        }
        return struck;
    }
}
