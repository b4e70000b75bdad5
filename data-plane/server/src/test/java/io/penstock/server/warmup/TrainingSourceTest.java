package io.penstock.server.warmup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Maven does not compile the program that trains the start-up caches, and a build goes on without them. */
class TrainingSourceTest {
    @Test
    void compilesAgainstTheServer(@TempDir Path classes) {
        ByteArrayOutputStream errors = new ByteArrayOutputStream();

        int exit = ToolProvider.getSystemJavaCompiler()
                .run(null, null, errors, "-proc:none", "-d", classes.toString(), "src/main/launcher/Training.java");

        assertThat(exit).as(errors.toString(UTF_8)).isZero();
    }
}
