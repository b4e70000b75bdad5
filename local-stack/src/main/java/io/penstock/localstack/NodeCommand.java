package io.penstock.localstack;

import io.penstock.localstack.StackState.Started;
import io.penstock.localstack.home.StackException;
import io.penstock.localstack.service.BrokerNode;
import io.penstock.localstack.service.Service;
import io.penstock.localstack.service.Stack;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Loses a broker node and brings it back, to see what the others do. */
@Command(
        name = "node",
        mixinStandardHelpOptions = true,
        description = "Kills, cuts off or starts one broker node; the others go on.")
final class NodeCommand implements Callable<Integer> {
    private static final int END_SECONDS = 20;

    enum Action {
        /** The process dies at once (SIGKILL), as in a crash. */
        KILL,
        /** It falls silent with its connections open (SIGSTOP), as if its host were cut off. */
        ISOLATE,
        /** It goes on where it was cut off, or starts again. */
        START
    }

    @Mixin
    private HomeOption home;

    @Parameters(
            index = "0",
            paramLabel = "ACTION",
            description = "kill: the process dies at once. isolate: its process is stopped (SIGSTOP): it falls"
                    + " silent with its connections open, much as if its host were cut off; a real cut is what"
                    + " the chaos tests make. start: it goes on, or starts again.")
    private Action action;

    @Parameters(index = "1", paramLabel = "NAME", description = "A broker node, for instance node-b.")
    private String name;

    @Override
    public Integer call() {
        StackState state = home.startedState();
        Stack stack = home.stack(state);
        if (!(stack.service(name) instanceof BrokerNode node)) {
            throw new StackException(name + " is not a broker node; those of this stack begin with node-");
        }
        apply(action, stack, state, List.of(node), "node", name);
        return 0;
    }

    /**
     * Applies the action to all these nodes together.
     *
     * @param command the command that undoes it, with {@code name} as its argument
     */
    static void apply(Action action, Stack stack, StackState state, List<Service> nodes, String command, String name) {
        List<ProcessHandle> running = nodes.stream()
                .map(node -> state.services().get(node.name()))
                .filter(Objects::nonNull)
                .map(Started::alive)
                .filter(Objects::nonNull)
                .toList();
        String start = stack.home().command(command + " start " + name);
        if (running.isEmpty() && action != Action.START) {
            throw new StackException(name + " does not run: " + start);
        }
        switch (action) {
            case KILL -> {
                running.forEach(ProcessHandle::destroyForcibly);
                running.forEach(process -> awaitEnd(process, name));
                System.out.println(name + " is dead; " + start + " starts it again.");
            }
            case ISOLATE -> {
                running.forEach(process -> signal("STOP", process));
                System.out.println(name + " is silent; " + start + " brings it back.");
            }
            case START -> {
                running.forEach(process -> signal("CONT", process));
                new Starter(stack, System.out).startTogether(nodes);
            }
        }
    }

    static void awaitEnd(ProcessHandle process, String name) {
        try {
            process.onExit().get(END_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException | ExecutionException e) {
            throw new StackException("process " + process.pid() + " of " + name + " does not end", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StackException("interrupted", e);
        }
    }

    static void signal(String signal, ProcessHandle process) {
        try {
            // The shell's own kill: a minimal system has no such program.
            int code = new ProcessBuilder("/bin/sh", "-c", "kill -" + signal + " " + process.pid())
                    .inheritIO()
                    .start()
                    .waitFor();
            if (code != 0) {
                throw new StackException("kill -" + signal + " " + process.pid() + " ended with code " + code);
            }
        } catch (IOException e) {
            throw new StackException("kill cannot be run: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StackException("interrupted", e);
        }
    }
}
