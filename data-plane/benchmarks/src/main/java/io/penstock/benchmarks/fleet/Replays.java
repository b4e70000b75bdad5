package io.penstock.benchmarks.fleet;

import io.penstock.benchmarks.client.Api;
import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.client.RequestLoad;
import io.penstock.benchmarks.load.NatsBench;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** The nats CLI replays one stream again and again, as fast as it can. */
final class Replays implements AutoCloseable {
    private static final int MESSAGES = 100_000;
    private static final int MESSAGE_BYTES = 1024;

    private final FutureTask<Double> task;
    private volatile boolean closed;

    /** Fills the stream through the connection. The URL logs in to the same account. */
    Replays(ApiConnection connection, Path cli, String url) throws IOException, InterruptedException {
        byte[] body = new byte[MESSAGE_BYTES];
        new Random(1).nextBytes(body);
        new Api(connection).create(Api.stream("benchstream", "bench.js"));
        RequestLoad.untilRefused(500, MESSAGES, (_, _) -> new RequestLoad.Request(connection, "bench.js", body))
                .requireSuccess();
        task = new FutureTask<>(() -> repeat(cli, url));
        Thread.ofPlatform().name("replays").daemon().start(task);
    }

    private double repeat(Path cli, String url) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        long bytes = 0;
        do {
            NatsBench.start(cli, url, "js ordered --msgs " + MESSAGES).await();
            bytes += MESSAGES * MESSAGE_BYTES;
        } while (!closed);
        return bytes * 1e9 / (System.nanoTime() - begin);
    }

    /** Waits for the present replay, and returns the bytes a second of all. */
    double finish() throws IOException, InterruptedException {
        close();
        try {
            return task.get();
        } catch (ExecutionException e) {
            throw new IOException("a replay failed: " + e.getCause().getMessage(), e);
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
