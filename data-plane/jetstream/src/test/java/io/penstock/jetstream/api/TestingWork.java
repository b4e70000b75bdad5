package io.penstock.jetstream.api;

import io.penstock.jetstream.state.index.SortedPages;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.WildcardLayout;
import io.penstock.storage.subject.SubjectIndex;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedMethod;
import jdk.jfr.consumer.RecordingFile;

/** Counts the comparisons and look-ups of subjects in this process, by the flight recorder's count of method calls. */
final class TestingWork implements AutoCloseable {
    private static final String METHODS = String.join(
            ";",
            Subjects.class.getName() + "::matches",
            Subjects.class.getName() + "::overlap",
            Subjects.class.getName() + "::isSubset",
            WildcardLayout.class.getName() + "::project",
            SubjectIndex.class.getName() + "::get",
            SortedPages.class.getName() + "::pageFor",
            "io.penstock.jetstream.account.SubjectTree$Level::after");

    private final Recording recording = new Recording();

    TestingWork() {
        recording.enable("jdk.MethodTiming").with("filter", METHODS).with("period", "endChunk");
        recording.start();
    }

    long of(Runnable work) throws IOException {
        long before = calls();
        work.run();
        return calls() - before;
    }

    private long calls() throws IOException {
        Path file = Files.createTempFile("work", ".jfr");
        try {
            recording.dump(file);
            Map<String, Long> byMethod = new HashMap<>();
            for (RecordedEvent event : RecordingFile.readAllEvents(file)) {
                if (!event.getEventType().getName().equals("jdk.MethodTiming")) {
                    continue;
                }
                RecordedMethod method = event.getValue("method");
                byMethod.merge(method.getName() + method.getDescriptor(), event.getLong("invocations"), Math::max);
            }
            return byMethod.values().stream().mapToLong(Long::longValue).sum();
        } finally {
            Files.delete(file);
        }
    }

    @Override
    public void close() {
        recording.close();
    }
}
