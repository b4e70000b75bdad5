package io.penstock.jetstream.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RemoteLanesTest {
    private final ArrayDeque<Runnable> started = new ArrayDeque<>();
    private final RemoteLanes lanes = new RemoteLanes(started::add);
    private final List<String> ran = new ArrayList<>();

    private void submit(String account, int reads) {
        for (int i = 0; i < reads; i++) {
            lanes.submit(account, () -> ran.add(account));
        }
    }

    @Test
    void boundsAccountAndNodeAndServesANewcomerBeforeTheBacklog() {
        submit("A", 100);
        assertThat(started).hasSize(RemoteLanes.MAX_ACCOUNT_READS);
        List.of("B", "C", "D").forEach(account -> submit(account, 100));
        Runnable cancelled = () -> ran.add("cancelled");
        lanes.submit("E", cancelled);
        submit("F", 1);
        lanes.cancel("E", cancelled);

        while (!started.isEmpty()) {
            assertThat(started).hasSizeLessThanOrEqualTo(RemoteLanes.MAX_NODE_READS);
            started.remove().run();
        }

        assertThat(ran).hasSize(401).doesNotContain("cancelled");
        assertThat(ran.indexOf("F")).isEqualTo(RemoteLanes.MAX_NODE_READS);
    }
}
