package io.penstock.benchmarks.process;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;

/** The largest store and resident memory that any node had, sampled every second. */
public final class Peaks implements AutoCloseable {
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final LongAccumulator diskBytes = new LongAccumulator(Math::max, 0);
    private final LongAccumulator residentMib = new LongAccumulator(Math::max, 0);

    public Peaks(List<Node> nodes) {
        var _ = timer.scheduleAtFixedRate(() -> nodes.forEach(this::sample), 0, 1, TimeUnit.SECONDS);
    }

    private void sample(Node node) {
        diskBytes.accumulate(size(node.store().toFile()) + unlinkedSize(node));
        try {
            residentMib.accumulate(Proc.peakResidentMib(node.pid()));
        } catch (IOException _) {
            // The node is being restarted.
        }
    }

    /** Files of the store that are deleted but open, such as those of uploads. */
    private static long unlinkedSize(Node node) {
        File[] descriptors = new File("/proc/" + node.pid() + "/fd").listFiles();
        long bytes = 0;
        for (File descriptor : descriptors == null ? new File[0] : descriptors) {
            try {
                Path file = Files.readSymbolicLink(descriptor.toPath());
                if (file.startsWith(node.store()) && file.toString().endsWith(" (deleted)")) {
                    bytes += descriptor.length();
                }
            } catch (IOException _) {
                // The file has been closed.
            }
        }
        return bytes;
    }

    /** {@code File} ignores what is deleted during the walk. */
    private static long size(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Arrays.stream(children).mapToLong(Peaks::size).sum();
    }

    public long diskMib() {
        return diskBytes.get() >> 20;
    }

    public long residentMib() {
        return residentMib.get();
    }

    @Override
    public void close() {
        timer.close();
    }
}
