package io.penstock.benchmarks.edge;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Runs the Go and Java applications of the end-to-end tests on stream S, and counts what they print. */
final class Workers {
    /** Each has a consumer of its name, which takes the subject {@code S.<name>}. */
    static final List<String> NAMES = List.of("go", "java");

    private final Path goProgram;
    private final Path javaSource;
    private final List<Process> processes = new ArrayList<>();
    private final Set<String> delivered = ConcurrentHashMap.newKeySet();
    private final Set<String> confirmed = ConcurrentHashMap.newKeySet();
    private final AtomicLong repeated = new AtomicLong();

    Workers(Path goProgram, Path javaSource) {
        this.goProgram = goProgram;
        this.javaSource = javaSource;
    }

    void start(String url) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classes = System.getProperty("java.class.path");
        run(goProgram.toString(), url, "", "jobs", "S");
        run(java, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", classes, javaSource.toString(), url, "", "S");
    }

    private void run(String... command) throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        processes.add(process);
        Thread.ofPlatform().daemon().start(() -> {
            try (BufferedReader lines = process.inputReader(UTF_8)) {
                for (String line; (line = lines.readLine()) != null; ) {
                    count(line);
                }
            } catch (IOException _) {
                // The worker was stopped.
            }
        });
    }

    private void count(String line) {
        String job = line.substring(line.indexOf(' ') + 1);
        if (line.startsWith("got ")) {
            delivered.add(job);
            repeated.addAndGet(confirmed.contains(job) ? 1 : 0);
        } else if (line.startsWith("done ")) {
            confirmed.add(job);
        }
    }

    void requireRunning() throws IOException {
        if (!processes.stream().allMatch(Process::isAlive)) {
            throw new IOException("a worker has ended");
        }
    }

    long undelivered(Set<String> jobs) {
        return jobs.stream().filter(job -> !delivered.contains(job)).count();
    }

    int confirmed() {
        return confirmed.size();
    }

    /** Deliveries of a job whose ack was confirmed. */
    long repeated() {
        return repeated.get();
    }

    void stop() {
        processes.forEach(Process::destroyForcibly);
        processes.clear();
    }
}
