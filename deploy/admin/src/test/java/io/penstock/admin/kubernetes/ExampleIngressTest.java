package io.penstock.admin.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An import may take ten minutes to answer, and ingress controllers wait for about one by default. */
class ExampleIngressTest {
    private static final Pattern INGRESS = Pattern.compile("(?m)^  ingress:.*\n(?:    .*\n)*");
    private static final Pattern CLASS = Pattern.compile("className: (\\w+)");
    private static final Map<String, String> TEN_MINUTES = Map.of(
            "haproxy", "haproxy.org/timeout-server: 10m",
            "alb", "alb.ingress.kubernetes.io/load-balancer-attributes: idle_timeout.timeout_seconds=600");

    static Stream<String> ingresses() throws IOException {
        Stream.Builder<String> found = Stream.builder();
        try (Stream<Path> examples = Files.list(Path.of("../helm/examples"))) {
            for (Path example : examples.toList()) {
                INGRESS.matcher(Files.readString(example)).results().forEach(block -> found.add(block.group()));
            }
        }
        return found.build();
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("ingresses")
    void waitsTenMinutesForAnAnswer(String ingress) {
        Matcher controller = CLASS.matcher(ingress);

        assertThat(controller.find()).as(ingress).isTrue();
        assertThat(TEN_MINUTES).containsKey(controller.group(1));
        assertThat(ingress).contains(TEN_MINUTES.get(controller.group(1)));
    }
}
