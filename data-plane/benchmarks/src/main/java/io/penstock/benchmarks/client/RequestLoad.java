package io.penstock.benchmarks.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Requests with a fixed number in flight: each answer lets the next one go. */
public final class RequestLoad {
    /** The load ends when nothing is answered for this long. */
    private static final long SILENCE_SECONDS = 60;

    private static final int MAX_LATENCIES = 2_000_000;

    /** An error is named within this many bytes of an answer. */
    private static final int ERROR_WITHIN = 128;

    /** @param header one line such as {@code Nats-Msg-Id: 7}, or empty */
    public record Request(ApiConnection connection, String subject, String header, byte[] body) {
        public Request(ApiConnection connection, String subject, byte[] body) {
            this(connection, subject, "", body);
        }
    }

    /** Makes the requests; any thread. */
    public interface Source {
        /** @param slot which of the requests in flight this one is */
        Request request(long number, int slot);
    }

    /** @param refusal the first answer that was no success; empty when there was none */
    public record Result(
            long succeeded, long refused, long unanswered, String refusal, double seconds, Latencies latencies) {
        public double rate() {
            return succeeded / seconds;
        }

        public Result requireSuccess() throws IOException {
            if (refused + unanswered > 0) {
                throw new IOException(String.format(
                        "after %,d requests, %,d were refused and %,d not answered: %s",
                        succeeded, refused, unanswered, refusal));
            }
            return this;
        }
    }

    private final Source source;
    private final long count;
    private final long limitNanos;
    private final boolean stopsAtRefusal;
    private final long begin = System.nanoTime();

    /** Guarded by this, as all below. */
    private final Latencies latencies = new Latencies();

    private long sent;
    private long succeeded;
    private long refused;
    private String refusal = "";
    private long lastAnswer = begin;
    private boolean ended;

    private RequestLoad(Source source, long count, long limitNanos, boolean stopsAtRefusal) {
        this.source = source;
        this.count = count;
        this.limitNanos = limitNanos;
        this.stopsAtRefusal = stopsAtRefusal;
    }

    /** Sends this many requests, or up to the first refusal. */
    public static Result untilRefused(int inFlight, long count, Source source) throws InterruptedException {
        return new RequestLoad(source, count, Long.MAX_VALUE, true).run(inFlight);
    }

    /** Sends for this long, whatever the answers are, and waits for the last of them. */
    public static Result during(Duration time, int inFlight, Source source) throws InterruptedException {
        return new RequestLoad(source, Long.MAX_VALUE, time.toNanos(), false).run(inFlight);
    }

    private Result run(int inFlight) throws InterruptedException {
        for (int slot = 0; slot < inFlight; slot++) {
            send(take(), slot);
        }
        synchronized (this) {
            while (sent > succeeded + refused
                    && System.nanoTime() - lastAnswer < TimeUnit.SECONDS.toNanos(SILENCE_SECONDS)) {
                wait(100);
            }
            ended = true;
            return new Result(
                    succeeded,
                    refused,
                    sent - succeeded - refused,
                    refusal,
                    Math.max(1, lastAnswer - begin) / 1e9,
                    latencies);
        }
    }

    /** The number of the next request, or -1 at the end. */
    private synchronized long take() {
        boolean over = ended || sent == count || lastAnswer - begin >= limitNanos || (stopsAtRefusal && refused > 0);
        return over ? -1 : sent++;
    }

    private void send(long number, int slot) {
        if (number < 0) {
            return;
        }
        Request request = source.request(number, slot);
        long sentAt = System.nanoTime();
        try {
            request.connection()
                    .request(
                            request.subject(),
                            request.header(),
                            request.body(),
                            (status, body) -> send(answered(sentAt, problem(status, body), body != null), slot));
        } catch (IOException e) {
            var _ = answered(sentAt, "connection lost: " + e.getMessage(), false);
        }
    }

    /** Counts an answer and returns the number of the next request, or -1. */
    private synchronized long answered(long sentAt, String problem, boolean connected) {
        if (ended) {
            return -1;
        }
        lastAnswer = System.nanoTime();
        if (problem.isEmpty()) {
            if (++succeeded <= MAX_LATENCIES) {
                latencies.add(lastAnswer - sentAt);
            }
        } else if (refused++ == 0) {
            refusal = problem;
        }
        long next = connected ? take() : -1;
        if (sent == succeeded + refused) {
            notifyAll();
        }
        return next;
    }

    /** What is wrong with an answer; empty when nothing is. */
    public static String problem(int status, byte[] body) {
        if (body == null) {
            return "connection lost";
        }
        String start = new String(body, 0, Math.min(body.length, ERROR_WITHIN), StandardCharsets.ISO_8859_1);
        return status != 0 || start.contains("\"error\":") ? new String(body, StandardCharsets.UTF_8).strip() : "";
    }
}
