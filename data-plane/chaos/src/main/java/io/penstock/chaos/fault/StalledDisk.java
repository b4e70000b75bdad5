package io.penstock.chaos.fault;

import io.penstock.chaos.host.ChaosNode;
import io.penstock.chaos.host.Commands;
import java.time.Duration;
import java.util.function.Supplier;

/** F12 and F16; only a frozen file system can be thawed, which proves each strike. */
record StalledDisk(Supplier<ChaosNode> victim, Duration least, Duration most) implements Fault.Action {
    @Override
    public int strike(Scene scene) {
        int struck = 0;
        while (!scene.over()) {
            String mount = victim.get().store().getParent().toString();
            Commands.run("fsfreeze", "--freeze", mount);
            try {
                scene.hold(least, most);
            } finally {
                Commands.run("fsfreeze", "--unfreeze", mount);
            }
            struck++;
            scene.pause(Duration.ofSeconds(2), Duration.ofSeconds(5));
        }
        return struck;
    }
}
