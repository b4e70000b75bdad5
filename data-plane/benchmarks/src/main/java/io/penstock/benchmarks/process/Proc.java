package io.penstock.benchmarks.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** What the kernel tells of a process. */
public final class Proc {
    /** Clock ticks a second in /proc; fixed by the kernel's ABI. */
    private static final long TICKS = 100;

    private Proc() {}

    /** User and system time used so far, in nanoseconds; resolution 10 ms. */
    public static long cpuNanos(long pid) throws IOException {
        String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
        List<String> fields = List.of(stat.substring(stat.lastIndexOf(')') + 2).split(" "));
        long ticks = Long.parseLong(fields.get(11)) + Long.parseLong(fields.get(12));
        return ticks * (1_000_000_000L / TICKS);
    }

    /** Resident memory in MiB. */
    public static long residentMib(long pid) throws IOException {
        return status(pid, "VmRSS:") / 1024;
    }

    /** The most that was ever resident, in MiB. */
    public static long peakResidentMib(long pid) throws IOException {
        return status(pid, "VmHWM:") / 1024;
    }

    public static long threads(long pid) throws IOException {
        return status(pid, "Threads:");
    }

    /** Open file descriptors. */
    public static long descriptors(long pid) throws IOException {
        try (var files = Files.list(Path.of("/proc/" + pid + "/fd"))) {
            return files.count();
        }
    }

    /** Bytes that the process has read with system calls, also from the page cache and from sockets. */
    public static long readChars(long pid) throws IOException {
        return field(pid, "io", "rchar:");
    }

    /** The same for writes. */
    public static long writtenChars(long pid) throws IOException {
        return field(pid, "io", "wchar:");
    }

    /** Bytes of the page cache that the process has dirtied: the kernel's write_bytes. */
    public static long writeBytes(long pid) throws IOException {
        return field(pid, "io", "write_bytes:");
    }

    private static long status(long pid, String key) throws IOException {
        return field(pid, "status", key);
    }

    private static long field(long pid, String file, String key) throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc/" + pid, file))) {
            if (line.startsWith(key)) {
                return Long.parseLong(line.replaceAll("\\D", ""));
            }
        }
        return 0;
    }
}
