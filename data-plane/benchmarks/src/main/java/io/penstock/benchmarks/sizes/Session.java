package io.penstock.benchmarks.sizes;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.benchmarks.client.Api;
import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.client.RequestLoad;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/** A connection with the requests that the cases share. */
record Session(ApiConnection connection) implements AutoCloseable {
    private static final int BYTES_IN_FLIGHT = 4 << 20;

    /** Throws an error in the answer. */
    JsonNode ask(String subject, Object body) throws IOException, InterruptedException {
        JsonNode answer = new Api(connection).ask(subject, body.toString().getBytes(StandardCharsets.UTF_8));
        if (answer.has("error")) {
            throw new IOException(subject + " failed: " + answer.get("error"));
        }
        return answer;
    }

    /** Returns a missing node if the stream does not answer within a second. */
    JsonNode poll(String stream) throws InterruptedException {
        return new Api(connection).attempt("$JS.API.STREAM.INFO." + stream, new byte[0]);
    }

    RequestLoad.Request request(String subject, Object body) {
        return new RequestLoad.Request(
                connection, "$JS.API." + subject, body.toString().getBytes(StandardCharsets.UTF_8));
    }

    void fill(String subject, long count, int size) throws IOException, InterruptedException {
        RequestLoad.untilRefused(
                        Math.clamp(BYTES_IN_FLIGHT / size, 1, 4_000),
                        count,
                        (_, _) -> new RequestLoad.Request(connection, subject, randomBytes(size)))
                .requireSuccess();
    }

    /** Random bodies keep an archive as large as its stream. */
    static byte[] randomBytes(int size) {
        ByteBuffer body = ByteBuffer.allocate(size);
        while (body.remaining() >= Long.BYTES) {
            body.putLong(ThreadLocalRandom.current().nextLong());
        }
        return body.array();
    }

    interface Condition {
        boolean holds() throws IOException, InterruptedException;
    }

    static void await(Duration limit, Condition condition) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        while (!condition.holds()) {
            if (System.nanoTime() - begin > limit.toNanos()) {
                throw new IOException("not finished after " + limit.toSeconds() + " s");
            }
            LockSupport.parkNanos(250_000_000L);
        }
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
