package io.penstock.billing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Money and quantities are exact, so the module's main sources use no binary floating point. */
class NoFloatingPointTest {
    private static final Pattern JAVA_TEXT = Pattern.compile(
            "(?s)\"\"\".*?\"\"\"|\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^'\\\\]|\\\\.)++'|//[^\\n]*|/\\*.*?\\*/");
    private static final Pattern JAVA_FLOATING = Pattern.compile(
            "\\w*(?:[dD]ouble|[fF]loat)\\w*|\\b\\d[\\d_]*(?:\\.\\d+|[eE]-?\\d+|[dDfF]\\b)|Math\\.(?:pow|sqrt|log|exp|random|ceil|floor)\\(");
    private static final Pattern SQL_FLOATING = Pattern.compile(
            "(?i)\\bdouble precision\\b|::\\s*(?:float\\d?|real)\\b|^ +(?-i:[a-z_]+) +(?:float\\d?|real)\\b",
            Pattern.MULTILINE);

    private static List<String> findings(String name, String source) {
        List<String> found = new ArrayList<>();
        SQL_FLOATING.matcher(source).results().forEach(match -> found.add(name + ": " + match.group()));
        if (name.endsWith(".java")) {
            String code = JAVA_TEXT.matcher(source).replaceAll(" ");
            JAVA_FLOATING.matcher(code).results().forEach(match -> found.add(name + ": " + match.group()));
        }
        return found;
    }

    @Test
    void mainSourcesHaveNone() throws IOException {
        List<Path> sources;
        try (Stream<Path> all = Files.walk(Path.of("src/main"))) {
            sources = all.filter(path -> path.toString().matches(".*\\.(java|sql)"))
                    .toList();
        }
        List<String> found = new ArrayList<>();
        for (Path source : sources) {
            found.addAll(findings(source.toString(), Files.readString(source)));
        }

        assertThat(sources).hasSizeGreaterThan(50);
        assertThat(found).isEmpty();
    }

    @Test
    void checkFindsTypesLiteralsAndConversions() {
        assertThat(findings("A.java", "double a = x.floatValue() * 0.5 + 2f; // a double\nString s = \"1.5 float\";"))
                .containsExactly("A.java: double", "A.java: floatValue", "A.java: 0.5", "A.java: 2f");
        assertThat(findings("V.sql", "create table t (\n  price real,\n  rate double precision)"))
                .hasSize(2);
    }
}
