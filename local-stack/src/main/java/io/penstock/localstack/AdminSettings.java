package io.penstock.localstack;

import io.penstock.localstack.home.StackException;
import io.penstock.localstack.service.Stack;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Properties;

/** Tells {@code penstock-admin} how to reach this stack. */
final class AdminSettings {
    private AdminSettings() {}

    static void write(Stack stack) {
        Properties settings = new Properties();
        settings.setProperty(
                "account-service.url", "http://127.0.0.1:" + stack.ports().accountService());
        settings.setProperty("operator-secret", stack.secrets().operatorStatement());
        settings.setProperty(
                "database.url", "postgresql://127.0.0.1:" + stack.ports().postgres());
        settings.setProperty("database.user", "postgres");
        settings.setProperty("database.password", stack.secrets().postgresSuperuser());
        settings.setProperty(
                "keystore.dir",
                stack.home().data("account-service").resolve("keys").toString());
        Path file = stack.home().adminSettings();
        try {
            // Only its owner can read a temporary file.
            Path written = Files.createTempFile(file.getParent(), "admin", ".new");
            try (Writer out = Files.newBufferedWriter(written)) {
                settings.store(out, "Written at every start by penstock up.");
            }
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new StackException(file + " cannot be written: " + e.getMessage(), e);
        }
    }
}
