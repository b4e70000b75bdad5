package io.penstock.localstack;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.localstack.home.StackHome;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class StackHomeTest {
    @Test
    void aHintNamesItsHomeAsAShellReadsIt() {
        assertThat(StackHome.at(Path.of("/stacks/second")).command("down"))
                .isEqualTo("./penstock down --home /stacks/second");
        assertThat(StackHome.at(Path.of("/Jo's $stack")).command("logs mail"))
                .isEqualTo("./penstock logs mail --home '/Jo'\\''s $stack'");
    }
}
