package io.penstock.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the launcher's own shell code against a folder that stands for /proc and /sys. */
class LauncherMemoryTest {
    private static final String HALF_A_GIBIBYTE =
            "-Dpenstock.memoryLimit=536870912 -Xmx256m -XX:MaxDirectMemorySize=80m";

    @TempDir
    Path root;

    @BeforeEach
    void machineOfEightGibibytes() throws IOException {
        write("proc/meminfo", "MemTotal:        8388608 kB\nMemFree: 1 kB");
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text + "\n");
    }

    private String flags(Map<String, String> environment) throws IOException, InterruptedException {
        String script = ". src/main/launcher/memory.sh; size_memory \"$0\" && echo \"$memory\"";
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", script, root.toString()).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(environment);
        Process shell = builder.start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        return shell.waitFor() == 0 ? output : "failed: " + output;
    }

    @Test
    void takesTheLowestLimitAboveItsGroupInCgroupV2() throws Exception {
        write("proc/self/cgroup", "0::/pods/a/broker");
        write("sys/fs/cgroup/pods/a/broker/memory.max", "max");
        write("sys/fs/cgroup/pods/a/memory.max", "536870912");
        write("sys/fs/cgroup/pods/memory.max", "4294967296");

        assertThat(flags(Map.of())).isEqualTo(HALF_A_GIBIBYTE);
    }

    @Test
    void findsAContainersOwnGroupAtTheMountOfCgroupV1() throws Exception {
        write("proc/self/cgroup", "5:cpu,cpuacct:/docker/1\n4:memory:/docker/1\n0::/");
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", "536870912");

        assertThat(flags(Map.of())).isEqualTo(HALF_A_GIBIBYTE);
    }

    @Test
    void takesTheMachineWhenNothingLimitsIt() throws Exception {
        write("proc/self/cgroup", "4:memory:/");
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712");

        assertThat(flags(Map.of())).endsWith("=8589934592 -Xmx4096m -XX:MaxDirectMemorySize=1040m");
    }

    @Test
    void leavesTheDefaultsWhereTheSystemTellsNothing() throws Exception {
        Files.delete(root.resolve("proc/meminfo"));

        assertThat(flags(Map.of())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"512MiB", "512m", "512Mi", " 512 MB\r", "0512mib", "536870912"})
    void readsAnExplicitLimit(String limit) throws Exception {
        assertThat(flags(Map.of("PENSTOCK_MEMORY", limit))).isEqualTo(HALF_A_GIBIBYTE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"512", "1.5GiB", "1,5G", "319MiB", "-1G", "0G", "lots", "1 024MiB", "99999999999999999999G"})
    void refusesALimitThatItCannotRead(String limit) throws Exception {
        assertThat(flags(Map.of("PENSTOCK_MEMORY", limit)))
                .startsWith("failed: nats-server: PENSTOCK_MEMORY must be")
                .contains(limit);
    }

    @Test
    void leavesRoomForTheJvmInASmallLimitAndKeepsCompressedReferencesInALargeOne() throws Exception {
        assertThat(flags(Map.of("PENSTOCK_MEMORY", "320MiB"))).contains("-Xmx88m");
        assertThat(flags(Map.of("PENSTOCK_MEMORY", "64GiB"))).contains("-Xmx30720m");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PENSTOCK_JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"})
    void theOperatorsOwnFlagsWin(String variable) throws Exception {
        assertThat(flags(Map.of(variable, "-Xmx1g"))).doesNotContain("-Xmx").contains("MaxDirectMemorySize");
        assertThat(flags(Map.of(variable, "-XX:MaxDirectMemorySize=1g")))
                .contains("-Xmx")
                .doesNotContain("MaxDirect");
    }
}
