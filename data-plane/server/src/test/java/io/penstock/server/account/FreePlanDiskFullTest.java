package io.penstock.server.account;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.server.TestingIdentities;
import io.penstock.server.TestingProcessCluster;
import io.penstock.server.account.TestingTenant.Filled;
import io.penstock.server.account.TestingTenant.Plan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** A node alone, whose disk is far smaller than its {@code max_file}. */
@Tag("faults")
class FreePlanDiskFullTest {
    @Test
    @EnabledIfSystemProperty(named = "user.name", matches = "root", disabledReason = "mounting a disk needs root")
    void aFreeAccountLeavesRoomOnTheDiskAndAFullDiskLosesNothing(@TempDir Path directory) throws Exception {
        TestingIdentities identities = new TestingIdentities(directory);
        Path disk = Files.createDirectories(directory.resolve("n0/store"));
        run("mount", "-t", "tmpfs", "-o", "size=200m", "tmpfs", disk.toString());
        try (TestingProcessCluster nodes = new TestingProcessCluster(directory, 1, identities, null)) {
            Path filler = Files.write(disk.resolve("filler"), new byte[40 << 20]);
            nodes.start(0, false);
            nodes.awaitReady();
            nodes.allowError("bytes are free on the disk");
            nodes.allowError("No space left on device");
            try (TestingTenant free = new TestingTenant(nodes, identities, "free", Plan.FREE);
                    TestingTenant payer = new TestingTenant(nodes, identities, "payer", Plan.PAID)) {
                assertThat(free.create("S", 1, 5L << 30)).isEmpty();
                assertThat(payer.create("S", 1, -1)).isEmpty();

                Filled ofFree = free.fill("S");
                assertThat(ofFree.error().path("description").asText()).contains("free plan");
                Filled ofPayer = payer.fill("S");
                assertThat(ofPayer.error().path("err_code").asInt()).isEqualTo(10047);
                assertThat(ofFree.messages()).isGreaterThan(10);
                assertThat(ofPayer.messages()).isGreaterThan(10);

                nodes.kill(0);
                Files.delete(filler);
                nodes.start(0, false);
                nodes.awaitReady();
                assertStored(free, ofFree.messages());
                assertStored(payer, ofPayer.messages());
            }
        } finally {
            run("umount", disk.toString());
        }
    }

    private static void assertStored(TestingTenant tenant, int messages) throws IOException, InterruptedException {
        tenant.reconnect();
        for (int sequence = 1; sequence <= messages; sequence++) {
            String data = tenant.client()
                    .require("STREAM.MSG.GET.S", "{\"seq\":" + sequence + "}")
                    .at("/message/data")
                    .asText();
            assertThat(new String(Base64.getDecoder().decode(data), UTF_8)).isEqualTo(TestingTenant.payload(sequence));
        }
    }

    private static void run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
