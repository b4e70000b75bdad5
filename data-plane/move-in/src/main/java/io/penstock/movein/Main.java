package io.penstock.movein;

import io.penstock.movein.link.Link;
import io.penstock.movein.link.LinkSetup;
import io.penstock.movein.link.LocalServer;
import io.penstock.movein.move.CutOver;
import io.penstock.movein.plan.NotKept;
import io.penstock.movein.plan.Plan;
import io.penstock.movein.plan.Side;
import io.penstock.movein.plan.StreamMove;
import io.penstock.movein.server.MoveException;
import io.penstock.movein.server.Server;
import io.penstock.protocol.Durations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** {@code ./penstock move-in}. */
@Command(
        name = "move-in",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        abbreviateSynopsis = true,
        usageHelpWidth = 120,
        description = {
            "Moves the streams, buckets and durable consumers of one account from a running nats-server to Penstock.",
            "It deletes nothing at the origin. After a failure, run it again."
        },
        footer = "%nExit code: 0 done, 1 failed, 2 wrong options, 3 obstacles.")
public final class Main implements Callable<Integer> {
    private static final int FAILED = 1;
    private static final int OBSTACLES = 3;
    private static final int MAX_REPLICAS = 5;
    private static final Duration QUEUE_SETTLE = Duration.ofSeconds(2);

    @Spec
    private CommandSpec spec;

    @Mixin
    private OriginOptions from;

    @Mixin
    private TargetOptions to;

    @Option(names = "--dry-run", description = "Print the plan and the obstacles, and change nothing.")
    private boolean dryRun;

    @Option(names = "--mirror-only", description = "Link and mirror, but cut nothing over yet.")
    private boolean mirrorOnly;

    @Option(names = "--stream", split = ",", paramLabel = "NAME", description = "Move only these streams.")
    private List<String> only = new ArrayList<>();

    @Option(
            names = "--skip",
            split = ",",
            paramLabel = "NAME",
            description =
                    "Leave these streams at the origin. Mirrors and sources among them stop at their origin's cut-over.")
    private List<String> skipped = new ArrayList<>();

    @Option(names = "--replicas", paramLabel = "N", description = "Replicas at the target. Default: as at the origin.")
    private Integer replicas;

    @Option(names = "--ignore-limits", description = "Continue even if the account's limits seem too low.")
    private boolean ignoreLimits;

    @Option(
            names = "--allow-repeats",
            description = "Continue even if the origin cannot tell which messages above an ack floor are finished.")
    private boolean allowRepeats;

    @Option(
            names = "--server-config",
            paramLabel = "FILE",
            description = "The origin's configuration, if it is on this machine. It gets an include for the link.")
    private Path serverConfig;

    @Option(names = "--pid-file", paramLabel = "FILE", description = "The origin's pid file, to reload it.")
    private Path pidFile;

    @Option(
            names = "--account",
            paramLabel = "NAME",
            description = "The origin's account, if the user may not ask $SYS.REQ.USER.INFO.")
    private String account;

    @Option(
            names = "--out",
            paramLabel = "FOLDER",
            defaultValue = ".",
            description = "Where move-in.conf is written when the command cannot include it. Default: the current"
                    + " folder.")
    private Path folder;

