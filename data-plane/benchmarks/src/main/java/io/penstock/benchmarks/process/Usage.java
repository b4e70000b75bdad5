package io.penstock.benchmarks.process;

import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;

/** The counters of all nodes together, and of this process as the client. */
public record Usage(
        long nanos, long cpuNanos, long residentMib, long writeBytes, long clientCpuNanos, long clientGcMillis) {
    public static Usage of(List<Long> pids) throws IOException {
        long cpu = 0;
        long resident = 0;
        long written = 0;
        for (long pid : pids) {
            cpu += Proc.cpuNanos(pid);
            resident += Proc.residentMib(pid);
            written += Proc.writeBytes(pid);
        }
        long gc = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                .sum();
        long client = Proc.cpuNanos(ProcessHandle.current().pid());
        return new Usage(System.nanoTime(), cpu, resident, written, client, gc);
    }

    /** Differences, except for resident memory. */
    public Usage since(Usage start) {
        return new Usage(
                nanos - start.nanos,
                cpuNanos - start.cpuNanos,
                residentMib,
                writeBytes - start.writeBytes,
                clientCpuNanos - start.clientCpuNanos,
                clientGcMillis - start.clientGcMillis);
    }

    public double cores() {
        return (double) cpuNanos / nanos;
    }

    public double clientCores() {
        return (double) clientCpuNanos / nanos;
    }

    public double writtenMibPerSecond() {
        return writeBytes * 1e9 / nanos / (1 << 20);
    }
}
