package io.penstock.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks that a suite of {@code scripts/tiers.txt} runs every test of the repository. */
class TiersTest {
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
    private static final Pattern TEST_METHOD =
            Pattern.compile("(?m)^ +@(Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate)\\b");
    private static final Pattern TAG = Pattern.compile("(?m)^ *@Tag\\(\"([^\"]*)\"\\)");
    private static final Pattern OTHER_TEST = Pattern.compile(
            ".*(_test\\.go|\\.(test|spec|journey|proof|regions|workers|applications|snippets|shots|containers)\\.[a-z]+)");

    private static List<Path> files;
    private static List<List<String>> suites;

    @BeforeAll
    static void readRepository() throws IOException {
        files = TidyTest.sourcePaths(ROOT).stream().map(ROOT::relativize).toList();
        String table = read(Path.of("scripts/tiers.txt"));
        suites = table.substring(table.indexOf("[suites]"), table.indexOf("[groups]"))
                .lines()
                .filter(line -> line.contains("|") && !line.startsWith("#"))
                .map(line -> List.of(line.split("\\|")[3].trim().split(" +")))
                .toList();
    }

    @Test
    void everyJavaTestIsInASuite() {
        List<Path> tests = javaTestSources().stream()
                .filter(file -> name(file).endsWith("Test")
                        || TEST_METHOD.matcher(read(file)).find())
                .toList();

        assertThat(tests).hasSizeGreaterThan(500);
        assertThat(tests.stream().filter(file -> !isRun(file, read(file))))
                .as("classes that no suite of scripts/tiers.txt runs; check their name, folder and tags")
                .isEmpty();
    }

    @Test
    void everyOtherTestIsInASuite() {
        List<Path> tests = files.stream()
                .filter(file -> OTHER_TEST.matcher(file.toString()).matches())
                .toList();

        assertThat(tests).hasSizeGreaterThan(100);
        assertThat(tests.stream().filter(file -> !isSelected(file)))
                .as("files that no suite of scripts/tiers.txt runs")
                .isEmpty();
    }

    @Test
    void findsTestsThatNoSuiteRuns() {
        Path test = Path.of("billing/src/test/java/NewTest.java");

        assertThat(isRun(test, "class NewTest {}")).isTrue();
        assertThat(isRun(test, "@Tag(\"wire\")")).isTrue();
        assertThat(isRun(test, "@Tag(\"wrie\")")).isFalse();
        assertThat(isRun(test, "@Tag(\"deploy\")")).isFalse();
        assertThat(isRun(test, "@Tag(\"bench\")")).isFalse();
        assertThat(isRun(test.resolveSibling("NewChecks.java"), "class NewChecks {}"))
                .isFalse();
        assertThat(isRun(Path.of("new-module").resolve(test), "class NewTest {}"))
                .isFalse();
        assertThat(isSelected(Path.of("tests/e2e/tests/new.spec.ts"))).isTrue();
        assertThat(isSelected(Path.of("tests/e2e/support/new.spec.ts"))).isFalse();
        assertThat(isSelected(Path.of("tests/e2e/deploy/unheard-of.proof.ts"))).isFalse();
    }

    @Test
    void namedTestsExist() {
        assertThat(javaTestSources().stream().map(TiersTest::name)).containsAll(selectors("class"));
        String goTests = files.stream()
                .filter(file -> file.toString().endsWith("_test.go"))
                .map(TiersTest::read)
                .collect(Collectors.joining());
        assertThat(selectors("go").stream().filter(test -> !goTests.contains("func " + test + "(")))
                .isEmpty();
    }

    @Test
    void everySampledTestRunsWholeInAShard() {
        Pattern sampled = Pattern.compile("Seeds\\.play\\(|OddInputs\\.of\\(|\"test\\.sample\"");

        assertThat(javaTestSources().stream()
                        .filter(file -> name(file).endsWith("Test"))
                        .filter(file -> sampled.matcher(read(file)).find()))
                .isNotEmpty()
                .allSatisfy(file -> assertThat(tags(read(file))).as("%s", file).containsExactly("generated"));
    }

    private static boolean isRun(Path file, String source) {
        Set<String> tags = tags(source);
        if (tags.contains("bench")) {
            return isNamedIn("scripts", file);
        }
        // Surefire finds classes by their names. Others run only as part of a class that it finds.
        boolean inherited =
                source.contains("abstract class " + name(file)) || source.contains("interface " + name(file));
        if (!name(file).endsWith("Test") && !inherited) {
            return false;
        }
        return selectors("untagged").stream().anyMatch(file::startsWith)
                && tags.stream()
                        .allMatch(tag -> suites.stream()
                                .anyMatch(suite -> suite.contains("tag:" + tag) && isNamedIfRequired(suite, file)));
    }

    private static boolean isSelected(Path file) {
        return suites.stream()
                .anyMatch(suite -> isNamedIfRequired(suite, file)
                        && values(suite, "file").stream()
                                .anyMatch(glob -> FileSystems.getDefault()
                                        .getPathMatcher("glob:" + glob)
                                        .matches(file)));
    }

    private static boolean isNamedIfRequired(List<String> suite, Path file) {
        return values(suite, "named").stream().allMatch(folder -> isNamedIn(folder, file));
    }

    private static boolean isNamedIn(String folder, Path file) {
        Pattern word = Pattern.compile("(proof |[=, ](?=[A-Z]))" + Pattern.quote(name(file)) + "\\b");
        return files.stream()
                .filter(script -> script.startsWith(folder))
                .anyMatch(script -> word.matcher(read(script)).find());
    }

    private static List<Path> javaTestSources() {
        return files.stream()
                .filter(file -> file.toString().matches(".*/src/test/java/.*\\.java"))
                .toList();
    }

    private static Set<String> tags(String source) {
        return TAG.matcher(source).results().map(tag -> tag.group(1)).collect(Collectors.toSet());
    }

    private static Set<String> selectors(String kind) {
        Set<String> all = new HashSet<>();
        suites.forEach(suite -> all.addAll(values(suite, kind)));
        return all;
    }

    private static List<String> values(List<String> suite, String kind) {
        return suite.stream()
                .filter(selector -> selector.startsWith(kind + ":"))
                .map(selector -> selector.substring(kind.length() + 1))
                .toList();
    }

    /** Returns the file's name up to its first dot. */
    private static String name(Path file) {
        return file.getFileName().toString().split("\\.")[0];
    }

    private static String read(Path file) {
        try {
            return Files.readString(ROOT.resolve(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
