package io.penstock.chaos.fault;

import io.penstock.chaos.host.ChaosNode;
import io.penstock.chaos.host.Network;
import java.time.Duration;

/** F17. */
final class BadLink implements Fault.Action {
    @Override
    public int strike(Scene scene) {
        Network network = scene.cluster().network();
        int struck = 0;
        for (boolean slow = scene.random().nextBoolean(); !scene.over(); slow = !slow) {
            ChaosNode leader = scene.leaderIfKnown();
            long before = network.dropped() + network.delayed();
            if (slow) {
                network.throttle(leader.number());
            } else {
                scene.allBut(leader).forEach(other -> network.drop(other.number(), leader.number()));
            }
            scene.hold(Duration.ofSeconds(5), Duration.ofSeconds(10));
            network.heal();
            if (network.dropped() + network.delayed() == before) {
                throw new IllegalStateException("no packet of " + leader.name() + " was dropped or delayed");
            }
            struck++;
            scene.pause(Duration.ofSeconds(2), Duration.ofSeconds(4));
        }
        return struck;
    }
}
