package io.penstock.benchmarks.comparison;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Which cases of a command run, and at what size. */
public final class Selection {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(names = "--only", split = ",", paramLabel = "CASE", description = "Only these cases. Default: all.")
    private List<String> only = List.of();

    private double scale = 1;

    @Option(names = "--scale", description = "Multiplies counts and durations; 0.01 is a smoke test. Default: 1.")
    void scale(double factor) {
        if (!(factor > 0 && factor <= 100)) {
            throw new ParameterException(
                    command.commandLine(), "--scale must be above 0 and at most 100, not " + factor);
        }
        scale = factor;
    }

    /** The chosen ones of all cases, in their order; refuses a name that none has. */
    public <T> List<T> of(List<T> cases, Function<T, String> name) {
        List<String> names = cases.stream().map(name).toList();
        List<String> wanted =
                only.stream().map(each -> each.strip().toLowerCase(Locale.ROOT)).toList();
        for (String each : wanted) {
            if (!names.contains(each)) {
                throw new ParameterException(
                        command.commandLine(),
                        "no case is called '" + each + "': there are " + String.join(", ", names));
            }
        }
        return cases.stream()
                .filter(each -> wanted.isEmpty() || wanted.contains(name.apply(each)))
                .toList();
    }

    public int scaled(int count) {
        return Math.clamp(Math.round(count * scale), 1, Integer.MAX_VALUE);
    }

    /** At least half a second. */
    public Duration seconds(int seconds) {
        return Duration.ofMillis(Math.max(500, scaled(seconds * 1000)));
    }

    public boolean fullSize() {
        return scale >= 1;
    }
}
