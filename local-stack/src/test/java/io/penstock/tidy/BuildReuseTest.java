package io.penstock.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks which Maven runs the builds of {@code ./penstock} start after each other. */
class BuildReuseTest {
    private static final String CHECKOUT = """
            . ../penstock help >/dev/null
            ROOT=$1 HOME=$1
            . ../scripts/build.sh
            . ../scripts/junit.sh
            prepare_build() { :; }
            build_console() { :; }
            step() { "${@:2}"; }
            mvn_run() {
              case $* in
                *withoutTests*) echo stack ;;
                *testCompile*) echo tests ;;
                *-pl*) echo tools ;;
                *quick*) echo all ;;
                *) echo checked; [ -z "${FAILING:-}" ] || exit 1 ;;
              esac
            }
            age() { find "$ROOT" -exec touch -d 2020-01-01 {} +; }
            edit() { age; mkdir -p "${1%/*}"; touch "$1"; }
            cd "$ROOT"
            mkdir -p "${JAVA_FOLDERS[@]}" local-stack/target
            """;

    @TempDir
    Path root;

    @Test
    void testAddsOnlyWhatUpLeftOut() throws Exception {
        assertThat(run("build_stack; suite_compile; build_stack; suite_compile"))
                .containsExactly("stack", "tests", "tools");
    }

    @Test
    void testAndUpReuseTheCheckedBuild() throws Exception {
        assertThat(run("suite_build; suite_compile; build_stack; build_all")).containsExactly("checked");
    }

    @Test
    void testRebuildsAfterAFailedCheck() throws Exception {
        assertThat(run("build_all; (FAILING=1 suite_build) || suite_compile")).containsExactly("all", "checked", "all");
    }

    @Test
    void testNoticesChangesThatUpIgnores() throws Exception {
        assertThat(run("""
                build_stack
                edit billing/src/test/ATest.java; build_stack; suite_compile
                age; rm billing/src/test/ATest.java; suite_compile
                edit .m2/repository/io/penstock/maven-metadata-local.xml; suite_compile
                """)).containsExactly("stack", "all", "all", "all");
    }

    @Test
    void testsAndToolsDoNotOutliveTheCodeThatUpReplaced() throws Exception {
        assertThat(run("""
                build_all
                edit billing/target/test-classes/ATest.class
                edit data-plane/chaos/target/penstock-chaos.jar
                edit billing/src/main/A.java; build_stack; suite_compile
                find . -name '*.class' -o -name '*.jar'
                """)).containsExactly("all", "stack", "tests", "tools");
    }

    private List<String> run(String script) throws Exception {
        Process process = new ProcessBuilder("bash", "-c", CHECKOUT + script, "bash", root.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.lines().toList();
    }
}
