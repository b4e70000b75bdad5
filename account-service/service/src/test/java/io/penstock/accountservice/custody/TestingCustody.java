package io.penstock.accountservice.custody;

import io.penstock.accountservice.config.ServiceConfig;
import io.quarkus.runtime.configuration.DurationConverter;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Builds a key store in a folder, without the application. */
final class TestingCustody {
    private TestingCustody() {}

    /** @param settings by their keys below {@code penstock.keystore} */
    static Custody of(Path folder, Map<String, String> settings) {
        return new Custody(
                config(folder, settings).keystore(),
                new FolderStore(folder.resolve("rows")),
                HttpClient::newHttpClient);
    }

    static ServiceConfig config(Path folder, Map<String, String> settings) {
        Map<String, String> values = new HashMap<>();
        values.put("penstock.statement.secret", "unused");
        values.put("penstock.keystore.dir", folder.resolve("keys").toString());
        values.put("penstock.keystore.kek-file", folder.resolve("kek").toString());
        settings.forEach((key, value) -> values.put("penstock.keystore." + key, value));
        return new SmallRyeConfigBuilder()
                .withConverter(Duration.class, 100, new DurationConverter())
                .withMapping(ServiceConfig.class)
                .withDefaultValues(values)
                .build()
                .getConfigMapping(ServiceConfig.class);
    }

    static Custody opened(Path folder, Map<String, String> settings) {
        Custody custody = of(folder, settings);
        custody.open(false);
        return custody;
    }
}
