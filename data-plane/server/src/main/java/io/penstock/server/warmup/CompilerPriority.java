package io.penstock.server.warmup;

import io.penstock.server.log.ServerLog;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Lowers the priority of the optimising compiler's threads on Linux, so that they use mostly idle processor time. The JVM's
 * own flag would slow the quick compiler too.
 */
public final class CompilerPriority {
    /** Set by the launcher, which also has the JVM start all compiler threads at once. */
    private static final int NICE = Integer.getInteger("penstock.compilerNice", 0);

    private static final int PRIO_PROCESS = 0;

    private CompilerPriority() {}

    /** Returns at once; another thread does the work. */
    public static void lower() {
        if (NICE > 0) {
            Thread.ofPlatform().name("compiler-priority").daemon().start(CompilerPriority::run);
        }
    }

    private static void run() {
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
            for (Path thread : threads) {
                if (isCompiler(thread)
                        && setPriority(Integer.parseInt(thread.getFileName().toString())) != 0) {
                    throw new IOException("setpriority was refused");
                }
            }
        } catch (Throwable e) {
            ServerLog.get().debug("The optimising compiler keeps its priority: " + e);
        }
    }

    private static boolean isCompiler(Path thread) {
        try {
            return Files.readString(thread.resolve("comm"), StandardCharsets.ISO_8859_1)
                    .startsWith("C2 Compiler");
        } catch (IOException e) {
            // The thread has ended.
            return false;
        }
    }

    @SuppressWarnings("restricted")
    private static int setPriority(int thread) throws Throwable {
        Linker linker = Linker.nativeLinker();
        MethodHandle call = linker.downcallHandle(
                linker.defaultLookup().findOrThrow("setpriority"),
                FunctionDescriptor.of(
                        ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
        return (int) call.invokeExact(PRIO_PROCESS, thread, NICE);
    }
}
