package io.penstock.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the help, the disk check and the command {@code release} of {@code ./penstock}. */
class LauncherTest {
    /** Makes a repository with the real files that hold the version, at 9.1.0-SNAPSHOT. */
    private static final String CLONE = """
            cp -r --parents penstock scripts pom.xml */pom.xml deploy/helm/penstock/Chart.yaml web-console/package*.json "$1"
            cd "$1"
            sed -i "1,12s/$(./penstock version)/9.1.0-SNAPSHOT/" pom.xml */pom.xml
            mkdir -p docs/operations
            echo '| 9.1.0 | not yet released | 16 |' >docs/operations/upgrade.md
            echo '## 9.1.0 (unreleased)' >CHANGELOG.md
            git init -qb main; git config user.name Test; git config user.email test@example.com
            git add .; git commit -qm Start
            """;

    @TempDir
    Path folder;

    @Test
    void helpFitsAScreenAndNamesEveryCommand() throws Exception {
        String help = run("./penstock help", 0);
        String commands = run("sed -n '/^main()/,$p' penstock | grep -oP '^    \\K[a-z][a-z |-]*(?=\\))'", 0);

        assertThat(help.lines()).hasSizeLessThanOrEqualTo(24).allMatch(line -> line.length() <= 100);
        assertThat(help.split("[\\s,|]+"))
                .contains(commands.replaceAll(" -\\S+", "").split("[\\s|]+"));
    }

    @Test
    void benchHelpNamesEveryBenchmark() throws Exception {
        String names = run("""
                grep -rhoP '^ +name = "\\K[a-z-]+' --include='*Command.java' data-plane/benchmarks/src/main
                grep -hoP '^bench_\\K[a-z]+' scripts/*.sh
                """, 0);

        assertThat(run("./penstock bench --help", 0).split("\\s+")).contains(names.split("\n"));
    }

    /** In a container job of GitHub, HOME is /github/home, and Java's {@code user.home} is /root. */
    @Test
    void programsLearnWhereTheToolsAreInstalled() throws Exception {
        assertThat(run("""
                unset PENSTOCK_CACHE XDG_CACHE_HOME
                HOME=$1
                . ./penstock help >/dev/null
                printenv PENSTOCK_CACHE
                """, 0)).isEqualTo(folder + "/.cache/penstock\n");
    }

    @Test
    void natsReachesOnlyTheLocalStack() throws Exception {
        String stack = """
                . ./penstock help >/dev/null
                stack() { printf '{\\n  "client" : "nats://127.0.0.1:1",\\n}'; return 3; }
                printf '#!/bin/sh\\necho "$@"; env | grep ^NATS_ | sort' | install /dev/stdin "$1/nats"
                export PATH=$1:$PATH NATS_URL=nats://production.example NATS_USER=me
                """;
        String publish = "main nats --home \"$1\" pub a b";

        assertThat(run(stack + publish, 1)).contains("run ./penstock up --demo first");
        assertThat(run(stack + "touch \"$1/demo.creds\"; " + publish, 0).lines())
                .containsExactly(
                        "--no-context pub a b", "NATS_CREDS=" + folder + "/demo.creds", "NATS_URL=nats://127.0.0.1:1");
    }

    @Test
    void diskCheckCountsWhatUpHasBuilt() throws Exception {
        String withThreeGib = """
                . ./penstock help >/dev/null
                STACK_JAR=$1/jar PENSTOCK_SPACE_OK=
                df() { echo; echo disk 0 0 3145728; }
                """;

        run(withThreeGib + "need_space $UP_MIB", 0);
        assertThat(run(withThreeGib + "need_space $TEST_MIB", 1)).contains("needs 4.9 GiB");
        run(withThreeGib + "touch \"$STACK_JAR\"; need_space $TEST_MIB", 0);
    }

    @Test
    void releaseNamesItsCommitAndTheNextOneBegins() throws Exception {
        run(CLONE + "./penstock release", 0);
        String commit = inClone("git rev-parse --short=8 'v9.1.0^{commit}'", 0).strip();

        assertThat(inClone("./penstock version", 0)).isEqualTo("9.1.0\n");
        assertThat(inClone("git grep SNAPSHOT v9.1.0 -- '*.xml' '*.yaml'", 1)).isEmpty();
        assertThat(inClone("./penstock release", 1)).contains("already released");
        assertThat(inClone("./penstock release --next 9.1.0", 1)).contains("must be above");

        inClone("./penstock release --next 9.2.0", 0);
        assertThat(inClone("./penstock version", 0)).isEqualTo("9.2.0-SNAPSHOT\n");
        assertThat(inClone("cat CHANGELOG.md", 0))
                .matches("## 9.2.0 \\(unreleased\\)\n\n## 9.1.0 \\([0-9-]{10}, commit `" + commit + "`\\)\n");
        assertThat(inClone("cat docs/operations/upgrade.md", 0).lines())
                .containsExactly("| 9.1.0 | `" + commit + "` | 16 |", "| 9.2.0 | not yet released | 16 |");
    }

    @Test
    void releaseRefusesUncommittedChanges() throws Exception {
        assertThat(run(CLONE + "echo more >>CHANGELOG.md; ./penstock release", 1))
                .contains("commit or remove your changes");
    }

    @Test
    void releaseRefusesAnotherBranch() throws Exception {
        assertThat(run(CLONE + "git switch -qc feature; ./penstock release", 1)).contains("on the branch main");
    }

    @Test
    void releaseEditsNothingWhileTheIndexIsLocked() throws Exception {
        assertThat(run(CLONE + "touch .git/index.lock; ./penstock release", 1)).contains("cannot write its index");
        assertThat(inClone("git status --porcelain", 0)).isEmpty();
    }

    @Test
    void aReleaseWhoseSecondCommitFailedCanBeRepeated() throws Exception {
        run(CLONE + """
                mkdir -p .git/hooks
                printf '#!/bin/sh\\ntest -z "$(git tag)"' | install /dev/stdin .git/hooks/pre-commit
                ./penstock release
                """, 1);

        assertThat(inClone("git status --porcelain; git tag; git log --format=%s", 0))
                .isEqualTo("Start\n");
        inClone("rm .git/hooks/pre-commit; ./penstock release", 0);
    }

    @Test
    void aFailedReleaseKeepsAnEditMadeMeanwhile() throws Exception {
        run(CLONE + """
                mkdir -p .git/hooks
                printf '#!/bin/sh\\necho edit >>scripts/tiers.txt; false' | install /dev/stdin .git/hooks/pre-commit
                ./penstock release
                """, 1);

        assertThat(inClone("git status --porcelain", 0)).isEqualTo(" M scripts/tiers.txt\n");
    }

    @Test
    void helpWorksBeforeTheFirstBuild() throws Exception {
        assertThat(run(CLONE + "./penstock drill --help", 0)).contains("after the first ./penstock up");
    }

    private String inClone(String script, int exitCode) throws Exception {
        return run("cd \"$1\"; " + script, exitCode);
    }

    private String run(String script, int exitCode) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("bash", "-ec", "cd ..; " + script, "bash", folder.toString());
        // In a git hook, these variables would point to the real repository.
        builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }
}
