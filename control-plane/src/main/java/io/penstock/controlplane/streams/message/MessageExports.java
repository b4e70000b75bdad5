package io.penstock.controlplane.streams.message;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.streams.stream.Browser;
import io.penstock.controlplane.streams.stream.Messages;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/** Builds one part of an export in memory, so that its size is known and audited before it leaves. */
@ApplicationScoped
class MessageExports {
    static final int MAX_ROWS = 10_000;

    /** A part ends with the message that takes it past this size. */
    static final int MAX_BYTES = 4 << 20;

    private static final Duration LONGEST = Duration.ofSeconds(5);

    private final Browser browser;
    private final ObjectMapper json;

    MessageExports(Browser browser, ObjectMapper json) {
        this.browser = browser;
        this.json = json;
    }

    /** {@code next} is the first sequence that was not looked at. */
    record Part(byte[] bytes, int rows, long next) {}

    Part build(Browser.Query query, Browser.Range range, ExportFormat format, boolean first) {
        long deadline = System.nanoTime() + LONGEST.toNanos();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        AtomicInteger rows = new AtomicInteger();
        out.writeBytes((first ? format.head() : "").getBytes(StandardCharsets.UTF_8));
        Browser.Walk walk = browser.walk(query, range, () -> System.nanoTime() - deadline > 0, message -> {
            out.writeBytes(
                    format.row(Messages.view(message, Integer.MAX_VALUE), json).getBytes(StandardCharsets.UTF_8));
            return rows.incrementAndGet() < range.matches() && out.size() < MAX_BYTES;
        });
        return new Part(out.toByteArray(), rows.get(), walk.next());
    }
}
