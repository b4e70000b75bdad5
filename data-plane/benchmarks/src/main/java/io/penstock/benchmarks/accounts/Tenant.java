package io.penstock.benchmarks.accounts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.benchmarks.client.Api;
import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.client.RequestLoad;
import io.penstock.benchmarks.process.Node;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.function.LongFunction;

/** A connection of one account, with the requests that the cases share. */
public final class Tenant implements AutoCloseable {
    /** The account that is watched; clients without credentials belong to it. */
    public static final String QUIET = "quiet";

    public static final String LOUD = "loud";

    /** As loud, under the rate limits of {@link #accounts}. */
    public static final String LIMITED = "limited";

    private static final int BYTES_IN_FLIGHT = 4 << 20;

    private final Node node;
    private final String user;
    private final int replicas;
    private final ApiConnection connection;
    private final Api api;

    public Tenant(Node node, String user, int replicas) throws IOException {
        this.node = node;
        this.user = user;
        this.replicas = replicas;
        this.connection = ApiConnection.open(node.port(), user);
        this.api = new Api(connection);
    }

    /** The configuration of the three accounts; each user's password is its name. */
    public static String accounts(String rateLimits) {
        return """
                accounts {
                  QUIET { jetstream: enabled, users: [{user: quiet, password: quiet}] }
                  LOUD { jetstream: enabled, users: [{user: loud, password: loud}] }
                  LIMITED { jetstream: enabled, users: [{user: limited, password: limited}]
                    %s }
                  SYS { users: [{user: sys, password: sys}] }
                }
                system_account: SYS
                no_auth_user: quiet
                """.formatted(rateLimits);
    }

    public ApiConnection connection() {
        return connection;
    }

    public int port() {
        return node.port();
    }

    public int mqttPort() {
        return node.mqttPort();
    }

    public String url() {
        return "nats://" + user + ":" + user + "@127.0.0.1:" + node.port();
    }

    /** The configuration of a file stream on the subjects {@code <name>.>}. Without a limit of its own it would take 1,000 consumers. */
    public ObjectNode stream(String name) {
        return Api.stream(name, name + ".>").put("num_replicas", replicas).put("max_consumers", 10_000_000);
    }

    public void create(ObjectNode stream) throws IOException, InterruptedException {
        api.create(stream);
    }

    /** Asks the JetStream API; an error in the answer is thrown. */
    public JsonNode ask(String subject, String body) throws IOException, InterruptedException {
        return api.require(subject, body);
    }

    public RequestLoad.Request apiRequest(String subject, String body) {
        return new RequestLoad.Request(connection, "$JS.API." + subject, body.getBytes(StandardCharsets.UTF_8));
    }

    /** The request for a durable pull consumer; {@code more} are further fields of its configuration, each behind a comma. */
    public RequestLoad.Request consumer(String stream, String name, String more) {
        return apiRequest(
                "CONSUMER.CREATE." + stream + "." + name,
                "{\"stream_name\":\"" + stream + "\",\"config\":{\"durable_name\":\"" + name
                        + "\",\"ack_policy\":\"explicit\"" + more + "}}");
    }

    /** Publishes up to the first refusal. */
    public RequestLoad.Result publish(long count, int size, LongFunction<String> subject) throws InterruptedException {
        byte[] body = new byte[size];
        new Random(size).nextBytes(body);
        return RequestLoad.untilRefused(
                Math.clamp(BYTES_IN_FLIGHT / size, 1, 4_000),
                count,
                (number, slot) -> new RequestLoad.Request(connection, subject.apply(number), body));
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
