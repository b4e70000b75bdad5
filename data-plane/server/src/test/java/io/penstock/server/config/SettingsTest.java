package io.penstock.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.claims.KeyType;
import io.penstock.claims.NKeys;
import io.penstock.server.TestingPem;
import io.penstock.server.config.syntax.ConfigException;
import io.penstock.server.config.syntax.ConfigProblem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** What each key and flag sets, warns of or refuses. {@code config/settings.txt} has the cases and their format. */
class SettingsTest {
    @TempDir
    private static Path directory;

    private static Map<String, String> placeholders;

    @BeforeAll
    static void makeFiles() throws Exception {
        var _ = new TestingPem(directory);
        Files.writeString(directory.resolve("operator.jwt"), "-----BEGIN-----\n eyJa.b.c \n------END------\n");
        byte[] raw = new byte[NKeys.RAW_LENGTH];
        placeholders = Map.of(
                "DIR", directory.toString(),
                "PAIR", "cert_file: \"%1$s/node.pem\", key_file: \"%1$s/node.key\"".formatted(directory),
                "OPERATOR", NKeys.encodePublicKey(KeyType.OPERATOR, raw),
                "ACCOUNT", NKeys.encodePublicKey(KeyType.ACCOUNT, raw),
                "USER", NKeys.encodePublicKey(KeyType.USER, raw),
                "CURVE", NKeys.encodePublicKey(KeyType.CURVE, raw),
                "USER_SEED", new String(NKeys.encodeSeed(KeyType.USER, raw), StandardCharsets.US_ASCII),
                "ACCOUNT_SEED", new String(NKeys.encodeSeed(KeyType.ACCOUNT, raw), StandardCharsets.US_ASCII));
    }

    @TestFactory
    Stream<DynamicTest> cases() throws IOException {
        String table;
        try (var in = SettingsTest.class.getResourceAsStream("/config/settings.txt")) {
            table = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        for (Map.Entry<String, String> placeholder : placeholders.entrySet()) {
            table = table.replace("<" + placeholder.getKey() + ">", placeholder.getValue());
        }
        return Arrays.stream(table.replaceAll("(?m)^(#.*)?\n", "").split("\n(?! )"))
                .map(text -> text.lines().map(String::strip).toList())
                .map(lines -> DynamicTest.dynamicTest(lines.getFirst(), () -> check(lines)));
    }

    private static void check(List<String> lines) throws Exception {
        String input = lines.getFirst();
        if (lines.get(1).startsWith("! ")) {
            assertThatThrownBy(() -> load(input))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining(lines.get(1).substring(2));
            return;
        }
        Configuration configuration = load(input);
        List<String> warnings = new ArrayList<>();
        for (String line : lines.subList(1, lines.size())) {
            if (line.startsWith("~") || line.startsWith("?")) {
                warnings.add(line.substring(2));
                assertThat(configuration.suspect()).as("fails -t").isEqualTo(line.startsWith("?"));
            } else {
                checkValues(configuration.options(), line);
            }
        }
        assertThat(configuration.warnings())
                .extracting(ConfigProblem::message)
                .zipSatisfy(warnings, (message, part) -> assertThat(message).contains(part));
    }

    private static void checkValues(ServerOptions options, String line) throws ReflectiveOperationException {
        String[] halves = line.split(": ", 2);
        Object parent = at(options, halves[0]);
        for (String pair : halves[1].split("; ", -1)) {
            String[] sides = pair.split("=", 2);
            assertThat(String.valueOf(at(parent, sides[0]))).as(sides[0]).isEqualTo(sides[1]);
        }
    }

    private static Object at(Object root, String path) throws ReflectiveOperationException {
        Object value = root;
        for (String step : path.split("\\.", -1)) {
            if (value instanceof List<?> list) {
                value = step.equals("size") ? (Object) list.size() : list.get(Integer.parseInt(step));
            } else if (!step.equals("options")) {
                value = value.getClass().getMethod(step).invoke(value);
            }
        }
        return value;
    }

    private static Configuration load(String input) throws Exception {
        String[] parts = input.split("\\$ ", 2);
        List<String> arguments = new ArrayList<>();
        if (!parts[0].isEmpty()) {
            Path file = Files.writeString(directory.resolve("server.conf"), parts[0].strip());
            arguments.addAll(List.of("-c", file.toString()));
        }
        if (parts.length > 1) {
            arguments.addAll(List.of(parts[1].split(" ", -1)));
        }
        return Configuration.load(Flags.parse(arguments), _ -> null);
    }
}
