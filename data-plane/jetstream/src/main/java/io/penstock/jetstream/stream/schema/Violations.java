package io.penstock.jetstream.stream.schema;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.SchemaStatus;
import java.util.ArrayDeque;
import java.util.List;

/** Counts a stream's schema checks, keeps the latest violations and sends the advisory. Owned by the loop. */
final class Violations {
    private static final int MAX_KEPT = 20;
    private static final int MAX_TEXT_CHARS = 256;
    private static final long ADVISORY_GAP_NANOS = 1_000_000_000L;

    /** The most heap of a kept violation. */
    private static final int KEPT_BYTES = 3_000;

    private final AccountContext account;
    private final GroupLoop loop;
    private final String stream;
    private final ArrayDeque<SchemaStatus.Violation> latest = new ArrayDeque<>();
    private long checked;
    private long rejected;
    private long warned;
    private long nextAdvisory;

    Violations(AccountContext account, String stream) {
        this.account = account;
        this.loop = account.loopContext().loop();
        this.stream = stream;
        this.nextAdvisory = loop.steady();
    }

    void count(String subject, Outcome outcome) {
        if (outcome != Outcome.Passed.UNCHECKED) {
            checked++;
        }
        if (outcome instanceof Outcome.Failed failed) {
            add(new SchemaStatus.Violation(
                    GoTime.instant(loop.now()),
                    Subjects.toUtf8(cut(subject)),
                    cut(failed.filter()),
                    cut(failed.schema()),
                    failed.version(),
                    failed.path(),
                    cut(failed.rule()),
                    failed.error().errCode(),
                    failed.rejects()));
        }
    }

    private void add(SchemaStatus.Violation violation) {
        if (violation.rejected()) {
            rejected++;
        } else {
            warned++;
        }
        latest.addFirst(violation);
        if (latest.size() > MAX_KEPT) {
            latest.removeLast();
        } else {
            account.shared().memory().charge(KEPT_BYTES);
        }
        if (loop.steady() >= nextAdvisory) {
            nextAdvisory = loop.steady() + ADVISORY_GAP_NANOS;
            account.advisories().schemaViolation(stream, violation);
        }
    }

    private static String cut(String text) {
        if (text.length() <= MAX_TEXT_CHARS) {
            return text;
        }
        boolean splitsPair = Character.isLowSurrogate(text.charAt(MAX_TEXT_CHARS));
        return text.substring(0, splitsPair ? MAX_TEXT_CHARS - 1 : MAX_TEXT_CHARS);
    }

    SchemaStatus status(long generation, SchemaStatus.State state, ApiError error) {
        return new SchemaStatus(generation, state, error, checked, rejected, warned, List.copyOf(latest));
    }

    void close() {
        account.shared().memory().charge((long) -KEPT_BYTES * latest.size());
        latest.clear();
    }
}
