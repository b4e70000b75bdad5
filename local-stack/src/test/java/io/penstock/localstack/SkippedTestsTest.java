package io.penstock.localstack;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The gate's check for tests that did not run. */
class SkippedTestsTest {
    @TempDir
    Path root;

    private record Outcome(int code, String output) {}

    @Test
    void skipFailsInCiAndIsNamedElsewhere() throws Exception {
        report("[strace is installed]");

        assertThat(check("true")).satisfies(outcome -> {
            assertThat(outcome.code()).isEqualTo(1);
            assertThat(outcome.output()).contains("a.SyncTest skipped").doesNotContain("passed");
        });
        assertThat(check("")).satisfies(outcome -> {
            assertThat(outcome.code()).isZero();
            assertThat(outcome.output()).contains("a.SyncTest skipped");
        });
    }

    @Test
    void inconclusiveTestDoesNotFail() throws Exception {
        report("[inconclusive: another leader was wanted]");
        assertThat(check("true")).isEqualTo(new Outcome(0, ""));
    }

    private void report(String reason) throws Exception {
        Files.setLastModifiedTime(Files.createFile(root.resolve("started")), FileTime.fromMillis(0));
        Path reports = Files.createDirectories(root.resolve("module/target/surefire-reports"));
        Files.writeString(reports.resolve("TEST-a.SyncTest.xml"), """
                <testsuite name="a.SyncTest" tests="2" skipped="1">
                  <testcase name="passed" classname="a.SyncTest" time="0.1"/>
                  <testcase name="skipped" classname="a.SyncTest" time="0.0">
                    <skipped type="org.opentest4j.TestAbortedException"><![CDATA[assumption was not met due to:
                %s]]></skipped>
                  </testcase>
                </testsuite>
                """.formatted(reason));
    }

    private Outcome check(String ci) throws Exception {
        String script = """
                set -euo pipefail
                say() { echo "$*"; }
                die() { say "$*"; exit 1; }
                . ../scripts/skips.sh
                check_skips "$ROOT/started"
                """;
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", script).redirectErrorStream(true);
        builder.environment().put("ROOT", root.toString());
        builder.environment().put("CI", ci);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Outcome(process.waitFor(), output);
    }
}
