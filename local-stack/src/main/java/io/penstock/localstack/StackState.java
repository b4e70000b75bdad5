package io.penstock.localstack;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.penstock.localstack.home.Ports;
import io.penstock.localstack.home.StackException;
import io.penstock.localstack.home.StackHome;
import io.penstock.localstack.service.Demo;
import io.penstock.localstack.service.Service;
import io.penstock.localstack.service.Stack;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What was started last: kept in a file so that {@code status} and {@code down} find it.
 *
 * @param ports the ports in use, kept for the next start
 * @param services each service by name
 */
public record StackState(Ports ports, Map<String, Started> services) {
    private static final ObjectMapper JSON = new ObjectMapper()
            .enable(SerializationFeature.INDENT_OUTPUT)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    /**
     * A process of the stack.
     *
     * @param startedMillis when it started, so that a reused pid is not mistaken for it: milliseconds after the machine's first
     *     process, since what the operating system reports moves with every step of the wall clock
     */
    public record Started(long pid, long startedMillis, String log) {
        private static final long FIRST_PROCESS = 1;

        static Started of(ProcessHandle process, Path log) {
            return new Started(process.pid(), startMillis(process), log.toString());
        }

        /** The process, when it still is the one that was started. */
        public ProcessHandle alive() {
            return ProcessHandle.of(pid)
                    .filter(ProcessHandle::isAlive)
                    .filter(process -> startMillis(process) == startedMillis)
                    .orElse(null);
        }

        private static long startMillis(ProcessHandle process) {
            return reported(process)
                    - ProcessHandle.of(FIRST_PROCESS).map(Started::reported).orElse(0L);
        }

        private static long reported(ProcessHandle process) {
            return process.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
        }
    }

    static StackState load(Path file) {
        if (!Files.exists(file)) {
            return null;
        }
        try {
            return JSON.readValue(file.toFile(), StackState.class);
        } catch (IOException e) {
            throw new StackException(
                    "state file " + file + " is not readable: " + e.getMessage()
                            + ". Stop the processes it names by hand and remove it.",
                    e);
        }
    }

    boolean runs(Service service) {
        Started started = services.get(service.name());
        return started != null && started.alive() != null;
    }

    /** The stack's services, followed by the demo while it runs. */
    List<Service> servicesOf(Stack stack) {
        return Stream.concat(
                        stack.services().stream(), Stream.of(new Demo(stack)).filter(this::runs))
                .toList();
    }

    StackState with(String service, Started started) {
        Map<String, Started> all = new LinkedHashMap<>(services);
        all.put(service, started);
        return new StackState(ports, all);
    }

    StackState withoutEnded() {
        Map<String, Started> running = new LinkedHashMap<>(services);
        running.values().removeIf(started -> started.alive() == null);
        return new StackState(ports, running);
    }

    /** Gives an action the stored processes with these ports. Other commands and threads wait until it returns. */
    static synchronized <T> T locked(Path file, Ports ports, Function<StackState, T> action) {
        Path lock = StackHome.create(file.getParent()).resolve("state.lock");
        try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.lock();
            StackState stored = load(file);
            return action.apply(new StackState(ports, stored == null ? Map.of() : stored.services()));
        } catch (IOException e) {
            throw new StackException(lock + " cannot be locked: " + e.getMessage(), e);
        }
    }

    void save(Path file) {
        try {
            StackHome.create(file.getParent());
            Path written = Files.writeString(file.resolveSibling("state.json.new"), JSON.writeValueAsString(this));
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new StackException("state file " + file + " cannot be written: " + e.getMessage(), e);
        }
    }
}
