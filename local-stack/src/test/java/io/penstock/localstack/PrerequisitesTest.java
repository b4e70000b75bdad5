package io.penstock.localstack;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code ./penstock} tells a user without root. Shell functions stand in for the machine. */
class PrerequisitesTest {
    private static final String BARE_MACHINE = """
            set -euo pipefail
            say() { echo "$*"; }
            die() { say "$*"; exit 1; }
            step() { die "ran: $1"; }
            ROOT=$1 CACHE=$1 CI= INVOCATION='./penstock test'
            . ../scripts/prerequisites.sh
            . ../scripts/skips.sh
            is_root() { false; }
            has_tool() { false; }
            on_path() { [ "$1" = dnf ]; }
            conda_client() { echo micromamba; }
            """;

    @TempDir
    Path folder;

    @Test
    void installsIntoTheCache() throws Exception {
        assertThat(run("require go", 1)).contains("ran: Installing go", folder.toString());
    }

    @Test
    void namesAllThatIsMissingAndInstallsNothingIfOneToolNeedsRoot() throws Exception {
        assertThat(run("require maven chromium nft maven", 1))
                .startsWith("Missing or too old: Maven 3, Chromium, nft.")
                .endsWith("  sudo dnf install -y chromium nftables && ./penstock test\n");
    }

    @Test
    void asksForNoRootIfMicromambaWouldDo() throws Exception {
        assertThat(run("conda_client() { false; }; require maven go", 1))
                .endsWith("install.sh) && ./penstock test\n")
                .doesNotContain("sudo");
    }

    @Test
    void unpacksBusyBoxWithoutRoot() throws Exception {
        assertThat(run("on_path() { [ $1 = apt-get ]; }; require busybox", 1))
                .contains("ran: Unpacking BusyBox into " + folder)
                .doesNotContain("sudo");
    }

    @Test
    void refusesAnUnsupportedSystemBeforeItLooksForTools() throws Exception {
        assertThat(run("uname() { [ $1 = -s ] && echo Darwin || echo x86_64; }; runnable_suites services", 1))
                .startsWith("the suite services needs Linux with glibc on x86_64, and this is Darwin x86_64.");
    }

    @Test
    void comparesVersionsAsNumbers() throws Exception {
        String script = "for v in 1.9.8 1.13.9 1.14 1.14.0 2.0; do ! version_at_least 1.14 echo v$v || echo $v; done";
        assertThat(run(script, 0).lines()).containsExactly("1.14", "1.14.0", "2.0");
    }

    @Test
    void leavesOutOnlyTheSuitesWhoseToolsNeedRoot() throws Exception {
        String machine = "has_tool() { [ $1 != kcat ]; }; need_linux() { :; }; ";

        assertThat(run(machine + "runnable_suites build connectors wire chaos", 0)
                        .lines())
                .contains("connectors needs kcat: left out", "chaos needs root: left out")
                .contains("  sudo dnf install -y kcat && ./penstock test")
                .endsWith("build wire");
        assertThat(run(machine + "runnable_suites connectors", 1)).contains("none of the suites can run here");
        assertThat(run(machine + "CI=true; runnable_suites build connectors", 1))
                .contains("connectors needs kcat; CI leaves nothing out");
    }

    private String run(String script, int exitCode) throws Exception {
        Process process = new ProcessBuilder("bash", "-c", BARE_MACHINE + script, "bash", folder.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }
}
