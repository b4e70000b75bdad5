package io.penstock.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scripts of {@code ./penstock test} in a checkout whose suites only record that they ran. */
class TestCommandTest {
    private static final String COMMAND = """
            set -euo pipefail
            unset TEST_SEED TEST_SHARD TEST_SAMPLE
            ROOT=$1 CI=
            say() { echo "$*" >&2; }
            die() { say "$*"; exit 1; }
            on_path() { type -P "$1" >/dev/null; }
            runnable_suites() { echo "$@"; }
            prepare_suites() { :; }
            . "$ROOT/scripts/skips.sh"
            . "$ROOT/scripts/test-run.sh"
            """;

    @TempDir
    Path root;

    @BeforeEach
    void makeCheckout() throws Exception {
        Files.createSymbolicLink(root.resolve("scripts"), Path.of("../scripts").toRealPath());
        Files.createSymbolicLink(root.resolve("tests"), Path.of("../tests").toRealPath());
        Path suite = Files.writeString(root.resolve("penstock"), """
                #!/bin/sh
                echo "$3 seed=$TEST_SEED sample=${TEST_SAMPLE:-1}" >>"${0%/*}/ran"
                echo "[INFO] progress of $3"
                echo "$OUTPUT"
                seq -f '[INFO] Tests run: 1, Time elapsed: 2 s -- in Class%gTest' "${CLASSES:-0}"
                [ "$3" != "$FAILING" ] || { echo "[ERROR] expected 1 but was 2"; exit 1; }
                """);
        assertThat(suite.toFile().setExecutable(true)).isTrue();
    }

    @Test
    void failedSuiteFailsTheRunAndShowsItsFailure() throws Exception {
        String output = run("export FAILING=wire; TEST_SEED=7; run_tests wire+faults", 1);

        assertThat(output)
                .containsPattern("FAILED +wire")
                .containsPattern("passed +faults")
                .contains("expected 1 but was 2", "To repeat: TEST_SEED=7 ./penstock test wire")
                .doesNotContain("progress of");
        assertThat(output.lines().toList().getLast()).startsWith("failed after").endsWith(": wire. Left out: nothing.");
        assertThat(root.resolve("target/test-logs/wire.log")).content().contains("progress of wire");
    }

    @Test
    void checkLintsAndTestDoesNot() throws Exception {
        assertThat(run("export FAILING=console-lint; run_checks", 1)).containsPattern("FAILED +console-lint");
        assertThat(ran())
                .map(line -> line.split(" ")[0])
                .containsExactlyInAnyOrder("build", "lint", "console-lint", "manual");

        Files.delete(root.resolve("ran"));
        run("run_tests", 0);
        assertThat(ran())
                .map(line -> line.split(" ")[0])
                .contains("compile", "console-unit", "unit-node", "unit-services", "journey", "provider-core")
                .doesNotContain("build", "lint", "console-lint");
    }

    @Test
    void showsProgressAndCountsTheTestsOfEveryRunner() throws Exception {
        Files.writeString(root.resolve("output"), """
                [WARNING] Tests run: 1001, Failures: 0, Errors: 0, Skipped: 1, Time elapsed: 2 s -- in ATest
                [WARNING] Tests run: 1001, Failures: 0, Errors: 0, Skipped: 1
                [INFO] Tests run: 200, Failures: 0, Errors: 0, Skipped: 0, Time elapsed: 2 s -- in BTest
                 ✓ pure src/a.test.ts (30 tests) 5ms
                 Test Files  1 passed (1)
                      Tests  30 passed | 5 skipped (35)
                  ✓   1 [journeys] › tests/journey.spec.ts:62:1 › signs up (1.0s)
                --- PASS: TestLifecycle (1.00s)
                    --- PASS: TestLifecycle/stream (1.00s)
                --- SKIP: TestAccStream (0.00s)
                """);

        assertThat(run("export OUTPUT=$(<\"$ROOT/output\"); PROGRESS_SECONDS=0; run_tests provider lint", 0))
                .containsPattern("running lint.*; 1 waiting")
                .containsPattern("passed +provider .* with 1232 tests")
                .endsWith(" with 2464 tests. Left out: nothing.\n");
    }

    @Test
    void listsTwentyOfManySlowClasses() throws Exception {
        run("export CLASSES=9000; run_tests wire", 0);

        assertThat(Files.readAllLines(root.resolve("target/test-logs/wire.slowest")))
                .hasSize(20);
    }

    @Test
    void failedBuildStopsOnlyTheSuitesThatNeedIt() throws Exception {
        assertThat(run("export FAILING=build; run_tests quick lint", 1)).contains("unit-node (the build failed)");
        assertThat(ran()).map(line -> line.split(" ")[0]).containsExactlyInAnyOrder("build", "lint");
    }

