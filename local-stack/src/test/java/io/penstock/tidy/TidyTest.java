package io.penstock.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.MalformedInputException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Rules of the house that no other gate checks, over every source file of the repository. */
class TidyTest {
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent();

    /** Lines from the opening to the closing brace. */
    private static final int MAX_METHOD_LINES = 80;

    private static final Set<String> SKIPPED_FOLDERS =
            Set.of("target", "node_modules", "dist", ".git", ".penstock", "test-results", "playwright-report", "shots");

    private static final Set<String> SOURCES = Set.of(
            "java",
            "ts",
            "tsx",
            "js",
            "mjs",
            "css",
            "html",
            "sh",
            "xml",
            "sql",
            "py",
            "go",
            "json",
            "md",
            "yml",
            "properties",
            "conf");

    private record Source(Path path, List<String> lines) {}

    private record Rule(String name, Pattern pattern, Set<String> endings, String remedy) {}

    private static final List<Rule> RULES = List.of(
            rule(
                    "no open ends",
                    "\\b(TODO" + "|FIXME|XXX|HACK)\\b",
                    Set.of("java", "ts", "tsx", "js", "sh"),
                    "do it, or leave the feature out visibly"),
            rule("no sleeping", "Thread\\.sle" + "ep\\(", Set.of("java"), "await a condition with a deadline"),
            rule(
                    "no mocks",
                    "org\\.mock" + "ito|easymock|jmockit",
                    Set.of("java", "xml"),
                    "write a Testing… fake behind a port"),
            rule(
                    "no machine paths",
                    "/(root|home)/[a-z]+/|/wor" + "k/",
                    SOURCES,
                    "take it from the environment or a relative path"),
            rule("no wildcard imports", "^import (static )?[\\w.]+\\.\\*;", Set.of("java"), "import what is used"),
            rule("no printed stack traces", "\\.printStackTrace\\(\\)", Set.of("java"), "log it, with what it means"));

    private static Rule rule(String name, String pattern, Set<String> endings, String remedy) {
        return new Rule(name, Pattern.compile(pattern, Pattern.MULTILINE), endings, remedy);
    }

    @TestFactory
    Stream<DynamicTest> rules() throws IOException {
        List<Source> sources = sources(ROOT);
        assertThat(sources.size()).as("the walk finds the sources").isGreaterThan(50);
        Stream<DynamicTest> patterns = RULES.stream()
                .map(rule -> DynamicTest.dynamicTest(
                        rule.name(),
                        () -> assertThat(breaches(rule, sources))
                                .as("%s: %s", rule.name(), rule.remedy())
                                .isEmpty()));
        Stream<DynamicTest> lengths = Stream.of(
                DynamicTest.dynamicTest(
                        "no large files",
                        () -> assertThat(sizeBreaches(sources)).isEmpty()),
                DynamicTest.dynamicTest(
                        "no long methods",
                        () -> assertThat(longMethods(sources)).isEmpty()));
        return Stream.concat(patterns, lengths);
    }

    private static List<String> breaches(Rule rule, List<Source> sources) {
        Matcher matcher = rule.pattern().matcher("");
        List<String> found = new ArrayList<>();
        for (Source source : sources) {
            if (!rule.endings().contains(ending(source.path())) || source.path().endsWith("TidyTest.java")) {
                continue;
            }
            List<String> lines = source.lines();
            for (int i = 0; i < lines.size(); i++) {
                if (matcher.reset(lines.get(i)).find() && !lines.get(i).contains("tidy: allowed")) {
                    found.add(
                            source.path() + ":" + (i + 1) + ": " + lines.get(i).strip());
                }
            }
        }
        return found;
    }

    private static List<String> sizeBreaches(List<Source> sources) throws IOException {
        SizeLimits limits = new SizeLimits();
        sources.stream()
                .filter(source -> !generated(source))
                .forEach(source -> limits.add(ROOT.relativize(source.path()).toString(), source.lines()));
        return limits.breaches(Files.readAllLines(ROOT.resolve(SizeLimits.EXCEPTIONS)));
    }

    /** By indentation, which the formatter guarantees: a member starts at four spaces and ends with a brace there. */
    private static List<String> longMethods(List<Source> sources) {
        List<String> found = new ArrayList<>();
        for (Source source : sources) {
            if (!ending(source.path()).equals("java")) {
                continue;
            }
            int start = -1;
            List<String> lines = source.lines();
            for (int i = 0; i < lines.size(); i++) {
                String line = lines.get(i);
                if (line.startsWith("    ") && !line.startsWith("     ") && line.endsWith("{")) {
                    start = line.contains("class ")
                                    || line.contains("enum ")
                                    || line.contains("interface ")
                                    || line.contains("record ")
                            ? -1
                            : i;
                } else if (line.equals("    }") && start >= 0) {
                    if (i - start > MAX_METHOD_LINES) {
                        found.add(source.path() + ":" + (start + 1) + ": " + (i - start) + " lines");
                    }
                    start = -1;
                }
            }
        }
        return found;
    }

    private static boolean generated(Source source) {
        List<String> lines = source.lines();
        return lines.stream()
                .limit(2)
                .anyMatch(line -> line.toLowerCase(Locale.ROOT).contains("generated"));
    }

    private static List<Source> sources(Path folder) throws IOException {
        List<Source> found = new ArrayList<>();
        for (Path path : sourcePaths(folder)) {
            found.add(new Source(path, lines(path)));
        }
        return found;
    }

    static List<Path> sourcePaths(Path folder) throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> children = Files.newDirectoryStream(folder, TidyTest::wanted)) {
            for (Path child : children) {
                if (Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)) {
                    found.addAll(sourcePaths(child));
                } else if (SOURCES.contains(ending(child)) && Files.isRegularFile(child)) {
                    found.add(child);
                }
            }
        }
        return found;
    }

    private static boolean wanted(Path path) {
        return !SKIPPED_FOLDERS.contains(path.getFileName().toString()) && !path.endsWith("package-lock.json");
    }

    private static String ending(Path path) {
        String name = path.getFileName().toString();
        return name.substring(name.lastIndexOf('.') + 1);
    }

    private static List<String> lines(Path path) throws IOException {
        try {
            return Files.readAllLines(path);
        } catch (MalformedInputException e) {
            return List.of();
        }
    }
}
