package io.penstock.benchmarks.jobs;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.benchmarks.accounts.Tenant;
import io.penstock.benchmarks.client.Api;
import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.client.RequestLoad;
import io.penstock.benchmarks.process.Cluster;
import io.penstock.benchmarks.process.Node;
import java.io.IOException;
import java.util.function.LongFunction;

/** A work queue of three replicas with one consumer. Its clients use a node that did not lead it at first. */
final class JobQueue implements AutoCloseable {
    static final String STREAM = "jobs";
    static final int KEY_LIMIT = 3;

    static final String PLAIN = "";
    static final String ORDERED = "\"penstock.key_token\":\"2\"";
    static final String FAIR = ORDERED + ",\"penstock.key_limit\":\"" + KEY_LIMIT + '"';

    private static final String CONSUMER = STREAM + ".runner";
    private static final int IN_FLIGHT = 1_000;

    private final Cluster cluster;
    private final Node entry;
    private final Tenant tenant;

    JobQueue(Cluster cluster) throws IOException, InterruptedException {
        this.cluster = cluster;
        String leader;
        try (Tenant first = new Tenant(cluster.nodes().getFirst(), Tenant.LOUD, 3)) {
            leader = new Api(first.connection()).create(first.stream(STREAM).put("retention", "workqueue"));
        }
        this.entry = cluster.nodes().stream()
                .filter(node -> !node.name().equals(leader))
                .findFirst()
                .orElseThrow();
        this.tenant = new Tenant(entry, Tenant.LOUD, 3);
    }

    /** @param metadata the members of a JSON object */
    void createConsumer(String metadata) throws IOException, InterruptedException {
        tenant.ask("CONSUMER.CREATE." + CONSUMER, """
                {"stream_name": "%s", "config": {"durable_name": "runner", "ack_policy": "explicit", "metadata": {%s}}}
                """.formatted(STREAM, metadata));
    }

    ApiConnection connect() throws IOException {
        return ApiConnection.open(entry.port(), Tenant.LOUD);
    }

    /** The protocol line of a pull that waits this long. */
    static String pull(String inbox, int batch, long nanos) {
        String body = "{\"batch\":" + batch + ",\"expires\":" + nanos + "}";
        return "PUB $JS.API.CONSUMER.MSG.NEXT." + CONSUMER + " " + inbox + " " + body.length() + "\r\n" + body + "\r\n";
    }

    void publish(long count, LongFunction<Job> jobs) throws IOException, InterruptedException {
        RequestLoad.untilRefused(IN_FLIGHT, count, (number, _) -> {
                    Job job = jobs.apply(number);
                    return new RequestLoad.Request(tenant.connection(), job.subject(), job.bytes());
                })
                .requireSuccess();
    }

    Node leader() throws IOException, InterruptedException {
        return cluster.node(
                tenant.ask("STREAM.INFO." + STREAM, "").at("/cluster/leader").asText());
    }

    void stepDown() throws IOException, InterruptedException {
        tenant.ask("STREAM.LEADER.STEPDOWN." + STREAM, "");
    }

    JsonNode status() throws IOException, InterruptedException {
        return tenant.ask("CONSUMER.STATUS." + CONSUMER, "{}");
    }

    @Override
    public void close() throws IOException {
        try (tenant) {
            tenant.ask("STREAM.DELETE." + STREAM, "");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
