package io.penstock.localstack;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.localstack.process.ThreadDump;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ThreadDumpTest {
    @TempDir
    Path folder;

    @Test
    void dumpListsVirtualThreads() {
        Semaphore end = new Semaphore(0);
        Thread.ofVirtual().name("waits-for-the-dump").start(end::acquireUninterruptibly);
        Path file = folder.resolve("a name with spaces.log");
        try {
            assertThat(ThreadDump.of(ProcessHandle.current(), file)).contains(file);
        } finally {
            end.release();
        }
        assertThat(file).content().contains("waits-for-the-dump");
    }

    @Test
    void otherProgramIsLeftRunning() throws Exception {
        Process cat = new ProcessBuilder("cat").start();
        try {
            assertThat(ThreadDump.of(cat.toHandle(), folder.resolve("cat.log"))).isEmpty();
            assertThat(cat.isAlive()).isTrue();
        } finally {
            cat.destroy();
        }
    }
}
