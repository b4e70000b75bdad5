package io.penstock.benchmarks.memory;

import io.penstock.benchmarks.accounts.Tenant;
import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.client.RequestLoad;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/** The things that a tenant can grow, each pushed until the server refuses or far beyond what 512 MiB hold. */
final class Growth {
    /** @param reason what the server said; empty when it refused nothing, or did not say why */
    record Outcome(long reached, String reason) {
        static Outcome of(RequestLoad.Result result) throws IOException {
            if (result.refusal().startsWith("connection lost") || (result.refused() == 0 && result.unanswered() > 0)) {
                result.requireSuccess();
            }
            return new Outcome(result.succeeded(), result.refusal());
        }
    }

    interface Push {
        Outcome run(Tenant tenant, int most) throws IOException, InterruptedException;
    }

    /** @param most where the push gives up */
    record Case(String name, int most, Push push) {}

    static final List<Case> CASES = List.of(
            new Case(
                    "memory-stream",
                    100_000,
                    (tenant, most) -> memoryStream(tenant, most, 16 << 10, number -> "grow.one")),
            new Case(
                    "memory-subjects",
                    20_000_000,
                    (tenant, most) -> memoryStream(tenant, most, 1, number -> "grow." + number)),
            new Case("message-ids", 20_000_000, Growth::messageIds),
            new Case("pending", 30_000_000, Growth::pending),
            new Case("consumers", 2_000_000, Growth::consumers),
            new Case("streams", 200_000, Growth::streams),
            new Case("subscriptions", 5_000_000, Growth::subscriptions),
            new Case("output", 10_000, Growth::output));

    private static final long HOUR_NANOS = 3_600_000_000_000L;
    private static final int BATCH = 10_000;
    private static final int SLOW_READERS = 32;

    private Growth() {}

    /** With one replica on any number of nodes: a replicated memory stream is kept in files. */
    private static Outcome memoryStream(Tenant tenant, int most, int size, LongFunction<String> subject)
            throws IOException, InterruptedException {
        tenant.create(tenant.stream("grow").put("storage", "memory").put("num_replicas", 1));
        return Outcome.of(tenant.publish(most, size, subject));
    }

    private static Outcome messageIds(Tenant tenant, int most) throws IOException, InterruptedException {
        tenant.create(tenant.stream("grow").put("duplicate_window", HOUR_NANOS));
        String header = "Nats-Msg-Id: " + "i".repeat(100);
        return Outcome.of(RequestLoad.untilRefused(
                2_000,
                most,
                (number, slot) ->
                        new RequestLoad.Request(tenant.connection(), "grow.one", header + number, new byte[1])));
    }

    /** One consumer after the other fetches the whole stream and acknowledges nothing. */
    private static Outcome pending(Tenant tenant, int most) throws IOException, InterruptedException {
        int batches = Math.clamp(most / BATCH, 1, 50);
        tenant.create(tenant.stream("grow"));
        tenant.publish((long) batches * BATCH, 1, number -> "grow.one").requireSuccess();
        ApiConnection connection = tenant.connection();
        for (int consumer = 0; connection.deliveries() < most; consumer++) {
            String name = "c" + consumer;
            String more = ",\"max_ack_pending\":-1,\"ack_wait\":" + HOUR_NANOS;
            String refusal = Outcome.of(
                            RequestLoad.untilRefused(1, 1, (number, slot) -> tenant.consumer("grow", name, more)))
                    .reason();
            for (int batch = 0; batch < batches && refusal.isEmpty(); batch++) {
                refusal = fetch(connection, name, true);
            }
            if (!refusal.isEmpty()) {
                return new Outcome(connection.deliveries(), refusal);
            }
        }
        return new Outcome(connection.deliveries(), "");
    }

