package io.penstock.localstack.service;

import io.penstock.localstack.process.Java;
import io.penstock.localstack.process.ProcessSpec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** How a Quarkus application of ours is started here: small heap, quick compiler, no core dumps. */
final class QuarkusApplication {
    private QuarkusApplication() {}

    static ProcessSpec start(Stack stack, String name, Path jar, Map<String, String> variables) {
        List<String> command = new ArrayList<>(List.of(
                Java.executable(),
                "-Xms32m",
                "-Xmx320m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError",
                "--enable-native-access=ALL-UNNAMED",
                "-Djava.util.logging.manager=org.jboss.logmanager.LogManager"));
        command.addAll(stack.programs().startUpOptions(name));
        String options =
                System.getenv().getOrDefault("PENSTOCK_SERVICE_JAVA_OPTS", "").strip();
        if (!options.isEmpty()) {
            command.addAll(List.of(options.split("\\s+", -1)));
        }
        command.addAll(List.of("-jar", jar.toString()));
        return new ProcessSpec(command, stack.home().data(name), variables);
    }
}