    @Option(
            names = "--settle",
            paramLabel = "TIME",
            description =
                    "How long to wait for the workers' next acknowledgement before writes stop. Default: --timeout."
                            + " A queue waits this long in any case, by default 2s.")
    private Duration settle;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "30s",
            description = "How long to wait for a server's answer or a mirror's progress. Default: 30s.")
    private Duration timeout;

    @Option(
            names = "--link-timeout",
            paramLabel = "TIME",
            defaultValue = "15m",
            description = "How long to wait for the link. Default: 15m.")
    private Duration linkTimeout;

    public static void main(String[] args) {
        // Bouncy Castle's native library is slow to load, and one signature does not need it.
        System.setProperty("org.bouncycastle.native.cpu_variant", "java");
        CommandLine line = commandLine();
        line.getCommandSpec().version(Main.class.getPackage().getImplementationVersion());
        System.exit(line.execute(args));
    }

    static CommandLine commandLine() {
        return new CommandLine(new Main())
                // A password may begin with @.
                .setExpandAtFiles(false)
                .registerConverter(Duration.class, Main::duration)
                .setExecutionExceptionHandler((failure, line, _) -> {
                    if (!(failure instanceof MoveException)) {
                        throw failure;
                    }
                    new Report(line.getErr()).say("move-in: " + failure.getMessage());
                    return FAILED;
                });
    }

    private static Duration duration(String text) {
        try {
            return Durations.parseTyped(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    @Override
    public Integer call() {
        checkOptions();
        Report report = new Report(spec.commandLine().getOut());
        LocalServer local = serverConfig == null ? null : new LocalServer(serverConfig, pidFile);
        try (Server origin = Server.connect("origin", from.endpoint(), timeout);
                Server target = Server.connect("target", to.endpoint(), timeout)) {
            Link link = new Link(origin, target);
            if (!dryRun) {
                link.lock();
            }
            Side old = Survey.of(origin, true);
            Side own = Survey.of(target, false);
            report.side("Origin", old);
            report.side("Target", own);
            Plan plan = Plan.of(
                    old,
                    own,
                    new Plan.Choice(names(only), names(skipped), replicas == null ? 0 : replicas, ignoreLimits));
            List<String> obstacles = new ArrayList<>(plan.obstacles());
            plan.moves().stream()
                    .filter(move -> move.awaitsCutOver() && !move.isWithoutWrites())
                    .forEach(move -> Survey.refusal(target, move).ifPresent(obstacles::add));
            report.plan(plan);
            report.list("Not kept", NotKept.of(plan.moves(), old));
            boolean finished = !plan.moves().isEmpty() && plan.moves().stream().noneMatch(StreamMove::awaitsCutOver);
            LinkSetup setup = null;
            String originAccount = account != null ? account.strip() : old.account();
            if (finished || link.isUp()) {
                report.say(finished ? "" : "\nThe origin is linked to the target.");
            } else if (originAccount.isEmpty()) {
                obstacles.add("The origin does not tell the user's account, which the link needs. Use --account.");
            } else {
                setup = new LinkSetup(to.leaf(target, originAccount), old, local, folder);
                report.list("Link", setup.steps());
                obstacles.addAll(setup.obstacles());
            }
            report.list("Obstacles", obstacles);
            if (dryRun || !obstacles.isEmpty()) {
                report.say((obstacles.isEmpty() ? "\nNo obstacles. " : "\n") + "Nothing was changed.");
                return obstacles.isEmpty() ? 0 : OBSTACLES;
            }
            Mover mover = new Mover(
                    new CutOver.Setting(
                            origin,
                            target,
                            link,
                            Objects.requireNonNullElse(settle, QUEUE_SETTLE),
                            Objects.requireNonNullElse(settle, timeout),
                            old.canPauseConsumers(),
                            allowRepeats,
                            report::say),
                    report);
            if (setup != null) {
                mover.link(setup, linkTimeout);
            }
            if (old.clustered() && !finished && plan.moves().stream().noneMatch(StreamMove::isWithoutWrites)) {
                mover.awaitMembers(from.endpoint(), linkTimeout);
            }
            mover.move(plan.moves(), old, own, mirrorOnly);
            return 0;
        }
    }

    private void checkOptions() {
        if (pidFile != null && serverConfig == null) {
            throw new CommandLine.ParameterException(spec.commandLine(), "--pid-file needs --server-config");
        }
        if (replicas != null && (replicas < 1 || replicas > MAX_REPLICAS)) {
            throw new CommandLine.ParameterException(spec.commandLine(), "--replicas must be from 1 to 5");
        }
        if (timeout.isZero()) {
            throw new CommandLine.ParameterException(spec.commandLine(), "--timeout must be above 0");
        }
    }

    private static Set<String> names(List<String> given) {
        return given.stream().map(String::strip).collect(Collectors.toSet());
    }
}
