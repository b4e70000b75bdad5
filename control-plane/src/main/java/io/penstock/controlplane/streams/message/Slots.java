package io.penstock.controlplane.streams.message;

import io.penstock.controlplane.tenants.transfer.Transfer;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Bounds the long calls that run at a time in this process, for each organisation and in all. Thread-safe. */
@Singleton
public class Slots {
    /** A kind of long call. */
    public enum Kind {
        SEARCH("searches", 3, 12),
        EXPORT("exports", 1, 4),
        IMPORT("imports of messages", 1, 8),
        TAIL("live tails", 4, 24),
        REQUEST("requests", 4, 32),
        ACCOUNT_DATA("exports and imports of accounts", 2, 16),
        TRANSFER("uploads and downloads", 4, 32);

        private final String plural;
        private final int perOrganization;
        private final int inAll;

        Kind(String plural, int perOrganization, int inAll) {
            this.plural = plural;
            this.perOrganization = perOrganization;
            this.inAll = inAll;
        }
    }

    /** A transfer may be displaced once it is further behind this rate than the grace allows. */
    private static final long BRISK_BYTES_A_SECOND = 1 << 20;

    private static final Duration GRACE = Duration.ofSeconds(10);
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(30);
    private static final long BETWEEN_LOOKS_MILLIS = 200;

    /** What a transfer has moved, and how to end it. */
    record Progress(LongSupplier bytes, Runnable displace) {}

    private static final class Call {
        final String orgId;

        /** Null for a call that neither waits nor is displaced. */
        final Progress progress;

        long beganNanos;

        Call(String orgId, Progress progress) {
            this.orgId = orgId;
            this.progress = progress;
        }

        /** The seconds by which it is behind the brisk rate. */
        double lag(long nowNanos) {
            return (nowNanos - beganNanos) / 1e9 - (double) progress.bytes().getAsLong() / BRISK_BYTES_A_SECOND;
        }

        double bytesPerNano(long nowNanos) {
            return (double) progress.bytes().getAsLong() / (nowNanos - beganNanos);
        }
    }

    private final LongSupplier nanos;
    private final Map<Kind, List<Call>> running = new EnumMap<>(Kind.class);
    private final Map<Kind, List<Call>> waiting = new EnumMap<>(Kind.class);

    public Slots() {
        this(System::nanoTime);
    }

    Slots(LongSupplier nanos) {
        this.nanos = nanos;
        for (Kind kind : Kind.values()) {
            running.put(kind, new ArrayList<>());
            waiting.put(kind, new ArrayList<>());
        }
    }

    /** Runs {@code work} in a slot; 429 when the organisation has none left, 503 when nobody has. */
    public <T> T in(Kind kind, String orgId, Supplier<T> work) {
        return hold(kind, new Call(orgId, null), work);
    }

    public void run(Kind kind, String orgId, Runnable work) {
        in(kind, orgId, () -> {
            work.run();
            return null;
        });
    }

    /**
     * As {@link #in}, for a transfer whose tenant decides how long it lasts. When nobody has a slot left, it waits in line, and takes the
     * next free slot or that of the slowest transfer.
     */
    public <T> T inTurn(Kind kind, String orgId, Transfer transfer, Supplier<T> work) {
        return inTurn(kind, orgId, new Progress(transfer::bytes, transfer::displace), work);
    }

    public void runInTurn(Kind kind, String orgId, Transfer transfer, Runnable work) {
        inTurn(kind, orgId, transfer, () -> {
            work.run();
            return null;
        });
    }

    <T> T inTurn(Kind kind, String orgId, Progress progress, Supplier<T> work) {
        return hold(kind, new Call(orgId, progress), work);
    }

    private <T> T hold(Kind kind, Call call, Supplier<T> work) {
        take(kind, call);
        try {
            return work.get();
        } finally {
            release(kind, call);
        }
    }

    private synchronized void take(Kind kind, Call call) {
        List<Call> line = waiting.get(kind);
        long own = Stream.concat(running.get(kind).stream(), line.stream())
                .filter(other -> other.orgId.equals(call.orgId))
                .count();
        if (own >= kind.perOrganization) {
            throw ProblemException.of(
                            ErrorCode.RATE_LIMITED,
                            "Your organisation has reached its limit of " + kind.plural + " at a time ("
                                    + kind.perOrganization + "). End one, or wait for it.")
                    .param("limit", kind.perOrganization)
                    .header("Retry-After", "1");
        }
        long arrived = nanos.getAsLong();
        line.add(call);
        try {
            while (!line.getFirst().equals(call) || !makeRoom(kind)) {
                if (call.progress == null || nanos.getAsLong() - arrived >= LONGEST_WAIT.toNanos()) {
                    throw busy(kind);
                }
                wait(BETWEEN_LOOKS_MILLIS);
            }
            call.beganNanos = nanos.getAsLong();
            running.get(kind).add(call);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw busy(kind);
        } finally {
            line.remove(call);
            notifyAll();
        }
    }

    private boolean makeRoom(Kind kind) {
        List<Call> calls = running.get(kind);
        if (calls.size() < kind.inAll) {
            return true;
        }
        long now = nanos.getAsLong();
        Optional<Call> slowest = calls.stream()
                .filter(call -> call.progress != null && call.lag(now) > GRACE.toSeconds())
                .min(Comparator.comparingDouble(call -> call.bytesPerNano(now)));
        slowest.ifPresent(call -> {
            calls.remove(call);
            call.progress.displace().run();
        });
        return slowest.isPresent();
    }

    private static ProblemException busy(Kind kind) {
        return ProblemException.of(
                        ErrorCode.UNAVAILABLE,
                        "The service is busy with other " + kind.plural + ". Try again in a moment.")
                .header("Retry-After", "2");
    }

    private synchronized void release(Kind kind, Call call) {
        running.get(kind).remove(call);
        notifyAll();
    }
}
