package io.penstock.jetstream.account;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.loop.Slices;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Finds out whether one of an account's streams acknowledges a subject. A "no" comes only from a read of the catalogs that
 * began after the question, and all waiting questions share that read. Owned by the account context's loop.
 */
public final class StreamFinder {
    /** Bounds the work that one account causes on the control loop. */
    private static final long MIN_READ_INTERVAL_NANOS = 1_000_000L;

    private static final long RETRY_NANOS = 50_000_000L;
    private static final int ANSWERS_PER_TURN = 256;

    private record Question(long number, String subject, Consumer<Boolean> done) {}

    private final Account account;
    private final CatalogView catalog;
    private final GroupLoop loop;

    /** By number, the oldest first. */
    private final LinkedHashMap<Long, Question> open = new LinkedHashMap<>();

    private long asked;

    /** Whether a read, its answers or the pause after it are under way. */
    private boolean busy;

    public StreamFinder(AccountContext account) {
        this.account = account.shared();
        this.catalog = account.node().catalog();
        this.loop = account.loopContext().loop();
    }

    /**
     * Returns what cancels the question. The caller sets the time limit: without the catalogs there is no answer.
     *
     * @param done may run before this returns
     */
    public Runnable find(String subject, Consumer<Boolean> done) {
        assert OnLoop.check(loop);
        boolean current = catalog.isCurrent();
        boolean found = catalog.acknowledges(account, subject);
        if (found || current) {
            done.accept(found);
            return () -> {};
        }
        long number = ++asked;
        open.put(number, new Question(number, subject, done));
        if (!busy) {
            busy = true;
            loop.execute(this::read);
        }
        return () -> open.remove(number);
    }

    private void read() {
        busy = !open.isEmpty();
        if (!busy) {
            return;
        }
        long last = asked;
        long next = loop.steady() + MIN_READ_INTERVAL_NANOS;
        catalog.catchUp(
                account,
                current -> loop.execute(() -> {
                    if (current) {
                        answer(last, next);
                    } else {
                        var _ = loop.schedule(RETRY_NANOS, this::read);
                    }
                }));
    }

    private void answer(long last, long nextRead) {
        Iterator<Question> covered = Stream.generate(open::firstEntry)
                .takeWhile(first -> first != null && first.getKey() <= last)
                .map(Map.Entry::getValue)
                .iterator();
        Slices.forEach(loop, covered, ANSWERS_PER_TURN, this::answer, () -> {
            var _ = loop.schedule(Math.max(0, nextRead - loop.steady()), this::read);
        });
    }

    private void answer(Question question) {
        if (open.remove(question.number) != null) {
            question.done.accept(catalog.acknowledges(account, question.subject));
        }
    }
}
