package io.penstock.support.production;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.List;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * Stops a service whose configuration is not fit for production. It runs when the container is made, which is before
 * Quarkus connects to the database, migrates or listens, and before it logs.
 */
@Singleton
class ProductionCheck {
    private static final String KEY = "penstock.production";

    void check(@Observes @Initialized(ApplicationScoped.class) Object event) {
        Config config = ConfigProvider.getConfig();
        Settings settings = key -> config.getOptionalValue(key, String.class);
        List<String> problems = problems(settings);
        if (!problems.isEmpty()) {
            System.err.println(settings.text("quarkus.application.name") + " does not start in production mode:");
            problems.forEach(problem -> System.err.println("  - " + problem));
            // An exception would bury the list under the stack trace of a class initialiser.
            Runtime.getRuntime().halt(1);
        }
    }

    static List<String> problems(Settings settings) {
        if (settings.isOn(KEY)) {
            return ProductionRules.problems(settings);
        }
        // Quarkus reads any other word as false, and a typing mistake must not switch the checks off.
        return settings.text(KEY).matches("(?i)|false|0|no|n|off")
                ? List.of()
                : List.of(KEY + " is \"" + settings.text(KEY) + "\"; it must be true or false");
    }
}
