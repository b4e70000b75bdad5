package io.penstock.benchmarks.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a node takes.
 *
 * @param heapMib what survives a full collection, -1 where there is no such thing
 * @param diskMib allocated on disk below its store
 */
public record Footprint(long residentMib, long heapMib, long threads, long descriptors, long diskMib, long files) {
    private static final Pattern USED = Pattern.compile("used (\\d+)K");

    public static Footprint of(Node node, boolean java) throws IOException, InterruptedException {
        long heap = java ? heapKib(node) / 1024 : -1;
        String[] size = Programs.run("du", "-sk", node.store().toString()).split("\\s");
        String files = Programs.run("sh", "-c", "find " + node.store() + " -type f | wc -l")
                .strip();
        return new Footprint(
                Proc.residentMib(node.pid()),
                heap,
                Proc.threads(node.pid()),
                Proc.descriptors(node.pid()),
                Long.parseLong(size[0]) / 1024,
                Long.parseLong(files));
    }

    /** What survives a full collection. */
    public static long heapKib(Node node) throws IOException, InterruptedException {
        jcmd(node.pid(), "GC.run");
        long heap = 0;
        Matcher used = USED.matcher(jcmd(node.pid(), "GC.heap_info").split("Metaspace")[0]);
        while (used.find()) {
            heap += Long.parseLong(used.group(1));
        }
        return heap;
    }

    private static String jcmd(long pid, String command) throws IOException, InterruptedException {
        Path tool = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        return Programs.run(tool.toString(), Long.toString(pid), command);
    }

    @Override
    public String toString() {
        String heap = heapMib < 0 ? "" : String.format("heap %,d MiB, ", heapMib);
        return String.format(
                "%sRSS %,d MiB, %d threads, %,d descriptors, %,d MiB in %,d files",
                heap, residentMib, threads, descriptors, diskMib, files);
    }
}
