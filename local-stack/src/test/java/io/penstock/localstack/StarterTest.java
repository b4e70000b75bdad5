package io.penstock.localstack;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.localstack.StackState.Started;
import io.penstock.localstack.home.Ports;
import io.penstock.localstack.home.Secrets;
import io.penstock.localstack.home.StackHome;
import io.penstock.localstack.process.ProcessSpec;
import io.penstock.localstack.service.Service;
import io.penstock.localstack.service.Stack;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that overlapping commands record every process that they start. */
class StarterTest {
    @TempDir
    Path folder;

    private Stack stack;

    private record TestingService(String name, Path folder, Runnable preparation) implements Service {
        @Override
        public void prepare() {
            preparation.run();
        }

        @Override
        public ProcessSpec process() {
            return new ProcessSpec(List.of("sleep", "600"), folder, Map.of());
        }

        @Override
        public boolean ready() {
            return true;
        }
    }

    @BeforeEach
    void makeStack() {
        StackHome home = StackHome.at(folder);
        stack = new Stack(folder, home, Ports.defaults(3, 1), Secrets.loadOrCreate(home.secrets()));
    }

    @AfterEach
    void endProcesses() {
        state().services().values().stream()
                .map(Started::alive)
                .filter(Objects::nonNull)
                .forEach(ProcessHandle::destroyForcibly);
    }

    @Test
    void keepsAServiceThatAnotherCommandStartedMeanwhile() {
        start("node-a", () -> start("node-b", () -> {}));

        assertThat(state().services()).containsOnlyKeys("node-a", "node-b");
    }

    @Test
    void doesNotStartAServiceTwice() {
        AtomicReference<StackState> first = new AtomicReference<>();
        start("node-a", () -> {
            start("node-a", () -> {});
            first.set(state());
        });

        assertThat(state()).isEqualTo(first.get());
    }

    @Test
    void forgetsOnlyProcessesThatHaveEnded() {
        start("node-a", () -> {});
        start("node-b", () -> {});
        ProcessHandle ended = state().services().get("node-a").alive();
        ended.destroyForcibly();
        ended.onExit().join();

        assertThat(state().withoutEnded().services()).containsOnlyKeys("node-b");
    }

    private void start(String name, Runnable meanwhile) {
        new Starter(stack, System.out).startTogether(List.of(new TestingService(name, folder, meanwhile)));
    }

    private StackState state() {
        return StackState.load(stack.home().state());
    }
}
