package io.penstock.server.monitor;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.GZIPOutputStream;

/** The stacks of all platform threads, as text or in the format that {@code go tool pprof} reads. */
final class ThreadStacks {
    // Fields of the message Profile in pprof's profile.proto.
    private static final int SAMPLE_TYPE = 1;
    private static final int SAMPLE = 2;
    private static final int LOCATION = 4;
    private static final int FUNCTION = 5;
    private static final int STRING_TABLE = 6;

    private final UnknownFieldSet.Builder profile = UnknownFieldSet.newBuilder();
    private final Map<String, Integer> strings = new LinkedHashMap<>(Map.of("", 0));
    private final Map<StackTraceElement, Integer> locations = new LinkedHashMap<>();

    private ThreadStacks() {}

    static String text() {
        StringBuilder text = new StringBuilder();
        Thread.getAllStackTraces().forEach((thread, frames) -> {
            text.append("thread \"%s\" [%s]:\n".formatted(thread.getName(), thread.getState()));
            for (StackTraceElement frame : frames) {
                text.append('\t').append(frame).append('\n');
            }
            text.append('\n');
        });
        return text.toString();
    }

    /** One sample for each thread. */
    static byte[] pprof() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            new ThreadStacks().build().writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private UnknownFieldSet build() {
        add(profile, SAMPLE_TYPE, numbers(string("thread"), string("count")));
        for (StackTraceElement[] frames : Thread.getAllStackTraces().values()) {
            // Sample: location ids, then the value.
            UnknownFieldSet.Builder sample = UnknownFieldSet.newBuilder();
            for (StackTraceElement frame : frames) {
                sample.mergeVarintField(1, locations.computeIfAbsent(frame, _ -> locations.size() + 1));
            }
            add(profile, SAMPLE, sample.mergeVarintField(2, 1));
        }
        locations.forEach(this::describe);
        strings.keySet()
                .forEach(text -> profile.mergeLengthDelimitedField(STRING_TABLE, ByteString.copyFromUtf8(text)));
        return profile.build();
    }

    private void describe(StackTraceElement frame, int id) {
        int name = string(frame.getClassName() + "." + frame.getMethodName());
        // Function: id, name, system name, file name.
        add(profile, FUNCTION, numbers(id, name, name, string(String.valueOf(frame.getFileName()))));
        // Location: id, and in field 4 a line with its function id and number.
        UnknownFieldSet.Builder location = numbers(id);
        add(location, 4, numbers(id, Math.max(frame.getLineNumber(), 0)));
        add(profile, LOCATION, location);
    }

    private int string(String text) {
        return strings.computeIfAbsent(text, _ -> strings.size());
    }

    /** A message whose fields 1, 2, … hold these numbers. */
    private static UnknownFieldSet.Builder numbers(int... values) {
        UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
        for (int i = 0; i < values.length; i++) {
            message.mergeVarintField(i + 1, values[i]);
        }
        return message;
    }

    private static void add(UnknownFieldSet.Builder parent, int field, UnknownFieldSet.Builder message) {
        parent.mergeLengthDelimitedField(field, message.build().toByteString());
    }
}
