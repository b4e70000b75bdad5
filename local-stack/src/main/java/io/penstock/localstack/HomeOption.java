package io.penstock.localstack;

import io.penstock.localstack.home.Programs;
import io.penstock.localstack.home.Published;
import io.penstock.localstack.home.Secrets;
import io.penstock.localstack.home.StackException;
import io.penstock.localstack.home.StackHome;
import io.penstock.localstack.olddata.OldPorts;
import io.penstock.localstack.service.Stack;
import io.penstock.localstack.trial.OwnAddress;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option every command shares. */
final class HomeOption {
    @Option(
            names = "--home",
            paramLabel = "DIR",
            description = "Folder of data, logs and state. Default: PENSTOCK_HOME, else .penstock in a checkout"
                    + " or ~/.local/share/penstock for an archive.")
    private Path named;

    StackHome home() {
        return StackHome.choose(named);
    }

    /** The stack that was started in this home. */
    Stack startedStack() {
        return stack(startedState());
    }

    /** Fails unless {@code up} has prepared this home. */
    StackState startedState() {
        StackHome folder = home();
        StackState state = StackState.load(folder.state());
        if (state == null) {
            throw new StackException("nothing was started in " + folder.root() + ": run " + folder.command("up"));
        }
        if (OldPorts.lackSome(state.ports())) {
            throw new StackException("an earlier release made " + folder.root() + ": run " + folder.command("down")
                    + ", then " + folder.command("up"));
        }
        return state;
    }

    Stack stack(StackState state) {
        StackHome folder = home();
        Optional<Published> published = Published.load(folder.published());
        published.ifPresent(OwnAddress::install);
        return new Stack(
                Programs.launchedFrom(), folder, state.ports(), Secrets.loadOrCreate(folder.secrets()), published);
    }
}
