package io.penstock.jetstream.stream.schema;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.loop.SchemaThreads;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.OwnError;
import io.penstock.protocol.jetstream.SchemaStatus;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Queues a stream's publishes while a schema thread checks them, and releases them in their order. They stay charged to
 * the stream's ingest, which bounds the queue. Owned by the loop, except for {@link #checkSlice}.
 */
public final class SchemaGate {
    /** For a new stream under a bound name. */
    public static final ApiError AWAITED = OwnError.SCHEMA_UNAVAILABLE.of("schema check unavailable: the stream is new"
            + " and has not got the schema bindings of its name yet; try again, or remove the bindings");

    /** Bounds the loop's turn that releases a slice. */
    private static final int MAX_SLICE_MESSAGES = 512;

    private static final class Entry {
        private final GatedPublish message;

        /** Written by the schema thread before it hands the entry to the loop. */
        private Outcome outcome = Outcome.Passed.UNCHECKED;

        Entry(GatedPublish message) {
            this.message = message;
        }
    }

    /** An action that waits until this many messages are released. */
    private record Barrier(long position, Runnable action) {}

    private final AccountContext account;
    private final StreamMachine machine;
    private final GroupLoop loop;
    private final boolean keyValue;
    private final Violations violations;
    private final ArrayDeque<Entry> waiting = new ArrayDeque<>();
    private final ArrayDeque<Barrier> barriers = new ArrayDeque<>();
    private final Queue<Entry> unchecked = new ConcurrentLinkedQueue<>();
    private final SchemaThreads.Job job = this::checkSlice;

    /** Null while the stream is unbound. */
    private volatile BundleChecker checker;

    private volatile boolean closed;

    /** The entry whose outcome is {@link Outcome.Unfinished}, or null. Owned by the schema job. */
    private Entry underWay;

    private long released;
    private long waitingBytes;
    private boolean submitDue;

    public SchemaGate(AccountContext account, StreamMachine machine) {
        this.account = account;
        this.machine = machine;
        this.loop = account.loopContext().loop();
        this.keyValue = machine.config().name().startsWith("KV_");
        this.violations = new Violations(account, machine.config().name());
        reload();
    }

    /** Takes over the stream's stored bundle, which the next publish compiles. */
    public void reload() {
        byte[] bundle = machine.features().schemas().bundle();
        replace(bundle.length == 0 ? null : new BundleChecker(account, bundle));
    }

    /** Takes a checker that is compiled already, if it has the present bundle; returns whether it did. */
    boolean adopt(BundleChecker compiled) {
        boolean current = checker != null && Arrays.equals(compiled.encoded(), checker.encoded());
        if (current) {
            replace(compiled);
        }
        return current;
    }

    private void replace(BundleChecker next) {
        if (checker != null) {
            checker.close();
        }
        checker = next;
    }

    /** Whether the message may go on at once. Otherwise it is run again after its check. */
    public boolean passes(GatedPublish message) {
        if (checker == null && waiting.isEmpty()) {
            return true;
        }
        if (checker != null && machine.config().allowMsgSchedules() && header(message, "Nats-Schedule") != null) {
            // An update can allow schedules after the binding, and their firings would not be checked.
            message.refuse(BundleChecker.invalid("a stream with bindings takes no schedules")
                    .error());
        }
        Entry entry = new Entry(message);
        waiting.add(entry);
        waitingBytes += message.cost();
        unchecked.add(entry);
        if (!submitDue) {
            // The thread is woken once for all publishes that are queued on the loop.
            submitDue = true;
            loop.execute(() -> {
                submitDue = false;
                account.onSchemaThread(job);
            });
        }
        return false;
    }

    private boolean checkSlice(long deadline) {
        if (underWay != null) {
            // The slice ends with the check, so that the account's other streams get their turn at a long one.
            continueLongCheck();
            return underWay != null || !unchecked.isEmpty();
        }
        int count = 0;
        long now = loop.steady();
        while (count < MAX_SLICE_MESSAGES && now < deadline && !unchecked.isEmpty()) {
            // Read after the entry was seen, so that a publish never meets a bundle older than itself.
            BundleChecker current = checker;
            if (current != null && !current.compile(deadline)) {
                break;
            }
            Entry entry = unchecked.poll();
            if (entry != null && current != null && !isExempt(entry.message)) {
                entry.outcome = current.check(entry.message, now);
                if (entry.outcome instanceof Outcome.Unfinished) {
                    underWay = entry;
                    break;
                }
            }
            count++;
            now = loop.steady();
        }
        int checked = count;
        if (checked > 0) {
            loop.execute(() -> release(checked));
        }
        return underWay != null || !unchecked.isEmpty();
    }

    private void continueLongCheck() {
        LongCheck check = ((Outcome.Unfinished) underWay.outcome).check();
        if (closed) {
            check.close();
            underWay = null;
            return;
        }
        Outcome outcome = check.nextTurn(loop.steady());
        if (outcome != null) {
            underWay.outcome = outcome;
            underWay = null;
            loop.execute(() -> release(1));
        }
    }

    private boolean isExempt(GatedPublish message) {
        boolean mayDelete = keyValue && message.payloadOffset() == message.record().length;
        String operation = mayDelete ? header(message, "KV-Operation") : null;
        return message.isBatchControl() || "DEL".equals(operation) || "PURGE".equals(operation);
    }

    private static String header(GatedPublish message, String name) {
        return Headers.value(message.record(), message.headersOffset(), message.payloadOffset(), name);
    }

    private void release(int count) {
        for (int i = 0; i < count && !waiting.isEmpty(); i++) {
            Entry entry = waiting.element();
            if (!entry.message.isOnlyTraced()) {
                violations.count(entry.message.subject(), entry.outcome);
            }
            if (entry.outcome instanceof Outcome.Failed failed && failed.rejects()) {
                entry.message.refuse(failed.error());
            }
            releaseFirst();
        }
    }

    private void releaseFirst() {
        GatedPublish message = waiting.remove().message;
        waitingBytes -= message.cost();
        released++;
        message.run();
        while (!barriers.isEmpty() && barriers.element().position() <= released) {
            barriers.remove().action().run();
        }
    }

    /** Runs this when the messages that wait now have been released. */
    public void afterWaiting(Runnable action) {
        if (waiting.isEmpty()) {
            action.run();
        } else {
            barriers.add(new Barrier(released + waiting.size(), action));
        }
    }

    public long waitingBytes() {
        return waitingBytes;
    }

    /** Releases all messages unchecked. Call only once this leader can never store one again. */
    public void close() {
        closed = true;
        replace(null);
        unchecked.clear();
        violations.close();
        while (!waiting.isEmpty()) {
            releaseFirst();
        }
    }

    public SchemaStatus status() {
        long generation = machine.features().schemas().generation();
        return checker == null
                ? violations.status(generation, SchemaStatus.State.UNBOUND, null)
                : violations.status(generation, checker.state(), checker.failure());
    }
}
