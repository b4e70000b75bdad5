package io.penstock.localstack;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.localstack.home.Ports;
import io.penstock.localstack.home.Programs;
import io.penstock.localstack.home.Secrets;
import io.penstock.localstack.home.StackHome;
import io.penstock.localstack.service.Service;
import io.penstock.localstack.service.Stack;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StackTest {
    @TempDir
    Path folder;

    private Stack stack() {
        StackHome home = StackHome.at(folder.resolve("my home"));
        return new Stack(folder, home, Ports.defaults(3, 1), Secrets.loadOrCreate(home.secrets()));
    }

    @Test
    void listsEachServiceAfterThoseThatItNeeds() {
        Stack stack = stack();
        List<String> before = new ArrayList<>();
        for (Service service : stack.services()) {
            assertThat(stack.needs(service)).as(service.name()).allMatch(before::contains);
            before.add(service.name());
        }
    }

    @Test
    void startsOneServiceWithWhatItNeedsAndNothingElse() {
        Stack stack = stack();

        assertThat(stack.withNeeds(stack.service("postgres")))
                .extracting(Service::name)
                .containsExactly("postgres");
        assertThat(stack.withNeeds(stack.service("node-b")))
                .extracting(Service::name)
                .containsExactly("postgres", "account-service", "node-a", "node-b", "node-c");
    }

    @Test
    void keepsTheSettingsOfTheOperatorsCommandPrivate() throws IOException {
        Stack stack = stack();
        AdminSettings.write(stack);
        AdminSettings.write(stack);

        Properties settings = new Properties();
        try (Reader in = Files.newBufferedReader(stack.home().adminSettings())) {
            settings.load(in);
        }
        assertThat(settings)
                .containsEntry("account-service.url", "http://127.0.0.1:8090")
                .containsEntry("operator-secret", stack.secrets().operatorStatement());
        assertThat(Files.getPosixFilePermissions(stack.home().adminSettings()))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void tellsAnArchivesUserToUnpackAgainAndNotToBuild() throws IOException {
        Files.createDirectories(folder.resolve("lib/runtime"));

        assertThat(Programs.at(folder).missing())
                .contains("lib/broker/nats-server is missing: unpack the archive again");
    }
}
