package io.penstock.localstack;

import io.penstock.localstack.NodeCommand.Action;
import io.penstock.localstack.service.Stack;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Loses all nodes of a region and brings them back. */
@Command(
        name = "region",
        mixinStandardHelpOptions = true,
        description = "Kills, cuts off or starts every broker node of a region; the other region goes on.")
final class RegionCommand implements Callable<Integer> {
    @Mixin
    private HomeOption home;

    @Parameters(index = "0", paramLabel = "ACTION", description = "kill, isolate or start, as for the command node.")
    private Action action;

    @Parameters(index = "1", paramLabel = "NAME", description = "A region, for instance west.")
    private String name;

    @Override
    public Integer call() {
        StackState state = home.startedState();
        Stack stack = home.stack(state);
        NodeCommand.apply(action, stack, state, stack.nodesOf(stack.region(name)), "region", name);
        return 0;
    }
}