    /**
     * Returns the status that ended the pull before its batch was full; empty when none did. A pull that waits when the
     * bound is reached expires, as at {@code max_ack_pending}; the next one is told the reason.
     */
    private static String fetch(ApiConnection connection, String consumer, boolean again)
            throws IOException, InterruptedException {
        long wanted = connection.deliveries() + BATCH;
        BlockingQueue<String> ended = new LinkedBlockingQueue<>();
        connection.request(
                "$JS.API.CONSUMER.MSG.NEXT.grow." + consumer,
                ("{\"batch\":" + BATCH + ",\"expires\":5000000000}").getBytes(StandardCharsets.UTF_8),
                (status, body) -> ended.add(RequestLoad.problem(status, body)));
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (connection.deliveries() < wanted) {
            String status = ended.poll(2, TimeUnit.MILLISECONDS);
            if (status != null && status.startsWith("NATS/1.0 409")) {
                return status;
            }
            if (again && status != null && status.startsWith("NATS/1.0 408")) {
                return fetch(connection, consumer, false);
            }
            if (status != null || System.nanoTime() - deadline > 0) {
                throw new IOException(String.format(
                        "delivery stopped at %,d without a reason (%s)", connection.deliveries(), status));
            }
        }
        return "";
    }

    private static Outcome consumers(Tenant tenant, int most) throws IOException, InterruptedException {
        tenant.create(tenant.stream("grow"));
        return Outcome.of(
                RequestLoad.untilRefused(64, most, (number, slot) -> tenant.consumer("grow", "c" + number, "")));
    }

    private static Outcome streams(Tenant tenant, int most) throws IOException, InterruptedException {
        return Outcome.of(RequestLoad.untilRefused(
                16,
                most,
                (number, slot) -> tenant.apiRequest(
                        "STREAM.CREATE.s" + number, tenant.stream("s" + number).toString())));
    }

    private static Outcome subscriptions(Tenant tenant, int most) throws IOException, InterruptedException {
        ApiConnection connection = tenant.connection();
        int made = 0;
        while (made < most && connection.error().isEmpty()) {
            StringBuilder lines = new StringBuilder();
            for (int end = Math.min(most, made + 1_000); made < end; made++) {
                lines.append("SUB grow.")
                        .append(made)
                        .append(".some.longer.subject s")
                        .append(made)
                        .append("\r\n");
            }
            if (!connection.sendAndWait(lines.toString()) && connection.error().isEmpty()) {
                throw new IOException(String.format("closed without a reason after %,d subscriptions", made));
            }
        }
        return new Outcome(made, connection.error());
    }

    /** Subscribers stop reading while messages of 64 KiB arrive; afterwards each reads what it was told. */
    private static Outcome output(Tenant tenant, int most) throws IOException, InterruptedException {
        List<ApiConnection> readers = new ArrayList<>();
        CompletableFuture<Void> resume = new CompletableFuture<>();
        try {
            for (int i = 0; i < SLOW_READERS; i++) {
                ApiConnection reader = ApiConnection.open(tenant.port(), Tenant.LOUD);
                readers.add(reader);
                reader.sendAndWait("SUB grow." + i + " 2\r\n");
                // The answer, that nobody listens, holds the connection's thread.
                reader.request("nobody", new byte[0], (status, body) -> resume.join());
            }
            String payload = " 65536\r\n" + "x".repeat(65_536) + "\r\n";
            for (int i = 0; i < most; i++) {
                if (!tenant.connection().sendAndWait("PUB grow." + i % SLOW_READERS + payload)) {
                    throw new IOException(
                            "the publisher was closed " + tenant.connection().error());
                }
            }
            resume.complete(null);
            return new Outcome(most, firstError(readers));
        } finally {
            resume.complete(null);
            for (ApiConnection reader : readers) {
                reader.close();
            }
        }
    }

    private static String firstError(List<ApiConnection> readers) throws IOException, InterruptedException {
        int closed = 0;
        for (ApiConnection reader : readers) {
            boolean open = reader.sendAndWait("");
            if (!reader.error().isEmpty()) {
                return reader.error();
            }
            closed += open ? 0 : 1;
        }
        if (closed > 0) {
            throw new IOException(closed + " slow consumers were closed, and none was told why");
        }
        return "";
    }
}