    @Test
    void onlyTheDefaultCommandSamples() throws Exception {
        run("TEST_SEED=042; run_tests", 0);
        assertThat(ran()).isNotEmpty().allMatch(line -> line.contains("seed=42") && !line.endsWith("sample=1"));

        Files.delete(root.resolve("ran"));
        assertThat(run("export TEST_SAMPLE=16; run_tests shard 9", 0)).startsWith("Shard 9 of 28, seed 0.");
        assertThat(ran()).contains("compile seed=0 sample=1", "generated seed=0 sample=1");
    }

    @Test
    void lastLineNamesWhatWasLeftOut() throws Exception {
        String leavingOut = "runnable_suites() { left_out 'chaos needs root'; echo lint; }; ";

        assertThat(run(leavingOut + "run_tests lint chaos", 0)).endsWith(" Left out: chaos needs root.\n");
        assertThat(run(leavingOut + "export FAILING=lint; run_tests lint chaos", 1))
                .endsWith(": lint. Left out: chaos needs root.\n");
    }

    @Test
    void releasedNamesStillSelectSuites() throws Exception {
        String released = "quick lint wire provider services connectors faults console acceptance e2e recovery chaos"
                + " upgrade shots regions terraform deploy deploy:chart";
        run("for name in " + released + "; do test -n \"$(resolve_suites $name)\"; done", 0);
        assertThat(run("run_tests wrie", 2)).contains("there is no suite \"wrie\"");
        assertThat(run("run_tests ''", 2)).contains("is empty");
        assertThat(run("run_tests shard 29", 2)).contains("from 1 to 28");
    }

    @Test
    void everySuiteAndPathOfTheTableCanRun() throws Exception {
        run("""
                TOOLS=$ROOT
                . "$ROOT/scripts/suites.sh"
                for suite in $(tier_suites '.*'); do declare -F "suite_$suite" || die "no function for $suite"; done
                resolve_suites $(table_rows paths | cut -d'|' -f2)
                [ "$(tier_suites "check|default|$(seq -s'|' "$SHARDS")|extra")" = "$(tier_suites '.*')" ]
                for shard in $(seq "$SHARDS"); do [ -n "$(tier_suites "$shard")" ]; done
                """, 0);
    }

    @Test
    void theShardsOfASuiteShareItsTests() throws Exception {
        assertThat(run("for RUNNING_SHARD in 10 17 18 ''; do seq 4 | lines_of_part services | paste -sd, -; done", 0)
                        .lines())
                .containsExactly("1,4", "2", "3", "1,2,3,4");
        assertThat(run("run_tests shard 20 --list", 0).lines()).containsExactly("faults", "operator");
    }

    @Test
    void regionsRunsInAShardAndAfterAChangeOfTheBroker() throws Exception {
        assertThat(run("run_tests shard 8 --list", 0).lines()).contains("regions");
        assertThat(run("echo data-plane/jetstream/A.java | suites_for_paths", 0).lines())
                .contains("regions");
    }

    @Test
    void allResumesAtASuite() throws Exception {
        assertThat(run("run_tests all --from regions --list", 0).lines())
                .startsWith("regions", "snippets")
                .containsSubsequence("workers", "terraform", "shots", "deploy");
        assertThat(run("run_tests shard 1 --from wire", 2)).contains("not part of this run");

        assertThat(run("run_tests all --from connectors", 0)).endsWith("Left out: the suites before connectors.\n");
        assertThat(ran()).map(line -> line.split(" ")[0]).startsWith("compile", "connectors", "applications");
    }

    @Test
    void changedSelectsByPathAndTakesEverythingForAnUnknownOne() throws Exception {
        run("""
                cd "$ROOT" && git init -q -b main && git add .
                git -c user.name=test -c user.email=test@example.com commit -qm first
                """, 0);
        assertThat(run("run_tests changed", 0)).contains("Nothing has changed");

        Files.createFile(Files.createDirectory(root.resolve("web-console")).resolve("new file.ts"));
        assertThat(run("run_tests changed --list", 0).lines())
                .contains("console-unit", "console-browser")
                .doesNotContain("wire");

        Files.createFile(root.resolve("unknown"));
        assertThat(run("run_tests changed --list", 0).lines()).contains("build", "e2e", "wire", "acceptance");
    }

    private List<String> ran() throws Exception {
        return Files.readAllLines(root.resolve("ran"));
    }

    private String run(String script, int exitCode) throws Exception {
        Process process = new ProcessBuilder("bash", "-c", COMMAND + script, "bash", root.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }
}
