package io.penstock.controlplane.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import io.penstock.controlplane.testing.MainClasses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** With {@code -Dapi.write=true}, which {@code npm run api} passes, this test first rewrites openapi.json. */
class ApiDocumentTest {
    private static final Path FOLDER = Path.of("src/main/openapi");

    @Test
    void committedDocumentIsUpToDate() throws IOException {
        List<Class<?>> classes =
                MainClasses.ALL.stream().<Class<?>>map(JavaClass::reflect).toList();
        String generated = new ApiDocument(FOLDER, classes).text();
        Path committed = FOLDER.resolve("openapi.json");
        if (Boolean.getBoolean("api.write")) {
            Files.writeString(committed, generated);
        }
        assertThat(committed)
                .as("openapi.json is out of date: run `npm run api` in web-console")
                .hasContent(generated);
    }
}
