package io.penstock.movein.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.movein.TestingJson;
import io.penstock.movein.plan.Side;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LinkSetupTest {
    private static final LeafConfig LEAF =
            new LeafConfig(List.of(URI.create("tls://u:secret@hub:7422")), null, null, "a \"b\"");

    @TempDir
    Path folder;

    private LinkSetup setup(String version, Path configuration) {
        Side origin = new Side(version, "A", false, 1, TestingJson.of("{}"), List.of(), Map.of());
        return new LinkSetup(LEAF, origin, new LocalServer(configuration, null), folder);
    }

    @Test
    void includesItsFileOnceAndAsksForARestartOnlyWhereAReloadCannotAddALink() throws IOException {
        Path configuration = Files.writeString(folder.resolve("n.conf"), "# leafnodes {\r\nport: 4222");
        setup("2.14.0", configuration).apply();
        setup("2.14.0", configuration).apply();

        assertThat(configuration)
                .content()
                .endsWith("4222\ninclude \"move-in.conf\"\n")
                .containsOnlyOnce("include");
        assertThat(folder.resolve("move-in.conf")).content().contains("u:secret@", "account: \"a \\\"b\\\"\"");
        assertThat(setup("2.14.0", configuration).steps().getLast()).startsWith("Reload the origin");
        assertThat(setup("2.12.9", configuration).steps().getLast()).startsWith("Restart the origin");
    }

    @ParameterizedTest
    @ValueSource(strings = {"leafnodes { port: 7422 }", "port: 1, LEAF = {}", "include ./more.conf", "{ \"port\": 1 }"})
    void leavesAConfigurationAloneWhoseLeafnodesItWouldReplace(String text) throws IOException {
        Files.writeString(folder.resolve("more.conf"), "leafnodes: {\n}");
        Path configuration = Files.writeString(folder.resolve("n.conf"), text);
        LinkSetup setup = setup("2.15.0", configuration);
        setup.apply();

        assertThat(configuration).hasContent(text);
        assertThat(String.join("\n", setup.steps()))
                .contains("Add this entry to leafnodes.remotes", "tls://***@hub:7422")
                .doesNotContain("secret");
    }

    @Test
    void advisesNoRestartThatWouldEmptyAStream() {
        List<JsonNode> streams = List.of(
                TestingJson.of("{'config':{'name':'S','first_seq':7},'state':{'messages':1,'first_seq':7}}"),
                TestingJson.of("{'config':{'name':'T'},'state':{'messages':1,'first_seq':1}}"));
        Function<String, List<String>> obstacles = version -> new LinkSetup(
                        LEAF, new Side(version, "A", false, 1, TestingJson.of("{}"), streams, Map.of()), null, folder)
                .obstacles();
        assertThat(obstacles.apply("2.10.27")).singleElement().asString().startsWith("S: the link needs a restart");
        assertThat(obstacles.apply("2.10.29")).isEmpty();
    }

    @Test
    void refusesAPidFileThatNamesAnotherProgram() throws IOException {
        Path pid =
                Files.writeString(folder.resolve("pid"), ProcessHandle.current().pid() + "\n");
        assertThatThrownBy(() -> new LocalServer(pid, pid)).hasMessageContaining("is not a running nats-server");
    }
}
