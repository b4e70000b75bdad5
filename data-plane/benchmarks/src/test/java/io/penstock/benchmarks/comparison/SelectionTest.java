package io.penstock.benchmarks.comparison;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

class SelectionTest {
    @Command(name = "case")
    private static final class Measurement {
        @Mixin
        private Selection selection;
    }

    private static Selection parse(String... arguments) {
        return CommandLine.populateCommand(new Measurement(), arguments).selection;
    }

    @Test
    void choosesCasesInTheirOwnOrderAndRefusesAnUnknownName() {
        List<String> cases = List.of("a", "b", "c");
        assertThat(parse().of(cases, name -> name)).isEqualTo(cases);
        assertThat(parse("--only", "C, a").of(cases, name -> name)).containsExactly("a", "c");
        assertThatThrownBy(() -> parse("--only", "d").of(cases, name -> name))
                .hasMessage("no case is called 'd': there are a, b, c");
    }

    @Test
    void scalesCountsToAtLeastOneAndRefusesAScaleThatIsNone() {
        assertThat(parse("--scale", "0.01").scaled(10_000)).isEqualTo(100);
        assertThat(parse("--scale", "0.01").scaled(3)).isEqualTo(1);
        assertThatThrownBy(() -> parse("--scale", "0")).hasMessageContaining("above 0");
        assertThatThrownBy(() -> parse("--scale", "0,5")).hasMessageContaining("0,5");
    }
}
