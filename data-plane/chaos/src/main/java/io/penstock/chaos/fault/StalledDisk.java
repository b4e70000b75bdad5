package io.penstock.chaos.fault;

import io.penstock.chaos.host.Commands;
import java.time.Duration;

/** F12; only a frozen file system can be thawed, which proves each strike. */
final class StalledDisk implements Fault.Action {
    @Override
    public int strike(Scene scene) {
        int struck = 0;
        while (!scene.over()) {
            String mount = scene.leaderOrAny().store().getParent().toString();
            Commands.run("fsfreeze", "--freeze", mount);
            try {
                scene.hold(Duration.ofMillis(200), Duration.ofSeconds(3));
            } finally {
                Commands.run("fsfreeze", "--unfreeze", mount);
            }
            struck++;
            scene.pause(Duration.ofSeconds(2), Duration.ofSeconds(5));
        }
        return struck;
    }
}
